package dev.palisade.sim.world;

import dev.palisade.raft.Eviction;
import dev.palisade.raft.MemberAddress;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.core.Effect.RoleName;
import dev.palisade.raft.core.Event.Caution;
import dev.palisade.raft.core.Event.MembershipRequested;
import dev.palisade.raft.core.NamedMembers;
import dev.palisade.raft.detect.Beat;
import dev.palisade.raft.detect.DetectorSettings;
import dev.palisade.raft.detect.Health;
import dev.palisade.raft.replica.Replica;
import dev.palisade.raft.replica.health.FencePolicy;
import dev.palisade.raft.replica.health.FencePolicy.Result;
import dev.palisade.raft.replica.health.HealthMonitor;
import dev.palisade.raft.replica.health.SparePolicy;
import dev.palisade.raft.replica.spi.Transport;
import dev.palisade.sim.oracle.Oracle;
import dev.palisade.sim.oracle.Silences;
import dev.palisade.sim.oracle.Violation;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Runs the failure detectors of a process. All its random draws are separate, and it affects the
 * process only through leadership transfers, longer timeouts, the quarantine of a clock, and the
 * {@link Reactions}. So a run is the same with and without detectors, as long as none of these
 * happens. Not thread-safe.
 */
final class ProcessMonitor {
  /** A canary that gets no answer takes this long, with the pause before it. */
  private static final long CANARY_NANOS = 3_500_000_000L;

  private static final long FENCE_PATIENCE_NANOS = 5_000_000_000L;

  private final SimNode node;
  private final SimProcess process;
  private final HealthMonitor monitor;
  private final Rng rng;
  private final @Nullable SparePolicy spares;

  private final FencePolicy fences;
  private final TreeSet<NodeId> fenced = new TreeSet<>();
  private final Silences silences;
  private final @Nullable ProcessSuccession succession;
  private final TreeMap<NodeId, MemberAddress> announced = new TreeMap<>();
  private long canaryNanos;

  ProcessMonitor(SimNode node, SimProcess process, Transport links) {
    this.node = node;
    this.process = process;
    World world = node.world();
    long startNanos = world.scheduler().nowNanos();
    rng = Rng.of(world.seed(), "detectors of " + node.id() + " at " + startNanos);
    DetectorSettings settings = world.settings().detectors();
    monitor =
        new HealthMonitor(
            process.replica(), links, node.hardware().clock(), process, settings, rng.next());
    long evictAfterNanos = world.reactions().evictAfterNanos();
    spares = evictAfterNanos == 0 ? null : new SparePolicy(evictAfterNanos);
    fences = new FencePolicy(node.id(), FENCE_PATIENCE_NANOS);
    silences = new Silences(node.id(), evictAfterNanos, startNanos);
    canaryNanos = startNanos;
    succession = node.replacesLostMembers() ? new ProcessSuccession(node, process) : null;
  }

  void start() {
    node.runAt(process, nextTurn(), this::turn);
  }

  void received(NodeId from, Beat beat) {
    if (process.replica().membership().isMember(from)) {
      silences.heard(from, node.world().scheduler().nowNanos());
    }
    announced.compute(from, (_, _) -> node.world().node(from).ownAddress());
    monitor.received(from, beat);
  }

  @Nullable ProcessSuccession succession() {
    return succession;
  }

  Health health() {
    return monitor.health();
  }

  /** Requires that nothing but a request changes the voters. */
  void membershipChanged(Membership now) {
    Membership first = node.world().membership();
    boolean mayChange = node.world().configurations().wasAnyRequested();
    if (!mayChange && (!now.voters().equals(first.voters()) || !now.retired().isEmpty())) {
      throw new Violation(
          Oracle.MEMBERSHIP,
          "%s has %s, but nobody requested a change of %s".formatted(node.id(), now, first));
    }
  }

  private void turn() {
    checkClients();
    silences.turn();
    process.mayStepClockBack(monitor::runOnce);
    if (node.world().reactions().warnsClients()) {
      process.edge().suspected(monitor.health().mayLag());
    }
    replaceDeadVoter();
    stopEvictedNodes();
    keepNamedMembers();
    if (succession != null) {
      succession.look(monitor.health());
    }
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

  private void keepNamedMembers() {
    MemberAddress own = node.ownAddress();
    if (own == null) {
      return;
    }
    announced.put(node.id(), own);
    Replica<?> replica = process.replica();
    MembershipRequested change =
        NamedMembers.next(replica.status(), replica.membership(), announced);
    announced.clear();
    if (change != null) {
      node.world().change(node, replica, change);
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
    world.change(node, replica, plan.request().with(plan.eviction()));
  }

  /** Stands in for the fence command, which succeeds at once. Other callers cannot be asked. */
  private void stopEvictedNodes() {
    Replica<?> replica = process.replica();
    Membership now = replica.membership();
    if (replica.status().role() != RoleName.LEADER) {
      return;
    }
    for (Eviction each : now.evictions()) {
      boolean hasCalled = node.id().equals(each.caller()) && fenced.contains(each.node());
      Result result = hasCalled ? Result.SUCCEEDED : Result.UNKNOWN;
      switch (fences.next(each, result, replica.status().lastIndex(), node.monotonicNanos())) {
        case null -> {}
        case FencePolicy.Step.Call() -> {
          node.world().trace().note(node.id() + " calls the fence command for " + each.node());
          node.world().oracles().applied().evictions().fenced(node.id(), each.node());
          fenced.add(each.node());
        }
        case FencePolicy.Step.Write(var next) ->
            replica.change(
                new MembershipRequested(now, now.with(next), Caution.WAIT_FOR_MAJORITIES),
                (_, _) -> {});
      }
    }
  }

  private long nextTurn() {
    long due = node.hardware().clock().trueTimeOf(monitor.nextDeadlineNanos());
    return due + rng.around(20_000) + node.hardware().slowProcessNanos();
  }
}
