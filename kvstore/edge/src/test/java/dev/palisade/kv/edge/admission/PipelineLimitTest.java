package dev.palisade.kv.edge.admission;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.edge.admission.PipelineLimit.Measured;
import org.junit.jupiter.api.Test;

/** How much the replica may have at a time follows from how long it takes. */
class PipelineLimitTest {
  private static final long MS = 1_000_000;

  private static long after(int decisions, long limit, Measured measured) {
    long now = limit;
    for (int i = 0; i < decisions; i++) {
      now = PipelineLimit.next(now, measured);
    }
    return now;
  }

  @Test
  void whatTakesTooLongIsLetInLess() {
    assertThat(after(1, 4_000, new Measured(50 * MS, 0, 0, 0, true))).isEqualTo(2_000);
    assertThat(after(20, 4_000, new Measured(50 * MS, 0, 0, 0, true)))
        .isEqualTo(PipelineLimit.LEAST);
    assertThat(after(1, 4_000, new Measured(0, 50 * MS, 0, 0, true))).as("reads").isEqualTo(2_000);
  }

  @Test
  void aSlowDiskGetsLargeBatches() {
    Measured slow = new Measured(200 * MS, 0, 100 * MS, 0, true);
    assertThat(PipelineLimit.next(4_000, slow)).isGreaterThan(4_000);
  }

  @Test
  void distantFollowersGetManyOperationsAtATime() {
    Measured distant = new Measured(90 * MS, 150 * MS, MS, 80 * MS, true);
    assertThat(PipelineLimit.next(4_000, distant)).isGreaterThan(4_000);
  }

  @Test
  void theLimitRisesOnlyIfItIsReached() {
    assertThat(after(10, 128, new Measured(2 * MS, MS, MS, 0, false))).isEqualTo(128);
    assertThat(after(3, 128, new Measured(2 * MS, MS, MS, 0, true))).isEqualTo(8_192);
    Measured calm = new Measured(2 * MS, MS, MS, 0, false);
    assertThat(after(1, 8_192, calm)).isEqualTo(7_680);
    assertThat(after(100, 8_192, calm)).isEqualTo(PipelineLimit.FIRST);
    assertThat(after(5, 128, new Measured(0, 0, 0, 0, true))).as("nothing ended").isEqualTo(128);
  }
}
