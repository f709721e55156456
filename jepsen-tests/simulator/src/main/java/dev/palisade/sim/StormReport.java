package dev.palisade.sim;

import dev.palisade.sim.oracle.Oracle;
import dev.palisade.sim.oracle.Violation;
import dev.palisade.sim.storm.StormRun;
import dev.palisade.sim.world.World;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Runs the storm of a seed, and reports it like other runs. */
final class StormReport {
  private StormReport() {}

  static RunReport of(Scenario scenario, @Nullable Consumer<String> listener) {
    StormRun storm = StormRun.ofSeed(scenario.seed(), scenario.settings(), listener);
    World world = storm.world();
    RunReport.Failure failure = null;
    try {
      String fault = storm.judged().fault();
      if (fault != null) {
        long now = world.scheduler().nowNanos();
        failure = new RunReport.Failure(Oracle.GOODPUT.name(), fault, now);
      }
    } catch (Violation violation) {
      long now = world.scheduler().nowNanos();
      failure =
          new RunReport.Failure(
              violation.oracle().name(), String.valueOf(violation.getMessage()), now);
    }
    return new RunReport(
        scenario,
        failure,
        world.trace().hash(),
        world.scheduler().nowNanos(),
        world.scheduler().ran(),
        world.oracles().elections().count(),
        storm.answered(),
        Map.of("put", storm.answered()),
        0,
        world.counts().snapshotsTaken(),
        world.counts().snapshotsInstalled(),
        0,
        0,
        0,
        0,
        world.oracles().applied().lastIndex(),
        0,
        0,
        Map.of(),
        Map.of());
  }
}
