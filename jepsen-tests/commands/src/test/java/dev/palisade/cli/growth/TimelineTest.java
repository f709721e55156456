package dev.palisade.cli.growth;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.cli.growth.Timeline.Background;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

class TimelineTest {
  private final Timeline timeline = new Timeline();

  /** Twelve seconds of 100 puts of 0.1 ms; in the last, a snapshot makes 50 puts take 0.2 ms. */
  TimelineTest() {
    for (int second = 1; second <= 12; second++) {
      boolean isLast = second == 12;
      Histogram latencies = new Histogram(2);
      latencies.recordValueWithCount(isLast ? 200 : 100, isLast ? 50 : 100);
      Background background = isLast ? Background.SNAPSHOT : Background.NOTHING;
      timeline.add(new Timeline.Second(1_000_000_000, latencies, 200 + second, background));
    }
  }

  @Test
  void aRunHasSixPartsWithThePercentilesOfAllTheirPuts() {
    Curve curve = timeline.overTime("Load");

    assertThat(curve.rows()).hasSize(6);
    assertThat(curve.markdown())
        .contains(
            "![Load](growth-time.svg)",
            "| until minute | seconds | puts/s | p50 ms | p99 ms | max ms | resident MiB |",
            "| 0:02 | 2 | 100 | 0.1 | 0.1 | 0 | 202 |",
            "| 0:12 | 2 | 75 | 0.1 | 0.2 | 0 | 212 |");
  }

  @Test
  void secondsAreGroupedByTheWorkInTheBackgroundThatOccurred() {
    assertThat(timeline.byBackground().rows())
        .containsExactly(
            Curve.Row.of("neither", 11, 100, 0.1, 0.1, 0.1, 211),
            Curve.Row.of("snapshot", 1, 50, 0.2, 0.2, 0.2, 212));
  }

  @Test
  void aPictureHasAPointForEachRowInEachPanelAndItsAxesBeginAtZero() {
    String svg = CurvePicture.of(timeline.overTime("Load"));

    assertThat(svg.lines().filter(line -> line.startsWith("<circle"))).hasSize(3 * 6);
    // The panel of puts/s reaches from 162 up to 32, which stands for 100.
    assertThat(svg).contains("cx=\"84.8\" cy=\"32.0\"", "cx=\"293.2\" cy=\"64.5\"");
  }
}
