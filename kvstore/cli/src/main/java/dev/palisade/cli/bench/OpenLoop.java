package dev.palisade.cli.bench;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Starts operations at a fixed rate, whether or not earlier ones were answered, as users do. A
 * latency counts from the moment when its operation was due, so a stall of the store counts for
 * every operation that it delays. This avoids "coordinated omission" (Gil Tene).
 */
public final class OpenLoop {
  /** Operations that may wait for an answer; beyond that, the next start is delayed. */
  static final int MOST_WAITING = 8_192;

  private static final long DRAIN_SECONDS = 15;

  private final int rate;
  private final Load load;
  private final Outcomes outcomes;
  private final Semaphore places = new Semaphore(MOST_WAITING);

  private long nextSecond = TimeUnit.SECONDS.toNanos(1);

  private OpenLoop(int rate, Load load) {
    this.rate = rate;
    this.load = load;
    this.outcomes = new Outcomes(load);
  }

  /**
   * Runs the loop on the calling thread.
   *
   * @param rate operations a second, at least 1
   * @param nanos how long to start operations
   * @throws TimeoutException when an operation is not answered 15 seconds after the last start
   */
  public static LoadResult run(int rate, long nanos, Load load)
      throws InterruptedException, TimeoutException {
    return new OpenLoop(rate, load).run(nanos);
  }

  private LoadResult run(long nanos) throws InterruptedException, TimeoutException {
    Pacer pacer = new Pacer(rate);
    long count = pacer.turnsIn(nanos);
    for (long number = 0; number < count; number++) {
      long intended = pacer.awaitTurn(number);
      reportProgress(pacer);
      if (!places.tryAcquire(DRAIN_SECONDS, TimeUnit.SECONDS)) {
        throw unanswered();
      }
      load.start((int) (number & Integer.MAX_VALUE))
          .whenComplete(
              (result, failure) -> {
                outcomes.ended(intended, failure);
                places.release();
              });
    }
    pacer.awaitElapsed(nanos);
    reportProgress(pacer);
    if (!places.tryAcquire(MOST_WAITING, DRAIN_SECONDS, TimeUnit.SECONDS)) {
      throw unanswered();
    }
    return outcomes.result(rate, pacer.elapsedNanos());
  }

  private TimeoutException unanswered() {
    int waiting = MOST_WAITING - places.availablePermits();
    return new TimeoutException(
        waiting + " operations were not answered within " + DRAIN_SECONDS + " s");
  }

  /** A turn is due at each full second, because the rate is a whole number. */
  private void reportProgress(Pacer pacer) {
    if (pacer.elapsedNanos() >= nextSecond) {
      outcomes.secondIsOver();
      nextSecond += TimeUnit.SECONDS.toNanos(1);
    }
  }
}
