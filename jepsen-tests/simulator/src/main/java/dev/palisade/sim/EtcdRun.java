package dev.palisade.sim;

import dev.palisade.raft.FeatureLevel;
import dev.palisade.sim.etcd.Administrator;
import dev.palisade.sim.etcd.Workload;
import dev.palisade.sim.fault.FaultInjector;
import dev.palisade.sim.fault.Plan;
import dev.palisade.sim.fault.Profile;
import dev.palisade.sim.oracle.Oracle;
import dev.palisade.sim.world.Reactions;
import dev.palisade.sim.world.Rng;
import dev.palisade.sim.world.Settings;
import dev.palisade.sim.world.SimNode;
import dev.palisade.sim.world.World;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One run with clients of etcd's API. An administrator sets the cluster up, and the clients work
 * during the faults of the plan and for a while after them. Then they stop, and nothing of theirs
 * may remain. Not thread-safe.
 */
final class EtcdRun {
  private static final long SECOND = 1_000_000_000L;

  /** Longer than a message can be under way, and than a node waits for the end of a call. */
  private static final long SETTLING = 14 * SECOND;

  private final Scenario scenario;
  private final Plan plan;
  private final boolean isMaintained;
  private final World world;
  private final Workload workload;
  private final FaultInjector faults;
  private final Phases phases;

  EtcdRun(Scenario scenario, Plan plan, @Nullable Consumer<String> listener) {
    this.scenario = scenario;
    this.plan = plan;
    isMaintained = scenario.profile().baseOf(scenario.seed()) == Profile.ETCD_OPERATIONS;
    Rng rng = Rng.of(scenario.seed(), "settings of etcd's cluster");
    world = new World(scenario.seed(), Settings.ordinary(rng), scenario.settings(), listener);
    world.reactions(Reactions.DEFAULT);
    world.pinClients();
    workload = new Workload(world);
    if (!isMaintained) {
      workload.history().useModel();
    } else if (rng.chance(0.4)) {
      world.nodes().forEach(node -> node.install(FeatureLevel.BASELINE));
    }
    faults = new FaultInjector(world, plan, (_, _) -> {});
    phases = new Phases(world);
  }

  RunReport run() {
    RunReport.Failure failure = phases.failureOf(this::live);
    return RunReport.of(
        scenario, failure, world, workload.calls(), workload.unknown(), faults.injected());
  }

  private void live() {
    world.nodes().forEach(SimNode::join);
    phases.await(
        "the level at which it serves",
        () -> world.oracles().applied().featureLevel() >= FeatureLevel.BASELINE);
    Administrator administrator = new Administrator(workload);
    administrator.setUp(isMaintained);
    phases.await("the administrator sets the cluster up", administrator::hasSetUp);

    workload.begin();
    faults.begin();
    hangSometimes(Rng.of(world.seed(), "hangs"));
    if (isMaintained) {
      administrator.maintain(plan.chaosNanos() - world.scheduler().nowNanos());
    }
    world.scheduler().runUntil(plan.chaosNanos());
    faults.end();
    world.scheduler().runUntil(plan.chaosNanos() + SETTLING);
    workload.beCalm();
    world.scheduler().runUntil(plan.chaosNanos() + SETTLING + 6 * SECOND);

    workload.end();
    phases.await(
        Oracle.NO_LEFTOVERS,
        () -> ConvergenceCheck.ownsNothing(workload.history().machine()) ? "" : "leases remain");
    phases.await("every call of a lock ends with its lease", workload::haveLockCallsEnded);
    phases.await("every watch shows the last changes", workload::haveWatchesCaughtUp);
    phases.awaitEqualStates();
  }

  /** The thread that serves a node's clients hangs, so they go on at another node without it. */
  private void hangSometimes(Rng rng) {
    long from = world.scheduler().nowNanos() + rng.around(SECOND);
    long until = from + rng.around(SECOND);
    if (until < plan.chaosNanos()) {
      SimNode node = rng.pick(world.nodes());
      world.scheduler().at(from, () -> hang(node, true));
      world.scheduler().at(until, () -> hang(node, false));
      world.scheduler().at(until, () -> hangSometimes(rng));
    }
  }

  private void hang(SimNode node, boolean hangs) {
    world.trace().note(node.id() + (hangs ? " ignores its clients" : " serves its clients again"));
    node.stalls().ignoreClients(hangs);
  }
}
