package dev.palisade.system;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Slows down a background load, so that it runs all the time but does not take the cores that the
 * nodes need.
 */
public final class Pace {
  private static final long PAUSE_NANOS =
      TimeUnit.MILLISECONDS.toNanos(Boolean.getBoolean("tests.full") ? 2 : 20);

  private Pace() {}

  /** Waits for a moment before the next operation. */
  public static void pause() {
    LockSupport.parkNanos(PAUSE_NANOS);
  }
}
