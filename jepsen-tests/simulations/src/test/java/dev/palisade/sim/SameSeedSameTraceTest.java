package dev.palisade.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.sim.fault.Profile;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class SameSeedSameTraceTest {
  private static final int SEEDS = Integer.getInteger("sim.repeated.seeds", 2);

  /** A short run with more than twenty kinds of faults. */
  private static final long FIRST_SEED = 83;

  /** Two runs have a listener and the third has none, which must change nothing. */
  @Test
  void aSeedGivesTheSameTraceByteForByteAndSeedsDiffer() {
    List<Long> hashes = new ArrayList<>();
    for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
      RunReport unheard = Runs.of(seed, Profile.EVERYTHING);
      assertThat(trace(unheard)).as("seed %d", seed).isEqualTo(trace(unheard)).isNotEmpty();
      hashes.add(unheard.traceHash());
    }
    assertThat(hashes).hasSizeGreaterThan(1).doesNotHaveDuplicates();
  }

  /** The client's locks and elections use futures, which must not bring in other threads. */
  @Test
  @Tag("slow")
  void applicationsBehaveTheSameEachTime() {
    for (long seed = 1; seed <= 2; seed++) {
      assertThat(Simulation.run(seed, Profile.APPLICATIONS, null))
          .isEqualTo(Simulation.run(seed, Profile.APPLICATIONS, null));
    }
  }

  private static String trace(RunReport unheard) {
    StringBuilder lines = new StringBuilder();
    RunReport heard = Simulation.run(unheard.scenario(), line -> lines.append(line).append('\n'));
    assertThat(heard).isEqualTo(unheard);
    return lines.toString();
  }
}
