package dev.palisade.kv.rocks;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Pauses between pieces of background work, so that serving clients gets most of the processor and
 * the disk. Used by one thread.
 */
public final class BackgroundThrottle {
  /** Work takes a quarter of the time. */
  private static final int RESTS_PER_WORK = 3;

  private static final long LONGEST_REST_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  /** Work that ends so soon delays few calls, and an operator may wait for it. */
  private static final long WITHOUT_REST_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final long createdNanos = System.nanoTime();
  private long beganNanos = createdNanos;

  /** Call this after a piece of work; the next one may begin when it returns. */
  public void rest() {
    long now = System.nanoTime();
    if (now - createdNanos > WITHOUT_REST_NANOS) {
      LockSupport.parkNanos(Math.min(RESTS_PER_WORK * (now - beganNanos), LONGEST_REST_NANOS));
    }
    beganNanos = System.nanoTime();
  }
}
