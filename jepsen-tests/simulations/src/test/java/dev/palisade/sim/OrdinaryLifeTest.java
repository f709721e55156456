package dev.palisade.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.sim.fault.Profile;
import dev.palisade.sim.life.Tally;
import org.junit.jupiter.api.Test;

/** A cluster with small limits goes on serving, although its clients pass each of them. */
class OrdinaryLifeTest {
  private static final int SEEDS = Math.max(6, Integer.getInteger("sim.seeds", 60) / 10);

  @Test
  void everyLimitIsReachedAndNothingBreaks() throws InterruptedException {
    Campaign campaign = new Campaign(Profile.ORDINARY_LIFE);
    campaign.run(1, 1 + SEEDS, 1, () -> false);

    Runs.assertClean(campaign);
    for (Tally.Limit limit : Tally.Limit.values()) {
      assertThat(campaign.totals().limitsReached()).containsKey(limit.toString());
    }
  }
}
