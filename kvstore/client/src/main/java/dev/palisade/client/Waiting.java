package dev.palisade.client;

import com.google.common.util.concurrent.Uninterruptibles;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Waits for something that need not succeed. */
final class Waiting {
  private Waiting() {}

  /**
   * Returns when the future ended, however it did, or after this long. An interrupt only stays set:
   * a thread that is told to stop must still clean up.
   */
  static void quietly(CompletableFuture<?> future, Duration atMost) {
    try {
      Uninterruptibles.getUninterruptibly(future, atMost.toNanos(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException | TimeoutException ignored) {
      // The lease ends by itself, since nobody renews it.
    }
  }
}
