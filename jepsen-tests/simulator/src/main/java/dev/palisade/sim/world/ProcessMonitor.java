package dev.palisade.sim.world;

import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.detect.Beat;
import dev.palisade.raft.detect.DetectorSettings;
import dev.palisade.raft.detect.Health;
import dev.palisade.raft.replica.HealthMonitor;
import dev.palisade.raft.replica.Replica;
import dev.palisade.raft.replica.SparePolicy;
import dev.palisade.sim.oracle.Oracle;
import dev.palisade.sim.oracle.Silences;
import dev.palisade.sim.oracle.Violation;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Runs the failure detectors of a process. All its random draws are separate, and it affects the
 * process only through leadership transfers, the quarantine of a clock, and the {@link Reactions}.
 * So a run is the same with and without detectors, as long as none of these happens. Not
 * thread-safe.
 */
final class ProcessMonitor {
  /** A canary that gets no answer takes this long, with the pause before it. */
  private static final long CANARY_NANOS = 3_500_000_000L;

  private final SimNode node;
  private final SimProcess process;
  private final HealthMonitor monitor;
  private final Rng rng;
  private final @Nullable SparePolicy spares;

  private final Silences silences;
  private long canaryNanos;

  ProcessMonitor(SimNode node, SimProcess process, ProcessLinks links) {
    this.node = node;
    this.process = process;
    World world = node.world();
    long startNanos = world.scheduler().nowNanos();
    rng = Rng.of(world.seed(), "detectors of " + node.id() + " at " + startNanos);
    DetectorSettings settings = Objects.requireNonNull(world.settings().detectors());
    monitor =
        new HealthMonitor(
            process.replica(), links, node.hardware().clock(), process, settings, rng.next());
    long evictAfterNanos = world.reactions().evictAfterNanos();
    spares = evictAfterNanos == 0 ? null : new SparePolicy(evictAfterNanos);
    silences = new Silences(node.id(), evictAfterNanos, startNanos);
    canaryNanos = startNanos;
  }

  void start() {
    node.runAt(process, nextTurn(), this::turn);
  }

  void received(NodeId from, Beat beat) {
    if (process.replica().membership().isMember(from)) {
      silences.heard(from, node.world().scheduler().nowNanos());
    }
    monitor.received(from, beat);
  }

  Health health() {
    return monitor.health();
  }

  /** Requires that nothing but a request changes the voters; here, nobody requests a change. */
  void membershipChanged(Membership now) {
    Membership first = node.world().membership();
    if (spares == null && (!now.voters().equals(first.voters()) || !now.retired().isEmpty())) {
      throw new Violation(
          Oracle.MEMBERSHIP,
          "%s has %s, but nobody requested a change of %s".formatted(node.id(), now, first));
    }
  }

  private void turn() {
    checkClients();
    silences.turn();
    monitor.runOnce();
    if (node.world().reactions().warnsClients()) {
      process.edge().suspected(monitor.health().mayLag());
    }
    replaceDeadVoter();
    start();
  }

  /** Stands in for the canary, whose entries would change the run. */
  private void checkClients() {
    long now = node.world().scheduler().nowNanos();
    if (!node.stalls().ignoresClients()) {
      monitor.canaryAnswered();
      canaryNanos = now;
    } else if (now - canaryNanos >= CANARY_NANOS) {
      monitor.canaryTimedOut();
      canaryNanos = now;
    }
  }

  private void replaceDeadVoter() {
    Replica<?> replica = process.replica();
    SparePolicy.Plan plan =
        spares == null
            ? null
            : spares.next(
                replica.status(), replica.membership(), monitor.health(), node.monotonicNanos());
    if (plan == null) {
      return;
    }
    World world = node.world();
    world.trace().note(node.id() + " replaces " + plan.dead() + " with " + plan.spare());
    silences.evicts(plan, world.scheduler().nowNanos());
    world.change(node, replica, plan.request());
  }

  private long nextTurn() {
    long due = node.hardware().clock().trueTimeOf(monitor.nextDeadlineNanos());
    return due + rng.around(20_000) + node.hardware().slowProcessNanos();
  }
}
