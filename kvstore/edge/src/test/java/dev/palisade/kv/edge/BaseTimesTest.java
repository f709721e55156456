package dev.palisade.kv.edge;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.raft.DurationCounts;
import org.junit.jupiter.api.Test;

/** The estimate of the followers' distance must not grow with the load that it admits. */
class BaseTimesTest {
  private static final long MS = 1_000_000;

  private final DurationCounts durable = new DurationCounts();
  private final DurationCounts committed = new DurationCounts();
  private final BaseTimes times = new BaseTimes();

  private long distanceMillisAfter(int measurements, long commitMillis, boolean admitsLittle) {
    for (int i = 0; i < measurements; i++) {
      durable.record(2 * MS, 1);
      committed.record(commitMillis * MS, 1);
      times.measure(durable, committed, admitsLittle);
    }
    return Math.round((double) times.distanceNanos() / MS);
  }

  @Test
  void slowerCommitsCountOnlyWhileLittleIsAdmittedAndFasterOnesAlways() {
    assertThat(distanceMillisAfter(1, 82, true)).isEqualTo(80);
    assertThat(distanceMillisAfter(20, 302, false)).isEqualTo(80);
    assertThat(distanceMillisAfter(10, 302, true)).isEqualTo(300);
    assertThat(distanceMillisAfter(1, 12, false)).isEqualTo(10);
    assertThat(distanceMillisAfter(1, 1, false)).as("a majority without the leader").isZero();
  }
}
