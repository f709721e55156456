package dev.palisade.harness.workload;

import dev.palisade.harness.client.Operation;
import dev.palisade.harness.generator.Generator;
import dev.palisade.harness.generator.Generators;
import java.util.List;

/**
 * The operations of the workloads of recipes. Each worker has a process that runs the recipe by
 * itself. {@code poll} only lets it work. {@code kill}, {@code stop}, {@code pause} and {@code cut}
 * keep it away for so many milliseconds. Each returns what the process has reported meanwhile.
 */
final class RecipeFaults {
  private static final List<String> FAULTS = List.of("kill", "stop", "pause", "cut", "cut");
  private static final int POLLS_FOR_A_FAULT = 40;

  /** Twice the time to live and the grace period together. */
  private static final long MAX_AWAY_MILLIS = 6_000;

  private RecipeFaults() {}

  static Generator load(long seed) {
    return Generators.each(
        seed,
        (rng, _) ->
            rng.nextInt(POLLS_FOR_A_FAULT) > 0
                ? new Operation("poll", null, null)
                : new Operation(
                    FAULTS.get(rng.nextInt(FAULTS.size())), null, rng.nextLong(MAX_AWAY_MILLIS)));
  }

  /** {@code final} succeeds once the recipe has recovered. */
  static Generator last() {
    return Generators.eachUntilOk(List.of(new Operation("final", null, null)));
  }
}
