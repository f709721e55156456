package dev.palisade.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.sim.fault.Profile;
import dev.palisade.sim.life.Tally;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A cluster with small limits goes on serving, although its clients pass each of them. */
@Tag("long")
class OrdinaryLifeTest {
  private static final int SEEDS = Math.ceilDiv(Runs.SEEDS, 10);

  @Test
  void everyLimitIsReachedAndNothingBreaks() {
    Runs.assertCleanAndCovered(
        Profile.ORDINARY_LIFE,
        SEEDS,
        totals -> {
          for (Tally.Limit limit : Tally.Limit.values()) {
            assertThat(totals.limitsReached()).containsKey(limit.toString());
          }
        });
  }
}
