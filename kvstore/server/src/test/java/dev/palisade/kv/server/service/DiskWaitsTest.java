package dev.palisade.kv.server.service;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.IntUnaryOperator;
import org.junit.jupiter.api.Test;

class DiskWaitsTest {
  private final DiskWaits waits = new DiskWaits();
  private long nowNanos = -5;

  @Test
  void slowGetsInARowLeaveTheApplierUntilItTriesAgain() {
    assertThat(areLongAfter(i -> i % 3 == 0 ? 2_000 : 5, 10)).isTrue();
    assertThat(waits.areLong(nowNanos + 500_000_000)).isFalse();
    assertThat(areLongAfter(_ -> 5, 10)).isFalse();
  }

  @Test
  void onePauseOfTheProcessDoesNotCount() {
    assertThat(areLongAfter(i -> i == 7 ? 100_000 : 5, 0)).isFalse();
  }

  @Test
  void rareGetsStayHoweverSlowTheyAre() {
    assertThat(areLongAfter(_ -> 2_000, 10_000)).isFalse();
  }

  private boolean areLongAfter(IntUnaryOperator microsOfGet, long pauseMicros) {
    for (int i = 0; i < 32; i++) {
      long began = nowNanos + 1_000 * pauseMicros;
      nowNanos = began + 1_000L * microsOfGet.applyAsInt(i);
      waits.observe(began, nowNanos);
    }
    return waits.areLong(nowNanos);
  }
}
