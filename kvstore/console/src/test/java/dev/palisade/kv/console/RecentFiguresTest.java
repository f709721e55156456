package dev.palisade.kv.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.proto.kv.NodeFigures;
import dev.palisade.proto.kv.OpenWatch;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class RecentFiguresTest {
  private final RecentFigures recent = new RecentFigures();

  @Test
  void onlyTheNewestReadingsAreKept() {
    LongStream.rangeClosed(1, 1_000).forEach(this::readAt);
    assertThat(recent.all()).hasSize(RecentFigures.MOST);
    assertThat(recent.all().getLast().getAtMillis()).isEqualTo(1_000);
  }

  @Test
  void readingsStayInOrderWhenTheClockIsSetBack() {
    LongStream.of(10, 20, 30, 20, 25).forEach(this::readAt);
    assertThat(recent.all()).extracting(NodeFigures::getAtMillis).containsExactly(10L, 20L, 25L);
  }

  @Test
  void whatClientsCanMakeLargeIsNotKept() {
    recent.add(
        NodeFigures.newBuilder().setPuts(7).addOpenWatches(OpenWatch.getDefaultInstance()).build());
    assertThat(recent.all().getFirst().getPuts()).isEqualTo(7);
    assertThat(recent.all().getFirst().getOpenWatchesList()).isEmpty();
  }

  private void readAt(long millis) {
    recent.add(NodeFigures.newBuilder().setAtMillis(millis).build());
  }
}
