package dev.palisade.kv.backup.targets;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class HedgedCallsTest {
  private final AtomicInteger started = new AtomicInteger();
  private final AtomicInteger cancelled = new AtomicInteger();

  @Test
  void aSlowAttemptStillWinsAndTheOthersEnd() throws Exception {
    HedgedCalls calls = new HedgedCalls(Duration.ofMillis(1), Duration.ofMinutes(1));

    String outcome =
        calls.call(
            _ -> {
              if (started.incrementAndGet() > 1) {
                return hang();
              }
              await().atMost(Duration.ofSeconds(50)).until(() -> started.get() == 3);
              return "slow";
            });

    assertThat(outcome).isEqualTo("slow");
    await().atMost(Duration.ofSeconds(50)).until(() -> cancelled.get() == 2);
  }

  @Test
  void aCallWithoutProgressFails() {
    HedgedCalls calls = new HedgedCalls(Duration.ofMillis(1), Duration.ofMillis(10));

    assertThatThrownBy(() -> calls.call(_ -> hang())).isInstanceOf(TimeoutException.class);
  }

  @Test
  @Tag("long")
  void aCallThatMakesProgressHasNoDeadline() throws Exception {
    HedgedCalls calls = new HedgedCalls(Duration.ofMillis(1), Duration.ofSeconds(3));
    long endNanos = System.nanoTime() + Duration.ofSeconds(4).toNanos();

    String outcome =
        calls.call(
            progress -> {
              while (System.nanoTime() - endNanos < 0) {
                progress.run();
                LockSupport.parkNanos(20_000_000);
              }
              return "sent";
            });

    assertThat(outcome).isEqualTo("sent");
  }

  private String hang() {
    while (!Thread.interrupted()) {
      LockSupport.park();
    }
    cancelled.incrementAndGet();
    return "cancelled";
  }
}
