package dev.palisade.kv.edge.admission;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.edge.OneNode;
import dev.palisade.raft.DurationCounts;
import dev.palisade.raft.replica.ReplicaFigures;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The limit of the pipeline during a stall. */
class PipelineTest {
  private static final long MS = 1_000_000;

  @Test
  void afterThreeSlowSyncsThousandsOfWritesMayShareOne() {
    DurationCounts syncs = new DurationCounts();
    ReplicaFigures.Queue empty = new ReplicaFigures.Queue(0, 1);
    Pipeline pipeline =
        new Pipeline(() -> new ReplicaFigures(syncs, syncs, syncs, empty, empty), 0);
    List<Long> limits = new ArrayList<>();

    for (long millis : List.of(125, 3_000, 3_000, 3_000)) {
      syncs.record(millis * MS, 1);
      pipeline.adapt(syncs.count() * 3_000 * MS);
      limits.add(pipeline.limit());
    }

    assertThat(limits).containsExactly(256L, 256L, 256L, 3_840L);
    assertThat(pipeline.commitNanos()).isEqualTo(3_000 * MS);
  }

  @Test
  void aShortStallKeepsTheBatchesLargeAndALongOneDoesNot() throws Exception {
    Pipeline pipeline = new Pipeline(OneNode.leading()::replicaFigures, 0);
    for (int write = 0; write < 2_000; write++) {
      pipeline.began(WorkClass.WRITE, 1);
      pipeline.left(WorkClass.WRITE, 1, 10 * MS);
    }
    pipeline.began(WorkClass.WRITE, 1);
    LongStream.rangeClosed(1, 500).forEach(at -> pipeline.adapt(at * MS));
    assertThat(pipeline.limit()).as("nearly 25 ms of 20,000 a second").isBetween(450L, 500L);
    LongStream.rangeClosed(501, 10_000).forEach(at -> pipeline.adapt(at * MS));
    assertThat(pipeline.limit()).isEqualTo(PipelineLimit.LEAST);
  }
}
