package dev.palisade.cli.nodes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import org.junit.jupiter.api.Test;

class ScrapeTest {
  private static final Scrape BEFORE =
      Scrape.of(
          10,
          """
          # HELP calls_total Calls.
          calls_total{method="Put",code="OK"} 100.0
          calls_total{method="Get",code="OK"} 7.0
          time_seconds_bucket{le="0.1"} 100
          time_seconds_bucket{le="0.2"} 100
          time_seconds_bucket{le="+Inf"} 100
          """);

  private static final Scrape NOW =
      Scrape.of(
          12,
          """
          calls_total{method="Put",code="OK"} 150.0
          calls_total{method="Put",code="Internal"} 10.0
          calls_total{method="Get",code="OK"} 7.0
          calls_total_of_another 5
          time_seconds_bucket{le="0.1"} 150
          time_seconds_bucket{le="0.2"} 200
          time_seconds_bucket{le="+Inf"} 200
          """);

  @Test
  void aRateIsTheRiseOfAllSeriesWithTheLabelsPerSecond() {
    assertThat(NOW.rate(BEFORE, "calls_total", "method=\"Put\"")).isEqualTo(30);
    assertThat(NOW.rate(BEFORE, "calls_total", "method=\"Get\"")).isZero();
    assertThat(NOW.rate(BEFORE, "calls_total")).isEqualTo(30);
  }

  @Test
  void thePercentileIsOfWhatHappenedSinceTheEarlierScrape() {
    assertThat(NOW.slowest(BEFORE, "time_seconds").orElseThrow()).isCloseTo(0.198, within(1e-9));
    assertThat(NOW.slowest(NOW, "time_seconds")).isEmpty();
  }
}
