package dev.palisade.sim.storm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.sim.world.CostModel;
import dev.palisade.sim.world.ServerSettings;
import dev.palisade.sim.world.SimNode;
import dev.palisade.sim.world.World;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One storm in the ordinary build; {@code palisade sim storm} runs all of them. */
@Tag("long")
class StormRunTest {
  @Test
  void aClusterDoesWhatItCanUnderThreeTimesTheLoadAndIsBackSoonAfter() {
    StormRun.Verdict verdict =
        new StormRun(
                1,
                ServerSettings.DEFAULT,
                Trigger.LOAD,
                ClientKind.OURS,
                StormRun.SHORT_SECONDS,
                null)
            .judged();
    assertThat(verdict.fault()).as(verdict.toString()).isNull();
  }

  /** With 128 operations at a time, a round trip of 240 ms would allow only 533 a second. */
  @Test
  @Tag("slow")
  void distantFollowersDoNotLimitWhatTheLeaderAdmits() {
    StormRun storm =
        new StormRun(1, ServerSettings.DEFAULT, Trigger.NODE, ClientKind.OURS, 5, null);
    World world = storm.world();
    world.costs(new CostModel(30_000, 30_000, 5_000_000, 1_000_000)); // As fast as a real applier.
    for (SimNode from : world.nodes()) {
      for (SimNode to : world.nodes()) {
        world
            .scheduler()
            .after(
                2_000_000_000L, () -> world.network().impair(from.id(), to.id(), 0, 120_000_000));
      }
    }
    assertThat(storm.run().during()).isGreaterThan(690);
  }
}
