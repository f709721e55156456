package dev.palisade.raft.detect;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The figures of a report cover the times that the protocol names. */
class ReportWindowsTest {
  private static final long SECOND = 1_000_000_000L;

  @Test
  void halfASecondOfASingleStandstillCountsForTenSeconds() {
    Lateness lateness = new Lateness();
    lateness.add(SECOND);

    for (long nanos = 0; nanos < 10 * SECOND; nanos += Detectors.TICK_NANOS) {
      assertThat(lateness.permille()).isEqualTo(50);
      lateness.add(0);
    }
    assertThat(lateness.permille()).isZero();
  }

  @Test
  void failedConnectionsCountForTenReports() {
    RequestWatch watch = new RequestWatch();
    LinkErrors refused = new LinkErrors(3, LinkErrors.Cause.REFUSED);
    Sample.Peer peer = new Sample.Peer(Sample.Work.NONE, 0, refused);

    for (int report = 0; report < 10; report++) {
      assertThat(watch.next(peer).errors()).isEqualTo(refused);
    }
    assertThat(watch.next(peer).errors()).isEqualTo(LinkErrors.NONE);
  }

  @Test
  void onlyReportsInARowCountAsTheGrowthOfAQueue() {
    QueueTrend trend = new QueueTrend();

    assertThat(LongStream.of(2, 4, 20, 40, 80, 81, 160, 20).mapToObj(trend::next))
        .extracting(Report.Queue::risingWindows)
        .containsExactly(0, 0, 1, 2, 3, 0, 1, 0);
  }
}
