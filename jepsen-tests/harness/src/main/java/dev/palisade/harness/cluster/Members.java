package dev.palisade.harness.cluster;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Changes the membership. A background thread carries out each request step by step, as soon as the
 * cluster is able to; without a quorum nothing happens. Thread-safe.
 */
public final class Members {
  private static final long EVERY_MILLIS = 100;

  private final Cluster cluster;
  private final Membership system;

  /** Member ids that are leaving. */
  private final Map<Integer, NodePlan> leaving = new LinkedHashMap<>();

  private @Nullable MembersListener listener;
  private @Nullable Thread thread;
  private boolean settled = true;
  private boolean stopped;

  Members(Cluster cluster, Membership system) {
    this.cluster = cluster;
    this.system = system;
  }

  /** Sets the listener for membership changes, replacing any earlier one. */
  public synchronized void setListener(MembersListener hearing) {
    listener = hearing;
  }

  /** Makes a node a member, empty and with an id that was never used. */
  public synchronized void admit(int node) {
    changing();
    cluster.addMember(node);
    changed();
  }

  /** Removes a node from the members, and stops it once it has left. */
  public synchronized void dismiss(int node) {
    changing();
    NodePlan plan = cluster.plan(node);
    cluster.removeMember(node);
    leaving.put(plan.member(), plan);
    changed();
  }

  /** Kills a node, deletes its files, and replaces it with an empty one under a new id. */
  public synchronized void replace(int node) {
    changing();
    NodePlan old = cluster.plan(node);
    leaving.put(old.member(), old);
    cluster.addMember(node);
    changed();
  }

  /**
   * Transfers leadership to a node.
   *
   * @return why it was not transferred, as text for people; empty on success
   */
  public Optional<String> transfer(int to) {
    Optional<Integer> leader = cluster.leader();
    if (leader.isEmpty()) {
      return Optional.of("no leader is known");
    }
    if (leader.get() == to) {
      return Optional.of("n%d is already the leader".formatted(to));
    }
    return system.transfer(cluster.plan(leader.get()), cluster.plan(to));
  }

  /** Whether the membership is as requested and every member has a vote. */
  public synchronized boolean isSettled() {
    return settled;
  }

  /**
   * Called before a change, so that the end of an earlier change is not mistaken for the end of
   * this one.
   */
  private void changing() {
    settled = false;
    if (listener != null) {
      listener.changing();
    }
  }

  private void changed() {
    if (thread == null && !stopped) {
      thread = Thread.ofPlatform().daemon().name("members").start(this::run);
    }
    notifyAll();
  }

  private void run() {
    try {
      while (awaitWork()) {
        step();
        pause();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private synchronized boolean awaitWork() throws InterruptedException {
    while (settled && !stopped) {
      wait();
    }
    return !stopped;
  }

  private synchronized void pause() throws InterruptedException {
    if (!stopped) {
      wait(EVERY_MILLIS);
    }
  }

  private void step() {
    Optional<NodePlan> leader = leader();
    Optional<Map<Integer, Boolean>> now = leader.flatMap(system::members);
    if (leader.isEmpty() || now.isEmpty()) {
      return;
    }
    Map<Integer, NodePlan> wanted = new TreeMap<>();
    cluster.nodes().forEach(node -> wanted.put(cluster.plan(node).member(), cluster.plan(node)));
    // Removals come first: a cluster refuses a new member at the address of a present one.
    for (int member : now.get().keySet()) {
      if (!wanted.containsKey(member)) {
        system.remove(leader.get(), member);
        return;
      }
    }
    for (NodePlan plan : wanted.values()) {
      Boolean votes = now.get().get(plan.member());
      if (votes == null) {
        cluster.start(plan.number());
        system.add(leader.get(), plan);
        return;
      }
      if (!votes) {
        system.promote(leader.get(), plan.member());
        return;
      }
    }
    finish(wanted);
  }

  /** The leader may be a node that is leaving. */
  private Optional<NodePlan> leader() {
    Optional<NodePlan> staying = cluster.leader().map(cluster::plan);
    if (staying.isPresent()) {
      return staying;
    }
    Map<Integer, NodePlan> others;
    synchronized (this) {
      others = new LinkedHashMap<>(leaving);
    }
    return others.values().stream()
        .filter(plan -> cluster.plan(plan.number()).equals(plan))
        .filter(plan -> cluster.observe(plan.number()).leads())
        .findFirst();
  }

  private synchronized void finish(Map<Integer, NodePlan> reached) {
    for (NodePlan plan : leaving.values()) {
      if (!cluster.nodes().contains(plan.number())) {
        cluster.kill(plan.number());
      }
    }
    leaving.clear();
    // Another change may have been requested in the meantime.
    settled =
        reached
            .keySet()
            .equals(
                cluster.nodes().stream()
                    .map(node -> cluster.plan(node).member())
                    .collect(Collectors.toSet()));
    if (settled && listener != null) {
      listener.settled(cluster.nodes());
    }
  }

  /** Stops making changes. */
  void stop() {
    synchronized (this) {
      stopped = true;
      notifyAll();
    }
  }
}
