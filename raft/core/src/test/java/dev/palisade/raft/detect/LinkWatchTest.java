package dev.palisade.raft.detect;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.raft.NodeId;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class LinkWatchTest {
  private static final long SECOND = 1_000_000_000L;

  @Test
  void aNewMemberOwesAcknowledgementsOnlySinceItsFirstBeat() {
    LinkWatch link = new LinkWatch(new NodeId(4), 8, SECOND / 5, 5 * SECOND);
    assertThat(owedMillis(link, 3 * SECOND)).isZero();

    link.arrived(
        new Beat(1, 1, 0, 0, null, new TreeMap<>(), List.of(), List.of()),
        new Moment(4 * SECOND, 0),
        2,
        false);

    assertThat(owedMillis(link, 7 * SECOND)).isEqualTo(3_000);
  }

  /** The leader has sent it entries since the time 0. */
  private static long owedMillis(LinkWatch link, long nowNanos) {
    return link.report(nowNanos, new Sample.Peer(Sample.Work.NONE, nowNanos, LinkErrors.NONE))
        .requests()
        .unacknowledgedMillis();
  }
}
