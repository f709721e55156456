package dev.palisade.raft.detect;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.raft.NodeId;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ReportBookTest {
  private static final NodeId N1 = new NodeId(1);
  private static final NodeId N2 = new NodeId(2);
  private static final NodeId N3 = new NodeId(3);
  private static final long MILLIS = 1_000_000;

  private final ReportBook book = new ReportBook();

  @Test
  void aNodeCannotReportForAnotherOneThatIsHeard() {
    book.add(N3, reportOf(N3, 5), 0);
    book.add(N2, reportOf(N3, Long.MAX_VALUE), 600 * MILLIS);
    assertThat(book.versions()).containsEntry(N3, 5L);
  }

  @Test
  void aReportIsForwardedPastABrokenLinkUntilItsObserverIsHeardAgain() {
    book.add(N3, reportOf(N3, 5), 0);
    book.add(N2, reportOf(N3, 8), 1_100 * MILLIS);
    assertThat(book.versions()).containsEntry(N3, 8L);
    book.add(N2, reportOf(N3, Long.MAX_VALUE), 1_200 * MILLIS);
    book.add(N3, reportOf(N3, 9), 1_300 * MILLIS);
    assertThat(book.versions()).containsEntry(N3, 9L);
  }

  @Test
  void aFalseClaimAboutAnotherNodesReportsDoesNotUseUpItsNumbers() {
    Ring ring = new Ring(3);
    ring.run(20);
    TreeMap<NodeId, Long> claimed = new TreeMap<>();
    claimed.put(N1, Long.MAX_VALUE - 3); // Its next reports would use up the numbers.
    Moment now = new Moment(20_000 * MILLIS, 20_000);
    ring.of(N1).received(N2, new Beat(7, 1, 0, 0, null, claimed, List.of(), List.of()), now);
    ring.run(5);
    assertThat(ring.of(N3).health().reports())
        .extracting(Report::observer)
        .containsExactly(N1, N2, N3);
  }

  private static Report reportOf(NodeId observer, long version) {
    return new Report(observer, version, Report.Vitals.IDLE, List.of());
  }
}
