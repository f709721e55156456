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
import dev.palisade.sim.oracle.Violation;
import dev.palisade.sim.world.SimNode;
import dev.palisade.sim.world.World;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One run of ordinary life. An operator sets the cluster up, users work in it while the faults of
 * the plan happen, and then all of them go. Not thread-safe.
 */
final class LifeRun {
  private static final long SECOND = 1_000_000_000L;
  private static final long STEP = SECOND / 4;

  /** Longer than the session of a vanished client lasts. */
  private static final long PATIENCE = 60 * SECOND;

  private final Scenario scenario;
  private final Plan plan;
  private final Life life;
  private final World world;
  private final FaultInjector faults;

  LifeRun(Scenario scenario, Plan plan, @Nullable Consumer<String> listener) {
    this.scenario = scenario;
    this.plan = plan;
    life = new Life(scenario.seed(), scenario.settings(), plan, listener);
    world = life.world();
    if (scenario.profile() == Profile.FORWARDING) {
      world.pinClients();
    }
    faults = new FaultInjector(world, plan, (_, _) -> {});
  }

  RunReport run() {
    RunReport.Failure failure = null;
    try {
      live();
    } catch (Violation violation) {
      world.trace().note("VIOLATION of " + violation.oracle() + ": " + violation.getMessage());
      failure = failure(violation.oracle(), String.valueOf(violation.getMessage()));
    } catch (RuntimeException broken) {
      failure = failure(Oracle.INVARIANTS, "stopped by " + broken);
    }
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

  private RunReport.Failure failure(Oracle oracle, String message) {
    return new RunReport.Failure(oracle.name(), message, world.scheduler().nowNanos());
  }

  private void live() {
    world.nodes().forEach(SimNode::join);
    faults.begin();
    await("the newest feature level", this::isAtNewestLevel);
    Operator operator = new Operator(life);
    operator.setUp();
    await("the operator sets the cluster up", operator::isIdle);
    Leftovers leftovers = new Leftovers(life);

    Users users = new Users(life);
    operator.beginChores();
    world.scheduler().runUntil(plan.chaosNanos());
    faults.end();
    life.end();
    await("users and the operator end their work", () -> users.areIdle() && operator.isIdle());
    operator.stopHog(); // It may still retry a call, and would not be idle.
    await(Oracle.ROOM_FOR_ALL, () -> IdleAnswers.describe(life));
    users.leave();
    operator.cleanUp();
    await("the operator deletes all keys", operator::isIdle);

    await(Oracle.DRAINING, leftovers::describe);
    await("all replicas apply everything", this::haveAppliedAll);
    ConvergenceCheck.requireEqualStates(world);
  }

  private boolean isAtNewestLevel() {
    SimNode leader = world.leader();
    KvStateMachine machine = leader == null ? null : leader.machine();
    return machine != null && machine.featureLevel() == FeatureLevel.newest();
  }

  private boolean haveAppliedAll() {
    long last = world.oracles().applied().lastIndex();
    return world.nodes().stream().allMatch(node -> ConvergenceCheck.applied(node) == last);
  }

  private void await(String what, BooleanSupplier condition) {
    await(Oracle.PROGRESS, () -> condition.getAsBoolean() ? "" : "waited for: " + what);
  }

  /** Lets time pass until there is nothing to complain about. */
  private void await(Oracle oracle, Supplier<String> complaint) {
    long deadline = world.scheduler().nowNanos() + PATIENCE;
    while (!complaint.get().isEmpty()) {
      if (world.scheduler().nowNanos() >= deadline) {
        throw new Violation(
            oracle,
            "after %d s, %s; %s"
                .formatted(PATIENCE / SECOND, complaint.get(), ConvergenceCheck.show(world)));
      }
      world.scheduler().runUntil(world.scheduler().nowNanos() + STEP);
    }
  }
}
