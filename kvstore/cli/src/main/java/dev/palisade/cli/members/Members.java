package dev.palisade.cli.members;

import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.Connection;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.nodes.NodeView;
import dev.palisade.client.AccessDeniedException;
import dev.palisade.client.ChangeRefusedException;
import dev.palisade.client.MembershipChange;
import dev.palisade.client.NodeStatus;
import dev.palisade.client.NotLeaderException;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.RefusedException;
import dev.palisade.client.UnknownOutcomeException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Changes the membership through the leader. Finds the leader among the endpoints and the members
 * that they name, and tries again if the leader changes. Not thread-safe.
 */
public final class Members implements AutoCloseable {
  private static final long POLL_MILLIS = 50;
  private static final long BRIEF_REFUSAL_NANOS = 1_500_000_000;

  /** These keys show evictions. */
  private static final String EVICTIONS = "palisade/evictions/";

  private static final String NOT_SET = "is not set on the leader, so the node was only removed";

  private final PalisadeClient client;
  private final List<NodeView> lastAnswers = new ArrayList<>();
  private final Set<String> endpoints;
  private final Duration timeout;

  /** Where each node has answered. Named members may all advertise the same address. */
  private final Map<Integer, String> reachedAt = new HashMap<>();

  /** Uses the user's endpoints, timeout, identity and login. */
  public Members(GlobalOptions options) {
    this(options.endpoints(), options.timeout(), Connection.open(options));
  }

  /**
   * @param endpoints of some members, for clients
   * @param timeout of one call, and of the search for a leader
   * @param tls the folder with the identity to show; empty for connections without TLS
   */
  public Members(List<String> endpoints, Duration timeout, Optional<Path> tls) {
    this(endpoints, timeout, Connection.builder(endpoints, timeout, tls).build());
  }

  private Members(List<String> endpoints, Duration timeout, PalisadeClient client) {
    this.endpoints = new LinkedHashSet<>(endpoints);
    this.timeout = timeout;
    this.client = client;
  }

