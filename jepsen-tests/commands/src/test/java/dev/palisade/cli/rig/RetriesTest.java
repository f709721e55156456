package dev.palisade.cli.rig;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class RetriesTest {
  private static final int ATTEMPTS = 10;
  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final RuntimeException REFUSED = new RejectedExecutionException("too much");

  private final AtomicInteger attempts = new AtomicInteger();

  @Test
  void aRefusedWriteIsRepeatedUntilItSucceeds() {
    assertThat(failing(3, REFUSED)).succeedsWithin(PATIENCE);
    assertThat(attempts).hasValue(4);
  }

  @Test
  void aClusterThatKeepsRefusingEndsTheWrite() {
    assertThat(failing(Integer.MAX_VALUE, REFUSED)).failsWithin(PATIENCE);
    assertThat(attempts).hasValue(ATTEMPTS);
  }

  @Test
  void otherFailuresAreNotRepeated() {
    assertThat(failing(1, new IllegalStateException("broken"))).failsWithin(PATIENCE);
    assertThat(attempts).hasValue(1);
  }

  private CompletableFuture<?> failing(int times, RuntimeException failure) {
    return new Retries(RejectedExecutionException.class, Duration.ofMillis(1), ATTEMPTS)
        .call(
            () ->
                attempts.incrementAndGet() <= times
                    ? CompletableFuture.failedFuture(failure)
                    : CompletableFuture.completedFuture("done"));
  }
}
