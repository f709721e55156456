package dev.palisade.sim;

import dev.palisade.raft.NodeId;
import dev.palisade.raft.detect.Health;
import dev.palisade.raft.detect.Verdict;
import dev.palisade.raft.replica.Replica;
import dev.palisade.sim.client.Lessee;
import dev.palisade.sim.client.OutcomeCounts;
import dev.palisade.sim.client.SimClient;
import dev.palisade.sim.client.Witness;
import dev.palisade.sim.fault.Drill;
import dev.palisade.sim.oracle.Oracle;
import dev.palisade.sim.oracle.Violation;
import dev.palisade.sim.world.Rng;
import dev.palisade.sim.world.SimNode;
import dev.palisade.sim.world.World;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Runs a {@link Drill} on a healthy cluster and judges the result. */
final class DrillRun {
  private static final long SECOND = 1_000_000_000L;

  /** The number of the drill's own client. */
  private static final int WITNESS = 0;

  /** More than the disk's deadline and two elections. */
  private static final long TAKE_OVER_NANOS = 6 * SECOND;

  private static final int HINT_ROUNDS = 12;

  /** Long enough for an election. */
  private static final long SUSPENSION_NANOS = 3 * SECOND;

  /** A write takes about as long. */
  private static final long BEFORE_RESUMING_NANOS = SECOND / 100;

  /**
   * Several heartbeats, so that one follower learns the truth before the next gets a false hint.
   */
  private static final long HINT_GAP_NANOS = SECOND / 2;

  private final World world;
  private final OutcomeCounts counts;

  DrillRun(World world, OutcomeCounts counts) {
    this.world = world;
    this.counts = counts;
  }

  void run(Drill drill) {
    SimNode leader = world.leader();
    List<SimNode> sound =
        world.survivors().stream()
            .filter(node -> !node.hardware().hasFlippedBit() && !node.hardware().isWiped())
            .toList();
    List<SimNode> voters = voters(leader);
    List<SimNode> others =
        sound.stream().filter(node -> voters.contains(node) && node != leader).toList();
    // Whichever node the drill disturbs, the others must be a majority.
    boolean canBeTried =
        voters.contains(leader)
            && !others.isEmpty()
            && voters.stream().allMatch(node -> world.canLose(node.id()));
    if (leader == null || !canBeTried || drill == Drill.NONE) {
      return;
    }
    world.trace().note("DRILL " + drill);
    SimNode follower = others.getFirst();
    switch (drill) {
      case NONE -> {}
      case STALLED_LEADER -> {
        leader.hardware().stallDisk(20 * SECOND);
        requireWrites("the leader's disk stalls");
      }
      case DEAF_LEADER -> {
        others(leader).forEach(other -> world.network().cut(other, leader.id()));
        requireWrites("the leader receives nothing");
      }
      case DEAD_LEADER -> {
        leader.kill();
        requireWrites("the leader is dead");
      }
      case DEAF_FOLLOWER -> {
        others(follower).forEach(other -> world.network().cut(other, follower.id()));
        requireTermStays(leader, 6 * SECOND, "a follower receives nothing");
      }
      case RETURNING_FOLLOWER -> {
        others(follower).forEach(other -> cutBoth(follower.id(), other));
        requireTermStays(leader, 4 * SECOND, "a follower is cut off");
        others(follower).forEach(other -> mendBoth(follower.id(), other));
        requireTermStays(leader, 3 * SECOND, "a follower that was cut off is back");
      }
      case PARTED_FROM_LEADER -> partFrom(leader, follower);
      case SUSPENDED_LEADER -> suspend(leader, () -> {});
      case SUSPENDED_LESSOR -> {
        Lessee lessee = new Lessee(world, leader, counts);
        lessee.takeLease();
        world.scheduler().runUntil(world.scheduler().nowNanos() + SECOND / 2);
        suspend(leader, lessee::renew);
      }
      case PAUSED_OBSERVER -> pauseObserver(follower);
      case DAMAGED_LEADER -> damageLeader(leader, follower);
      case FALSE_HINTS -> {
        for (int round = 0; round < HINT_ROUNDS; round++) {
          world.hints().give(others.get(round % others.size()), leader.id());
          requireTermStays(
              leader,
              HINT_GAP_NANOS,
              "a follower got a false hint that the leader's process had ended");
        }
      }
    }
  }

  /** The leader may hand over to a node that reaches both, but the follower must not depose it. */
  private void partFrom(SimNode leader, SimNode follower) {
    cutBoth(leader.id(), follower.id());
    int evacuations = world.oracles().evacuations().count();
    requireTermStays(
        leader,
        6 * SECOND,
        "the link between a follower and the leader is cut",
        () -> world.oracles().evacuations().count() > evacuations);
  }

