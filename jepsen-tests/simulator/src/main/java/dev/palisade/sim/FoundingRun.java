package dev.palisade.sim;

import dev.palisade.sim.founding.FixedIdsTrial;
import dev.palisade.sim.founding.FoundingTrial;
import dev.palisade.sim.world.Scheduler;
import dev.palisade.sim.world.Trace;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One run of the bootstrap. It has several trials, because one is short. */
final class FoundingRun {
  private static final long TRIALS = 10;

  private FoundingRun() {}

  static RunReport of(Scenario scenario, @Nullable Consumer<String> listener) {
    Scheduler scheduler = new Scheduler();
    Trace trace = new Trace(scheduler, listener);
    RunReport.Failure failure =
        Phases.failureOf(
            scheduler,
            trace,
            () -> {
              for (int i = 0; i < TRIALS; i++) {
                new FoundingTrial(scheduler, trace, scenario.seed(), "founding " + i).run();
              }
              for (int i = 0; i < TRIALS; i++) {
                new FoundingTrial(scheduler, trace, scenario.seed(), "backup " + i).runWithBackup();
              }
              for (int i = 0; i < TRIALS; i++) {
                new FixedIdsTrial(scheduler, trace, scenario.seed(), "fixed ids " + i).run();
              }
            });
    return new RunReport(
        scenario,
        failure,
        trace.hash(),
        scheduler.nowNanos(),
        scheduler.ran(),
        0,
        TRIALS,
        Map.of("founding", TRIALS),
        0,
        0,
        0,
        0,
        0,
        0,
        0,
        0,
        0,
        0,
        Map.of(),
        Map.of());
  }
}
