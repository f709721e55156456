package dev.palisade.sim.founding;

import dev.palisade.raft.FeatureLevel;
import dev.palisade.raft.HardState;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.clock.TimeSource;
import dev.palisade.raft.log.RosterFile;
import dev.palisade.raft.replica.roster.IdHasRunException;
import dev.palisade.raft.replica.roster.RosterKeeper;
import dev.palisade.raft.replica.roster.RosterMessage;
import dev.palisade.raft.replica.spi.ReplicaListener;
import dev.palisade.sim.oracle.Oracle;
import dev.palisade.sim.oracle.Violation;
import dev.palisade.sim.world.Rng;
import dev.palisade.sim.world.Scheduler;
import dev.palisade.sim.world.SimDisk;
import dev.palisade.sim.world.Trace;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Nodes with fixed ids found a cluster, and then most of them lose their disks. Only their real
 * roster keepers run. Not thread-safe.
 */
public final class FixedIdsTrial {
  private static final long SECOND = 1_000_000_000L;
  private static final long TURN = SECOND / 20;

  private final Scheduler scheduler;
  private final Trace trace;
  private final Rng rng;
  private final Membership members;
  private final List<Node> nodes = new ArrayList<>();
  private long faultsUntil;

  /**
   * While this is set, no empty node may begin, for this reason. After a wipe, only the wiped ones.
   */
  private @Nullable String mustWait;

  private Runnable whenOneBegins = () -> {};

  public FixedIdsTrial(Scheduler scheduler, Trace trace, long seed, String name) {
    this.scheduler = scheduler;
    this.trace = trace;
    rng = Rng.of(seed, name);
    int size = rng.pick(List.of(3, 3, 3, 4, 5));
    members = Membership.ofVoters(IntStream.rangeClosed(1, size).mapToObj(NodeId::new).toList());
    members.voters().forEach(id -> nodes.add(new Node(id)));
  }

  /**
   * @throws Violation if an oracle finds one
   */
  public void run() {
    trace.note("a new trial with " + members);
    switch (rng.below(4)) {
      case 0 -> foundLate();
      case 1 -> loseAFounderAtOnce();
      case 2 -> wipeBesideAFounderThatKnowsNobody();
      default -> restoreAMinority();
    }
    nodes.forEach(Node::stop);
  }

  /** One founder comes late. Later, only that one keeps its disk, and it is down at first. */
  private void foundLate() {
    Node last = rng.pick(nodes);
    List<Node> others = allBut(last);
    others.forEach(Node::start);
    assertWaitFor(last, "a founder has never answered");
    mustWait = null;
    await("all founders begin", () -> nodes.stream().allMatch(Node::takesPart));
    wipeWhileDown(others, last);
  }

  private void loseAFounderAtOnce() {
    Node dying = rng.pick(nodes);
    whenOneBegins =
        () -> {
          if (allBut(dying).stream().anyMatch(Node::takesPart)) {
            dying.stop();
          }
        };
    nodes.forEach(Node::start);
    await("the other founders begin", () -> allBut(dying).stream().allMatch(Node::takesPart));
    whenOneBegins = () -> {};
    dying.start();
    await("the late founder enters", dying::takesPart);
  }

  /** A node that has run proves no running cluster: it may have heard nothing since. */
  private void wipeBesideAFounderThatKnowsNobody() {
    Node unaware = nodes.getFirst();
    Node holder = nodes.getLast();
    whenOneBegins =
        () -> {
          if (unaware.takesPart()) {
            unaware.stop();
          }
        };
    nodes.forEach(Node::start);
    pass(10 * SECOND);
    whenOneBegins = () -> {};
    if (allBut(unaware).stream().allMatch(Node::takesPart)) {
      wipeWhileDown(nodes.subList(1, nodes.size() - 1), holder);
    }
  }

  private void restoreAMinority() {
    nodes.subList(0, (nodes.size() - 1) / 2).forEach(node -> node.log = new HardState(3, null));
    mustWait = "a restored node has data, and a majority is empty";
    nodes.forEach(Node::start);
    beginFaults();
    pass(30 * SECOND);
  }

  private void wipeWhileDown(List<Node> lost, Node holder) {
    faultsUntil = 0;
    pass(8 * SECOND);
    holder.stop();
    lost.forEach(Node::wipe);
    allBut(holder).forEach(Node::start);
    assertWaitFor(holder, holder.id + " has its data");
    await("the wiped nodes are refused", () -> lost.stream().allMatch(node -> node.isRefused));
  }

