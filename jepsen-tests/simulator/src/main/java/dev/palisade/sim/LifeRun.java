package dev.palisade.sim;

import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.raft.FeatureLevel;
import dev.palisade.sim.fault.FaultInjector;
import dev.palisade.sim.fault.Plan;
import dev.palisade.sim.fault.Profile;
import dev.palisade.sim.life.IdleAnswers;
import dev.palisade.sim.life.Leftovers;
import dev.palisade.sim.life.Life;
import dev.palisade.sim.life.Operator;
import dev.palisade.sim.life.Users;
import dev.palisade.sim.oracle.Oracle;
import dev.palisade.sim.world.SimNode;
import dev.palisade.sim.world.World;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One run of ordinary life. An operator sets the cluster up, users work in it while the faults of
 * the plan happen, and then all of them go. Not thread-safe.
 */
final class LifeRun {

  private final Scenario scenario;
  private final Plan plan;
  private final Life life;
  private final World world;
  private final FaultInjector faults;
  private final Phases phases;

  LifeRun(Scenario scenario, Plan plan, @Nullable Consumer<String> listener) {
    this.scenario = scenario;
    this.plan = plan;
    life = new Life(scenario.seed(), scenario.settings(), plan, listener);
    world = life.world();
    if (scenario.profile() == Profile.FORWARDING) {
      world.pinClients();
    }
    faults = new FaultInjector(world, plan, (_, _) -> {});
    phases = new Phases(world);
  }

  RunReport run() {
    RunReport.Failure failure = phases.failureOf(this::live);
    return new RunReport(
        scenario,
        failure,
        world.trace().hash(),
        world.scheduler().nowNanos(),
        world.scheduler().ran(),
        life.leaders(),
        life.tally().calls().values().stream().mapToLong(Long::longValue).sum(),
        life.tally().calls(),
        life.tally().unknown(),
        world.counts().snapshotsTaken(),
        world.counts().snapshotsInstalled(),
        0,
        0,
        0,
        world.counts().comparisons(),
        world.oracles().applied().lastIndex(),
        0,
        0,
        faults.injected(),
        life.tally().reached());
  }

  private void live() {
    world.nodes().forEach(SimNode::join);
    faults.begin();
    phases.await("the newest feature level", this::isAtNewestLevel);
    Operator operator = new Operator(life);
    operator.setUp();
    phases.await("the operator sets the cluster up", operator::isIdle);
    Leftovers leftovers = new Leftovers(life);

    Users users = new Users(life);
    operator.beginChores();
    world.scheduler().runUntil(plan.chaosNanos());
    faults.end();
    life.end();
    phases.await(
        "users and the operator end their work", () -> users.areIdle() && operator.isIdle());
    operator.stopHog(); // It may still retry a call, and would not be idle.
    users.lastBursts();
    phases.await("the last bursts of the residents", users::areIdle);
    phases.await(Oracle.ROOM_FOR_ALL, () -> IdleAnswers.describe(life));
    users.leave();
    operator.cleanUp();
    phases.await("the operator deletes all keys", operator::isIdle);

    phases.await(Oracle.DRAINING, leftovers::describe);
    phases.awaitEqualStates();
  }

  private boolean isAtNewestLevel() {
    SimNode leader = world.leader();
    KvStateMachine machine = leader == null ? null : leader.machine();
    return machine != null && machine.featureLevel() == FeatureLevel.newest();
  }
}
