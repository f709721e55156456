package dev.palisade.guards.shedlock;

import dev.palisade.client.LockHandle;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.PalisadeException;
import dev.palisade.client.UnknownOutcomeException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A permit of a lock with a deadline. A timer ends it on time; if this process is gone by then, its
 * lease runs out at the same moment. Safe for many threads.
 */
final class Permit {
  /** The store no longer accepts the token of a permit. */
  static final class Lost extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  private static final long LONGEST_WAIT_SECONDS = 10;
  private static final long PAUSE_MILLIS = 500;

  private final PalisadeClient client;
  private final LockHandle handle;
  private final long ttlNanos;

  /** Null until the first deadline is set. */
  private @Nullable CompletableFuture<Boolean> timer;

  private @Nullable CompletableFuture<?> ended;
  private long untilNanos;

  Permit(PalisadeClient client, LockHandle handle, Duration ttl) {
    this.client = client;
    this.handle = handle;
    ttlNanos = ttl.toNanos();
  }

  /** Ends renewals. The permit outlives the client, and ends at the deadline. */
  synchronized void expireAt(long deadlineNanos) {
    untilNanos = deadlineNanos;
    handle.letExpire();
    wakeAt(deadlineNanos, this::end);
  }

  /** Ends the permit at this time at the latest. */
  synchronized void shortenTo(long deadlineNanos) {
    if (lastsUntil(deadlineNanos)) {
      expireAt(deadlineNanos);
    }
  }

  Duration ttl() {
    return Duration.ofNanos(ttlNanos);
  }

  /** Keeps the permit up to a new deadline; false if it is over. */
  synchronized boolean renewUntil(long deadlineNanos) {
    if (isOver()) {
      return false;
    }
    untilNanos = deadlineNanos;
    renew();
    return true;
  }

  /** The last renewal comes one time to live before the deadline, which the client cannot do. */
  private void renew() {
    long now = System.nanoTime();
    long lastNanos = untilNanos - ttlNanos;
    if (now - untilNanos < 0) {
      var unused = client.leases().renewAsync(handle.lease());
    }
    if (now - lastNanos < 0) {
      wakeAt(now + Math.min(ttlNanos / 3, lastNanos - now), this::renew);
    } else {
      wakeAt(untilNanos, this::end);
    }
  }

  /** Replaces the timer. The task must not block; jobs could keep the common pool busy. */
  private void wakeAt(long nanos, Runnable task) {
    cancelTimer();
    CompletableFuture<Boolean> next = new CompletableFuture<>();
    timer = next;
    long delayNanos = nanos - System.nanoTime();
    var unused =
        next.completeOnTimeout(true, delayNanos, TimeUnit.NANOSECONDS)
            .thenRun(() -> wake(next, task));
  }

  private synchronized void wake(CompletableFuture<Boolean> due, Runnable task) {
    if (due == timer && ended == null) {
      task.run();
    }
  }

  private void cancelTimer() {
    if (timer != null) {
      timer.cancel(false);
    }
  }

  synchronized boolean isOver() {
    return ended != null || (timer != null && System.nanoTime() - untilNanos >= 0);
  }

  synchronized boolean lastsUntil(long nanos) {
    return ended == null && untilNanos - nanos >= 0;
  }

  /**
   * Gives the lease its full time, and asks the store for the token.
   *
   * @throws Lost if either has ended
   */
  void confirm() {
    if (!client.leases().renew(handle.lease()) || !client.fences().check(handle.token()).live()) {
      throw new Lost();
    }
  }

  private synchronized CompletableFuture<?> end() {
    if (ended == null) {
      cancelTimer();
      ended = revoke(System.nanoTime() + ttlNanos);
    }
    return ended;
  }

  /** Asks again after an outage, until the lease has ended by itself. */
  private CompletableFuture<Boolean> revoke(long untilNanos) {
    return client
        .leases()
        .revokeAsync(handle.lease())
        .exceptionallyCompose(
            failure -> {
              if (mayPass(failure) && System.nanoTime() - untilNanos < 0) {
                return new CompletableFuture<Boolean>()
                    .completeOnTimeout(true, PAUSE_MILLIS, TimeUnit.MILLISECONDS)
                    .thenCompose(paused -> revoke(untilNanos));
              }
              warnIfEarly(failure);
              return CompletableFuture.completedFuture(false);
            });
  }

  private static boolean mayPass(Throwable failure) {
    return failure instanceof UnknownOutcomeException
        || (failure instanceof PalisadeException known && known.isRetryable());
  }

  private synchronized void warnIfEarly(Throwable failure) {
    if (System.nanoTime() - untilNanos < 0) {
      System.getLogger(PalisadeLockProvider.class.getName())
          .log(
              Level.WARNING,
              "could not release lock '%s', so it stays until lockAtMostFor; to free it, run 'palisade lease revoke %s': %s"
                  .formatted(handle.name(), Long.toString(handle.lease()), failure.getMessage()));
    }
  }

  /**
   * Ends the permit. Never throws: if the store does not answer, the lease runs out. An interrupt
   * only stays set, or the client could be closed before it has sent the request.
   */
  void endAndWait() {
    end()
        .handle((ended, failure) -> true)
        .completeOnTimeout(false, LONGEST_WAIT_SECONDS, TimeUnit.SECONDS)
        .join();
  }
}
