package dev.palisade.cli.bench;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * The schedule of an open loop, which begins when it is created. Turn {@code n} is due after {@code
 * n / rate} seconds, however late earlier turns were.
 */
public final class Pacer {
  private static final double SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final int rate;
  private final long startNanos = System.nanoTime();

  /**
   * @param rate turns a second, at least 1
   */
  public Pacer(int rate) {
    this.rate = rate;
  }

  /** How many turns are due in this time; at least one. */
  public long turnsIn(long nanos) {
    return Math.max(1, Math.round(rate * (nanos / SECOND_NANOS)));
  }

  /** Waits for a turn, counted from 0, and returns the {@link System#nanoTime} when it was due. */
  public long awaitTurn(long number) throws InterruptedException {
    return awaitElapsed(Math.round(number * (SECOND_NANOS / rate)));
  }

  /** The time since the schedule began. */
  public long elapsedNanos() {
    return System.nanoTime() - startNanos;
  }

  long awaitElapsed(long nanos) throws InterruptedException {
    for (long left = nanos - elapsedNanos(); left > 0; left = nanos - elapsedNanos()) {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      LockSupport.parkNanos(left);
    }
    return startNanos + nanos;
  }
}
