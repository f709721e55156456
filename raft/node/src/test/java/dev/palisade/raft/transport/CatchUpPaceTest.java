package dev.palisade.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CatchUpPaceTest {
  private final CatchUpPace pace = new CatchUpPace();

  @Test
  void afterEachReadTheDiskIsLeftAloneForAsLong() {
    assertThat(pace.pauseNanos(-5)).as("the first one").isZero();
    pace.read(-1_000, 2_000);

    assertThat(pace.pauseNanos(2_000)).isEqualTo(3_000);
    assertThat(pace.pauseNanos(4_999)).isEqualTo(1);
    assertThat(pace.pauseNanos(5_000)).isZero();
  }

  /** Reads of several followers share the pauses: the disk is busy for half of the time at most. */
  @Test
  void aSlowDiskIsBusyForHalfOfTheTimeAtMost() {
    long now = 0;
    long busy = 0;
    for (int i = 1; i <= 200; i++) {
      now += Math.max(0, pace.pauseNanos(now));
      long took = 1_000_000L * (1 + i % 40);
      pace.read(now, now + took);
      now += took;
      busy += took;
    }

    assertThat((double) busy / now).isBetween(0.49, 0.51);
  }

  @Test
  void aReadThatHungDelaysTheNextByASecondAtMost() {
    pace.read(0, 60_000_000_000L);

    assertThat(pace.pauseNanos(60_000_000_000L)).isEqualTo(1_000_000_000L);
  }
}
