package dev.palisade.kv.edge.admission;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.raft.DurationCounts;
import dev.palisade.raft.replica.ReplicaFigures;
import org.junit.jupiter.api.Test;

/** The estimate of the followers' distance must not grow with the load that it admits. */
class BaseTimesTest {
  private static final long MS = 1_000_000;

  private final DurationCounts durable = new DurationCounts();
  private final DurationCounts committed = new DurationCounts();
  private final BaseTimes times = new BaseTimes();

  private long distanceMillisAfter(int measurements, long commitMillis, boolean isShort) {
    for (int i = 0; i < measurements; i++) {
      durable.record(2 * MS, 1);
      committed.record(commitMillis * MS, 1);
      times.measure(durable, committed, isShort);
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

  @Test
  void theTimeOfABacklogIsNotMistakenForDistance() {
    ReplicaFigures.Queue empty = new ReplicaFigures.Queue(0, 1);
    Pipeline pipeline =
        new Pipeline(() -> new ReplicaFigures(durable, committed, durable, empty, empty), 0);
    distanceMillisAfter(1, 3, true);
    pipeline.adapt(100 * MS);
    for (int i = 0; i < 5_000; i++) {
      pipeline.began(WorkClass.WRITE, 1);
    }
    for (long now = 200 * MS; now <= 4_000 * MS; now += 100 * MS) {
      durable.record(2 * MS, 1);
      committed.record(now, 1);
      pipeline.left(WorkClass.WRITE, 1, now);
      pipeline.full();
      pipeline.adapt(now);
    }
    assertThat(pipeline.limit()).isEqualTo(PipelineLimit.LEAST);
  }
}