  /** The missing node starts after a while. */
  private void assertWaitFor(Node missing, String reason) {
    mustWait = reason;
    beginFaults();
    pass(rng.between(5 * SECOND, 20 * SECOND));
    missing.start();
  }

  private List<Node> allBut(Node one) {
    return nodes.stream().filter(node -> !node.equals(one)).toList();
  }

  private void beginFaults() {
    faultsUntil = scheduler.nowNanos() + rng.between(0, 30 * SECOND);
  }

  private boolean fails(double chance) {
    return scheduler.nowNanos() < faultsUntil && rng.chance(chance);
  }

  private void await(String what, BooleanSupplier condition) {
    long deadline = Math.max(faultsUntil, scheduler.nowNanos()) + 20 * SECOND;
    while (!condition.getAsBoolean()) {
      if (scheduler.nowNanos() > deadline) {
        throw new Violation(
            Oracle.PROGRESS, "no success within 20 s without faults; waited for: " + what);
      }
      pass(SECOND / 4);
    }
  }

  private void pass(long nanos) {
    scheduler.runUntil(scheduler.nowNanos() + nanos);
  }

  /** A machine whose process runs a keeper. */
  private final class Node implements TimeSource, ReplicaListener {
    private final NodeId id;
    private final int level = FeatureLevel.newest() - (rng.chance(0.2) ? 1 : 0);
    private SimDisk disk = new SimDisk();
    private HardState log = HardState.INITIAL;
    private @Nullable RosterKeeper keeper;
    private long process;
    private int foundingLevel;
    private boolean wasWiped;
    private boolean isRefused;

    Node(NodeId id) {
      this.id = id;
    }

    boolean takesPart() {
      return keeper != null && keeper.takesPart();
    }

    void stop() {
      process++;
      keeper = null;
    }

    void wipe() {
      trace.note(id + " is wiped");
      stop();
      wasWiped = true;
      disk = new SimDisk();
    }

    void start() {
      stop();
      after(
          rng.between(0, SECOND),
          () -> {
            RosterKeeper.Ports ports =
                new RosterKeeper.Ports(
                    () -> members, now -> foundingLevel = now, this::send, this, () -> {}, this);
            try {
              keeper = new RosterKeeper(id, level, log, RosterFile.open(disk), rng.next(), ports);
            } catch (IOException e) {
              throw new UncheckedIOException(e);
            }
            turn();
          });
    }

    private void turn() {
      RosterKeeper running = keeper;
      if (running == null || fails(0.01)) {
        trace.note(id + " crashes");
        start();
        return;
      }
      after(TURN, this::turn);
      boolean hadBegun = running.takesPart();
      running.runOnce();
      if (running.takesPart() && !hadBegun) {
        began();
      }
      if (running.takesPart() && log.term() == 0) {
        checkLevel();
      }
    }

    private void began() {
      trace.note(id + " begins at level " + foundingLevel);
      if (mustWait != null && (wasWiped || nodes.stream().noneMatch(node -> node.wasWiped))) {
        throw new Violation(Oracle.FOUNDING, id + " begins empty, although " + mustWait);
      }
      whenOneBegins.run();
    }

    private void checkLevel() {
      int common = nodes.stream().mapToInt(node -> node.level).min().orElseThrow();
      if (foundingLevel != common) {
        throw new Violation(
            Oracle.FEATURE_LEVEL,
            "%s would serve at level %d, but all founders support %d"
                .formatted(id, foundingLevel, common));
      }
    }

    private void send(NodeId to, RosterMessage message) {
      Node receiver = nodes.get(to.value() - 1);
      if (keeper instanceof RosterKeeper sender && !fails(0.5)) {
        long folder = sender.folder();
        receiver.after(
            rng.between(0, SECOND / 2),
            () -> {
              if (receiver.keeper instanceof RosterKeeper other) {
                other.received(id, folder, message);
              }
            });
      }
    }

    /** Does nothing if the process has ended by then. */
    private void after(long nanos, Runnable action) {
      long own = process;
      scheduler.after(
          nanos,
          () -> {
            try {
              if (process == own) {
                action.run();
              }
            } catch (IdHasRunException e) {
              trace.note(id + " is refused");
              isRefused = true;
              stop();
            }
          });
    }

    @Override
    public long monotonicNanos() {
      return scheduler.nowNanos();
    }

    @Override
    public long wallMillis() {
      return scheduler.nowNanos() / 1_000_000;
    }
  }
}
