package dev.palisade.cli.growth;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class PatientWritesTest {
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
    assertThat(attempts).hasValue(PatientWrites.ATTEMPTS);
  }

  @Test
  void otherFailuresAreNotRepeated() {
    assertThat(failing(1, new IllegalStateException("broken"))).failsWithin(PATIENCE);
    assertThat(attempts).hasValue(1);
  }

  private CompletableFuture<?> failing(int times, RuntimeException failure) {
    return new PatientWrites(RejectedExecutionException.class, Duration.ofMillis(1))
        .write(
            () ->
                attempts.incrementAndGet() <= times
                    ? CompletableFuture.failedStage(failure)
                    : CompletableFuture.completedStage("done"))
        .toCompletableFuture();
  }
}
