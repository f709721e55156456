package dev.palisade.raft.replica.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SnapshotOptionsTest {
  private final SnapshotOptions options = SnapshotOptions.DEFAULT;

  @Test
  void longEntriesMakeASnapshotDueByTheirBytes() {
    assertThat(options.counted(1_000, options.logBytes() - 1)).isLessThan(options.logBytes());
    assertThat(options.counted(1_000, options.logBytes())).isEqualTo(options.logBytes());
  }

  @Test
  void veryShortEntriesMakeASnapshotDueByTheirNumber() {
    assertThat(options.counted(349_000, 349_000 * 64)).isLessThan(options.logBytes());
    assertThat(options.counted(351_000, 351_000 * 64)).isGreaterThan(options.logBytes());
  }
}