  /**
   * The cluster's status as the leader reports it.
   *
   * @throws CommandFailed when no leader is found in time
   */
  public NodeStatus leader() throws InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    while (true) {
      Optional<NodeStatus> found = askForLeader();
      if (found.isPresent()) {
        return found.get();
      }
      if (System.nanoTime() - deadline >= 0) {
        throw new CommandFailed(
            ExitCode.NO_QUORUM,
            NodeView.wrongPorts(lastAnswers)
                .orElse("no quorum: no leader found among " + String.join(", ", endpoints)));
      }
      Thread.sleep(POLL_MILLIS);
    }
  }

  /**
   * The ids of all nodes that are or were members.
   *
   * @throws CommandFailed when no leader is found in time
   */
  public Set<Integer> usedIds() throws InterruptedException {
    NodeStatus leader = leader();
    Set<Integer> used = new TreeSet<>(leader.retired());
    leader.members().forEach(member -> used.add(member.node()));
    return used;
  }

  private Optional<NodeStatus> askForLeader() {
    NodeStatus newest = null;
    lastAnswers.clear();
    for (String endpoint : List.copyOf(endpoints)) {
      try {
        NodeStatus status = client.nodes().status(endpoint);
        reachedAt.put(status.node(), endpoint);
        lastAnswers.add(new NodeView(endpoint, Optional.of(status), ""));
        status.members().stream()
            .map(NodeStatus.Member::clientEndpoint)
            .filter(text -> !text.isEmpty())
            .forEach(endpoints::add);
        if (status.leads() && (newest == null || status.term() > newest.term())) {
          newest = status;
        }
      } catch (AccessDeniedException refused) {
        throw refused; // The other nodes have the same roles.
      } catch (RefusedException silent) {
        // Another node may know the leader.
        lastAnswers.add(NodeView.failed(endpoint, silent));
      }
    }
    return Optional.ofNullable(newest);
  }

  /**
   * Changes the membership.
   *
   * @return all members after the change
   * @throws ChangeRefusedException if the cluster refuses
   */
  public List<NodeStatus.Member> change(MembershipChange change) throws InterruptedException {
    // A leader refuses a change just after its election, during a change of its own, and until it
    // has
    // raised the feature level of a new cluster. A script that has just started a node meets these.
    long deadline = 0;
    for (long pause = POLL_MILLIS; ; pause *= 2) {
      try {
        return changeAtLeader(change);
      } catch (ChangeRefusedException refused) {
        if (pause == POLL_MILLIS) {
          deadline = System.nanoTime() + BRIEF_REFUSAL_NANOS;
        } else if (System.nanoTime() - deadline >= 0) {
          throw refused;
        }
        Thread.sleep(pause);
      }
    }
  }

  private List<NodeStatus.Member> changeAtLeader(MembershipChange change)
      throws InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    while (true) {
      NodeStatus leader = leader();
      try {
        return client.nodes().changeMembership(endpointOf(leader), change);
      } catch (NotLeaderException moved) {
        if (System.nanoTime() - deadline >= 0) {
          throw moved;
        }
        Thread.sleep(POLL_MILLIS);
      }
    }
  }

  /**
   * Evicts a member, and waits until the fence command has answered, at most for the timeout.
   *
   * @param reason one line for the fence command
   * @param rest the other parts of the change
   * @return the result of the fence command, as text for the user
   */
  public String evict(int node, String reason, MembershipChange rest) throws InterruptedException {
    var unused = change(rest.evict(node, reason));
    String key = EVICTIONS + node;
    long deadline = System.nanoTime() + timeout.toNanos();
    String state = "decided";
    while (true) {
      try {
        state = stateOfEviction(node);
      } catch (RefusedException | CommandFailed silent) {
        // The eviction has taken place, whether or not a node says how it goes on.
      }
      if (state.startsWith("answered") || state.equals(NOT_SET)) {
        return state;
      }
      if (System.nanoTime() - deadline >= 0) {
        return "has not answered yet (%s); see 'palisade get %s'".formatted(state, key);
      }
      Thread.sleep(POLL_MILLIS);
    }
  }

  private String stateOfEviction(int node) throws InterruptedException {
    NodeStatus knows = leader();
    return knows.evictions().stream()
        .filter(eviction -> eviction.node() == node)
        .map(Members::stateOf)
        .findFirst()
        .orElse(knows.retired().contains(node) ? NOT_SET : "decided");
  }

  private static String stateOf(NodeStatus.Eviction eviction) {
    if (eviction.stopped()) {
      return "answered with exit code 0";
    }
    if (eviction.exitCode().orElse(0) != 0) {
      return "failed with exit code " + eviction.exitCode().getAsInt();
    }
    return eviction.caller() == 0 ? "decided" : "called by n" + eviction.caller();
  }

  /**
   * Makes a learner a voter, once it has caught up.
   *
   * @param patience how long to wait for that
   * @param progress receives messages about how far it has caught up
   */
  public List<NodeStatus.Member> promote(
      MembershipChange change, int learner, Duration patience, Consumer<String> progress)
      throws InterruptedException {
    long deadline = System.nanoTime() + patience.toNanos();
    String told = "";
    int fetchedPercent = 0;
    UnknownOutcomeException mayYetApply = null;
    try {
      while (true) {
        try {
          return changeAtLeader(change);
        } catch (ChangeRefusedException | UnknownOutcomeException notYet) {
          if (notYet instanceof UnknownOutcomeException unknown) {
            mayYetApply = unknown;
          }
          NodeStatus leader = leader();
          if (isVoter(leader, learner) && !leader.joint()) { // A joint one may be rolled back.
            return leader.members();
          }
          if (System.nanoTime() - deadline >= 0 || !isMember(leader, learner)) {
            throw notYet;
          }
          int percent = leader.snapshotPercentOf(learner).orElse(0);
          if (percent > fetchedPercent) { // A large snapshot may take longer, as long as it moves.
            fetchedPercent = percent;
            deadline = System.nanoTime() + patience.toNanos();
          }
          String now = behind(leader, learner);
          if (!now.equals(told)) {
            progress.accept(now);
            told = now;
          }
          Thread.sleep(4 * POLL_MILLIS);
        }
      }
    } catch (RefusedException | CommandFailed last) {
      throw mayYetApply == null ? last : mayYetApply;
    }
  }

  /**
   * Checks that this node is a member, before a command starts something that needs it at the end.
   *
   * @throws CommandFailed with the list of members if it is not
   */
  public void requireMember(int node) throws InterruptedException {
    NodeStatus leader = leader();
    if (!isMember(leader, node)) {
      throw new CommandFailed(
          ExitCode.ERROR,
          "refused: node %d is not a member; the members are %s"
              .formatted(node, leader.members().stream().map(NodeStatus.Member::node).toList()));
    }
  }

  /**
   * Hands leadership over; 0 for the voter that has caught up the furthest. Returns the new leader.
   */
  public int transfer(int to) throws InterruptedException {
    return client.nodes().transferLeadership(endpointOf(leader()), to).leader();
  }

  /** Transfers leadership if this node leads; returns the node that leads then. */
  int transferFrom(int node, int to) throws InterruptedException {
    int leader = leader().node();
    return leader == node ? transfer(to) : leader;
  }

  private static boolean isVoter(NodeStatus leader, int node) {
    return leader.members().stream().anyMatch(member -> member.node() == node && member.voter());
  }

  private static boolean isMember(NodeStatus leader, int node) {
    return leader.members().stream().anyMatch(member -> member.node() == node);
  }

  /** How far a node is behind its leader, in words. */
  static String behind(NodeStatus leader, int node) {
    return leader.peers().stream()
        .filter(peer -> peer.node() == node)
        .findFirst()
        .map(
            peer ->
                peer.state().equals("snapshotting")
                    ? "node " + node + " is " + fetching(leader, node) + " …"
                    : "node %d is %,d entries behind …"
                        .formatted(node, leader.lastIndex() - peer.matchIndex()))
        .orElse("the leader does not know node " + node + " yet …");
  }

  static String fetching(NodeStatus leader, int node) {
    OptionalInt percent = leader.snapshotPercentOf(node);
    return "fetching a snapshot" + (percent.isPresent() ? ": " + percent.getAsInt() + " %" : "");
  }

  private String endpointOf(NodeStatus leader) {
    return leader.members().stream()
        .filter(member -> member.node() == leader.node())
        .map(member -> reachedAt.getOrDefault(member.node(), member.clientEndpoint()))
        .findFirst()
        .orElseThrow(
            () ->
                new CommandFailed(
                    ExitCode.UNHEALTHY, "the leader, node " + leader.node() + ", is leaving"));
  }

  @Override
  public void close() {
    client.close();
  }
}
