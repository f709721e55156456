package dev.palisade.kv.edge.admission;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CoDelTest {
  private static final long MILLI = 1_000_000;

  private final CoDel coDel = new CoDel();

  /** The milliseconds at which it drops while the delay stays the same. */
  private List<Integer> drops(int from, int until, long delayMillis, long timeoutMillis) {
    return IntStream.range(from, until)
        .filter(now -> coDel.drops(delayMillis * MILLI, timeoutMillis * MILLI, now * MILLI))
        .boxed()
        .toList();
  }

  @Test
  void aDelayBelowTheTargetMayLastForEver() {
    assertThat(drops(0, 10_000, 4, 500)).isEmpty();
  }

  @Test
  void dropsBeginAfterAnIntervalAboveTheTargetAndComeEverFaster() {
    assertThat(drops(0, 400, 5, 500)).containsExactly(100, 201, 272, 330, 381);
  }

  @Test
  void oneMomentBelowTheTargetEndsTheDropsAndBeginsANewInterval() {
    assertThat(drops(0, 150, 50, 500)).containsExactly(100);
    assertThat(drops(150, 151, 1, 500)).isEmpty();
    assertThat(drops(151, 300, 50, 500)).containsExactly(251);
  }

  @Test
  void aCallerWithTenTimesTheTimeoutGetsTenTimesTheTargetAndTheInterval() {
    assertThat(drops(0, 5_000, 49, 5_000)).isEmpty();
    assertThat(drops(5_000, 7_000, 50, 5_000)).containsExactly(6_000);
  }
}
