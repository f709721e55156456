package dev.palisade.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.sim.fault.Profile;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class SameSeedSameTraceTest {
  private static final int SEEDS = Integer.getInteger("sim.repeated.seeds", 3);

  /** One run has a listener and the other has none, which must change nothing. */
  @Test
  void aSeedRunTwiceGivesTheSameTraceAndSeedsDiffer() {
    List<Long> hashes = new ArrayList<>();
    for (long seed = 1; seed <= SEEDS; seed++) {
      RunReport heard = Simulation.run(seed, Profile.EVERYTHING, line -> {});
      RunReport unheard = Simulation.run(seed, Profile.EVERYTHING, null);
      assertThat(unheard).as("seed %d", seed).isEqualTo(heard);
      hashes.add(unheard.traceHash());
    }
    assertThat(hashes).hasSizeGreaterThan(1).doesNotHaveDuplicates();
  }

  @Test
  void theTraceIsTheSameTextByteForByte() {
    for (long seed = 1; seed <= SEEDS / 2; seed++) {
      assertThat(trace(seed)).as("seed %d", seed).isEqualTo(trace(seed)).isNotEmpty();
    }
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

  private static String trace(long seed) {
    StringBuilder lines = new StringBuilder();
    Simulation.run(seed, Profile.EVERYTHING, line -> lines.append(line).append('\n'));
    return lines.toString();
  }
}
