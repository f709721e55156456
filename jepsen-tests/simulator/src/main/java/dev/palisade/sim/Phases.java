package dev.palisade.sim;

import dev.palisade.sim.oracle.Oracle;
import dev.palisade.sim.oracle.Violation;
import dev.palisade.sim.world.Scheduler;
import dev.palisade.sim.world.Trace;
import dev.palisade.sim.world.World;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Lets the time of a run pass from one phase to the next. Not thread-safe. */
record Phases(World world) {
  private static final long SECOND = 1_000_000_000L;
  private static final long STEP = SECOND / 4;

  /** Longer than the session of a vanished client lasts. */
  private static final long PATIENCE = 60 * SECOND;

  /** Runs all phases; returns what an oracle found, or null. */
  RunReport.@Nullable Failure failureOf(Runnable all) {
    return failureOf(world.scheduler(), world.trace(), all);
  }

  static RunReport.@Nullable Failure failureOf(Scheduler scheduler, Trace trace, Runnable all) {
    try {
      all.run();
      return null;
    } catch (Violation violation) {
      trace.note("VIOLATION of " + violation.oracle() + ": " + violation.getMessage());
      return failure(scheduler, violation.oracle(), violation.getMessage());
    } catch (RuntimeException broken) {
      return failure(scheduler, Oracle.INVARIANTS, "stopped by " + broken);
    }
  }

  private static RunReport.Failure failure(Scheduler scheduler, Oracle oracle, String message) {
    return new RunReport.Failure(oracle.name(), message, scheduler.nowNanos());
  }

  void awaitEqualStates() {
    await("all replicas apply everything", this::haveAppliedAll);
    ConvergenceCheck.requireEqualStates(world);
  }

  private boolean haveAppliedAll() {
    long last = world.oracles().applied().lastIndex();
    return world.nodes().stream().allMatch(node -> ConvergenceCheck.applied(node) == last);
  }

  void await(String what, BooleanSupplier condition) {
    await(Oracle.PROGRESS, () -> condition.getAsBoolean() ? "" : "waited for: " + what);
  }

  /** Lets time pass until there is nothing to complain about. */
  void await(Oracle oracle, Supplier<String> complaint) {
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