  private void damageLeader(SimNode leader, SimNode follower) {
    follower.kill();
    requireWrites("a follower is dead");
    leader.rotUnnoticed();
    follower.start();
    world.scheduler().runUntil(world.scheduler().nowNanos() + TAKE_OVER_NANOS);
  }

  /**
   * A client reads at the old leader as soon as it resumes, before its peers reach it.
   *
   * @param shortlyBefore runs just before it resumes
   */
  private void suspend(SimNode leader, Runnable shortlyBefore) {
    others(leader).forEach(other -> cutBoth(leader.id(), other));
    leader.stalls().suspend(SUSPENSION_NANOS);
    world
        .scheduler()
        .runUntil(world.scheduler().nowNanos() + SUSPENSION_NANOS - BEFORE_RESUMING_NANOS);
    SimNode next = world.leader();
    if (next == null || next == leader) {
      throw new Violation(
          Oracle.PROGRESS,
          "the leader's machine is suspended, and nobody else leads; "
              + ConvergenceCheck.show(world));
    }
    shortlyBefore.run();
    new Witness(world, next, leader, counts).begin();
    world.scheduler().runUntil(world.scheduler().nowNanos() + SECOND);
  }

  /**
   * First waits long enough for the detectors to withdraw their verdicts about earlier failures.
   * After that, a pause must not cause a new one. Messages sent to the paused follower arrive late,
   * as if its process had been frozen, or never, as if its machine had been suspended.
   */
  private void pauseObserver(SimNode follower) {
    world.scheduler().runUntil(world.scheduler().nowNanos() + 30 * SECOND);
    boolean isSuspended = Rng.of(world.seed(), "suspended observer").chance(0.5);
    if (isSuspended) {
      others(follower).forEach(other -> cutBoth(follower.id(), other));
    }
    follower.stalls().pause(SUSPENSION_NANOS);
    world.scheduler().runUntil(world.scheduler().nowNanos() + SUSPENSION_NANOS);
    if (isSuspended) {
      others(follower).forEach(other -> mendBoth(follower.id(), other));
    }
    long end = world.scheduler().nowNanos() + 2 * SUSPENSION_NANOS;
    while (world.scheduler().nowNanos() < end) {
      world.scheduler().runUntil(world.scheduler().nowNanos() + SECOND / 20);
      Health health = follower.health();
      for (Verdict verdict : health == null ? List.<Verdict>of() : health.verdicts()) {
        if (!verdict.node().equals(follower.id())) {
          throw new Violation(
              Oracle.ACCUSATION,
              "%s was paused, and then says that %s".formatted(follower.id(), verdict.sentence()));
        }
      }
    }
  }

  private List<SimNode> voters(@Nullable SimNode leader) {
    Replica<?> replica = leader == null ? null : leader.replica();
    return replica == null
        ? List.of()
        : replica.membership().voters().stream().map(world::node).toList();
  }

  private List<NodeId> others(SimNode node) {
    return world.nodes().stream().filter(each -> each != node).map(SimNode::id).toList();
  }

  private void cutBoth(NodeId left, NodeId right) {
    world.network().cut(left, right);
    world.network().cut(right, left);
  }

  private void mendBoth(NodeId left, NodeId right) {
    world.network().mend(left, right);
    world.network().mend(right, left);
  }

  /** Starts a put some time after the fault, and requires that it is acknowledged in time. */
  private void requireWrites(String fault) {
    long began = world.scheduler().nowNanos();
    world.scheduler().runUntil(began + TAKE_OVER_NANOS);
    // The run's own clients may be idle, or have nothing to write.
    SimClient witness = new SimClient(world, WITNESS, SECOND, counts);
    witness.stop();
    witness.putLast();
    world.scheduler().runUntil(began + 3 * TAKE_OVER_NANOS);
    if (!witness.hasPutLast()) {
      throw new Violation(
          Oracle.PROGRESS,
          "%s, and a put that began %d s later was not acknowledged within %d s; %s"
              .formatted(
                  fault,
                  TAKE_OVER_NANOS / SECOND,
                  3 * TAKE_OVER_NANOS / SECOND,
                  ConvergenceCheck.show(world)));
    }
  }

  private void requireTermStays(SimNode leader, long forNanos, String fault) {
    requireTermStays(leader, forNanos, fault, () -> false);
  }

  private void requireTermStays(
      SimNode leader, long forNanos, String fault, BooleanSupplier hasHandedOver) {
    Replica<?> replica = leader.replica();
    if (replica == null) {
      return;
    }
    long term = replica.status().term();
    world.scheduler().runUntil(world.scheduler().nowNanos() + forNanos);
    Replica<?> now = leader.replica();
    if (!hasHandedOver.getAsBoolean()
        && (now == null || !leader.leads() || now.status().term() != term)) {
      throw new Violation(
          Oracle.STABILITY,
          "%s, and the leader of term %d was deposed; %s"
              .formatted(fault, term, ConvergenceCheck.show(world)));
    }
  }
}
