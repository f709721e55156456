package dev.palisade.raft.replica.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.raft.detect.Report;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SlowWritesTest {
  @ParameterizedTest
  @CsvSource({
    "true, 0, 39, true",
    "true, 0, 40, false",
    "true, 9000, 59, true",
    "true, 9000, 60, false",
    "true, 5, 1, false",
    "false, 0, 1, false"
  })
  void aSlowWriteCountsUntilAFastOneOrForAWhile(
      boolean leads, long nextMillis, long seconds, boolean counts) {
    SlowWrites writes = new SlowWrites();
    writes.observe(vitals(true, 2_000), 0);
    writes.observe(vitals(leads, nextMillis), 0);
    assertThat(writes.areRecent(seconds * 1_000_000_000)).isEqualTo(counts);
  }

  private static Report.Vitals vitals(boolean leads, long millis) {
    Report.Duration took = new Report.Duration(1_000 * millis, 0);
    return new Report.Vitals(leads, took, Report.Duration.NONE, took, 0, Report.Queue.EMPTY, 0);
  }
}
