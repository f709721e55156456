package dev.palisade.kv.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.palisade.kv.admin.HeadroomSeries.Reading;
import dev.palisade.proto.kv.Headroom;
import dev.palisade.proto.kv.Saturation;
import org.junit.jupiter.api.Test;

class HeadroomSeriesTest {
  private static final long SECOND = 1_000_000_000L;

  private final HeadroomSeries series = new HeadroomSeries();

  @Test
  void aBusyThreadIsMeasuredBetweenTwoReadings() {
    assertThat(series.next(new Reading(0, 0.5, 0, 0, 0, 0, 0, 0, 0)))
        .isEqualTo(Headroom.getDefaultInstance());

    Headroom now =
        series.next(
            new Reading(10 * SECOND, 0.5, 9 * SECOND, 2 * SECOND, SECOND, 0.25, 0.97, 0.125, 1));

    assertThat(now.getServing()).isEqualTo(0.1);
    assertThat(now.getSaturationsList())
        .extracting(Saturation::getResource, Saturation::getUsed, Saturation::getFullInSeconds)
        .containsExactly(
            tuple("cpu", 0.5, -1L),
            tuple("disk", 0.25, -1L),
            tuple("log", 0.9, -1L),
            tuple("apply", 0.2, -1L),
            tuple("memory", 0.125, -1L),
            tuple("quota", 1.0, -1L));
  }

  @Test
  void aDiskThatGrowsSteadilyIsFullAtTheExtrapolatedTime() {
    FillForecast disk = new FillForecast();
    assertThat(disk.observe(0, 0.5)).isEqualTo(FillForecast.NEVER);
    assertThat(disk.observe(10 * SECOND, 0.6)).as("too early to tell").isEqualTo(-1);
    assertThat(disk.observe(100 * SECOND, 0.6)).isEqualTo(400);
    assertThat(disk.observe(200 * SECOND, 0.4)).as("it shrinks").isEqualTo(-1);
  }

  @Test
  void onlyTheLastHalfHourCounts() {
    FillForecast disk = new FillForecast();
    disk.observe(0, 0.1);
    disk.observe(1_000 * SECOND, 0.5);

    assertThat(disk.observe(2_800 * SECOND, 0.5)).isEqualTo(FillForecast.NEVER);
  }
}
