package dev.palisade.client;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Healthy as long as the application reports progress often enough. In {@link AcquireOptions}, it
 * does not apply while the client waits for the lock, and the grant counts as progress. Safe for
 * many threads.
 */
public final class ProgressProbe implements LeaseProbe {
  private final long limitNanos;
  private volatile long lastProgressNanos = System.nanoTime();

  /**
   * A probe that counts its creation as progress.
   *
   * @param limit the longest time between two reports
   */
  public ProgressProbe(Duration limit) {
    limitNanos = TimeUnit.NANOSECONDS.convert(limit);
  }

  /** Reports progress: call it after each unit of work. */
  public void progress() {
    lastProgressNanos = System.nanoTime();
  }

  @Override
  public boolean isHealthy() {
    return System.nanoTime() - lastProgressNanos <= limitNanos;
  }
}
