package dev.palisade.raft.replica.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.raft.NodeId;
import dev.palisade.raft.detect.Beat;
import dev.palisade.raft.detect.Moment;
import dev.palisade.raft.detect.Report;
import dev.palisade.raft.replica.health.WaitingBeats.Arrival;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class WaitingBeatsTest {
  private static final NodeId LOUD = new NodeId(2);
  private static final NodeId QUIET = new NodeId(3);

  private final WaitingBeats beats = new WaitingBeats();

  @Test
  void aPeerThatSendsTooMuchTakesLimitedMemoryAndSilencesNobody() {
    Beat largest = beat(Beat.MOST_REPORTS, Report.MOST_LINKS);
    for (int i = 0; i < 10_000; i++) {
      beats.add(new Arrival(LOUD, largest, new Moment(i, 0)));
    }
    Beat usual = beat(3, 2);
    for (int i = 0; i < 100; i++) {
      beats.add(new Arrival(QUIET, usual, new Moment(i, 0)));
    }
    int loud = 0;
    int quiet = 0;
    for (Arrival next = beats.next(); next != null; next = beats.next()) {
      loud += next.from().equals(LOUD) ? 1 : 0;
      quiet += next.from().equals(QUIET) ? 1 : 0;
    }
    assertThat(loud).isBetween(10, WaitingBeats.MOST / 2 / Beat.MOST_REPORTS / Report.MOST_LINKS);
    assertThat(quiet).isEqualTo(100);

    beats.add(new Arrival(LOUD, largest, new Moment(0, 0)));
    assertThat(beats.next()).as("there is room again").isNotNull();
  }

  private static Beat beat(int reports, int links) {
    Report.Link link =
        new Report.Link(LOUD, 0, 0, 0, 0, 0, Report.Clock.UNKNOWN, Report.Requests.NONE);
    Report report = new Report(LOUD, 1, Report.Vitals.IDLE, Collections.nCopies(links, link));
    List<Report> all = Collections.nCopies(reports, report);
    return new Beat(1, 1, 0, 0, null, new TreeMap<>(), all, List.of());
  }
}
