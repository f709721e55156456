package dev.palisade.kv.backup.targets;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Sends a request again if it makes no progress, without ending the first attempt, and takes the
 * first outcome. So a connection that hangs costs a moment, and a slow one still finishes. As with
 * any retry, an attempt that lost may still take effect later. Thread-safe.
 *
 * <p>Only an interrupt ends a write to a socket that hangs. The caller also reads the log, whose
 * files an interrupt would close, so each attempt has a thread of its own.
 */
final class HedgedCalls {
  private static final int MOST_ATTEMPTS = 3;
  private static final int MOST_DELAY_FACTOR = 3;

  /** A request that may run several times at once. */
  interface Request<T> {
    /** Makes one attempt, and runs {@code progress} whenever bytes have moved. */
    T send(Runnable progress) throws IOException;
  }

  private final long delayNanos;
  private final Duration mostSilence;

  /** Rises while further attempts are in vain: they only add to the load of a slow server. */
  private final AtomicInteger delayFactor = new AtomicInteger(1);

  /**
   * Creates it for these times without progress.
   *
   * @param delay until the second attempt; the third waits twice as long
   * @param mostSilence until the call fails
   */
  HedgedCalls(Duration delay, Duration mostSilence) {
    this.delayNanos = delay.toNanos();
    this.mostSilence = mostSilence;
  }

  <T> T call(Request<T> request) throws ExecutionException, InterruptedException, TimeoutException {
    CompletionService<T> ended =
        new ExecutorCompletionService<>(Thread.ofVirtual().name("bucket")::start);
    List<Future<T>> attempts = new ArrayList<>();
    AtomicLong progressNanos = new AtomicLong();
    Runnable progress = () -> progressNanos.set(System.nanoTime());
    try {
      while (attempts.size() < MOST_ATTEMPTS) {
        progress.run();
        attempts.add(ended.submit(() -> request.send(progress)));
        long silenceNanos =
            attempts.size() == MOST_ATTEMPTS
                ? mostSilence.toNanos()
                : attempts.size() * delayNanos * delayFactor.get();
        Future<T> first = firstOf(ended, progressNanos, silenceNanos);
        if (first != null) {
          int step = attempts.size() > 1 && attempts.getFirst().isDone() ? 2 : -1;
          delayFactor.updateAndGet(factor -> Math.clamp(factor + step, 1, MOST_DELAY_FACTOR));
          return first.get();
        }
      }
      throw new TimeoutException("no answer within " + mostSilence.toSeconds() + " s");
    } finally {
      attempts.forEach(attempt -> attempt.cancel(true));
    }
  }

  /** Null once no attempt has made progress for so long. */
  private static <T> @Nullable Future<T> firstOf(
      CompletionService<T> ended, AtomicLong progressNanos, long silenceNanos)
      throws InterruptedException {
    while (true) {
      long leftNanos = progressNanos.get() + silenceNanos - System.nanoTime();
      Future<T> first = ended.poll(leftNanos, TimeUnit.NANOSECONDS);
      if (first != null || leftNanos <= 0) {
        return first;
      }
    }
  }
}
