package dev.palisade.cli.rig;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class SteadyLoadTest {
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  @Test
  void callsAreNumberedAndNoneStartsBeforeItIsDue() {
    List<Long> numbers = new CopyOnWriteArrayList<>();
    long began = System.nanoTime();
    try (var _ = SteadyLoad.start(100, numbers::add)) {
      await().atMost(PATIENCE).until(() -> numbers.size() >= 3);
    }
    long turnsDue = 1 + (System.nanoTime() - began) / 10_000_000;

    assertThat(numbers).startsWith(0L, 1L, 2L).hasSizeLessThanOrEqualTo((int) turnsDue);
  }

  @Test
  void aCallThatThrowsFailsTheMeasurement() throws InterruptedException {
    CountDownLatch called = new CountDownLatch(1);
    SteadyLoad load =
        SteadyLoad.start(
            100,
            _ -> {
              called.countDown();
              throw new IllegalStateException("closed client");
            });
    called.await();

    assertThatThrownBy(load::close).hasRootCauseMessage("closed client");
  }
}
