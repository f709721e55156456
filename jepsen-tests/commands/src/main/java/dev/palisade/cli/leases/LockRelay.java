package dev.palisade.cli.leases;

import dev.palisade.client.AcquireOptions;
import dev.palisade.client.LockHandle;
import dev.palisade.client.PalisadeClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.HdrHistogram.Histogram;

/**
 * Passes a lock from waiter to waiter. Each joins the queue again after its turn, so the queue
 * keeps its length. Runs once.
 */
final class LockRelay {
  private static final int HAND_OVERS = 2_000;
  private static final String LOCK = "bench/lock";
  private static final Duration LONG = Duration.ofMinutes(10);
  private static final AcquireOptions OPTIONS = AcquireOptions.ttl(LONG).wait(LONG);
  private static final long LOOK_EVERY_NANOS = 20_000_000;

  /**
   * @param times from each release until the next waiter had the lock, in nanoseconds
   * @param callsEach calls of all waiters together for one hand-over, including joining the queue
   */
  record Result(Histogram times, double callsEach) {}

  private final PalisadeClient client;
  private final LongSupplier calls;

  // Guarded by this.
  private final Histogram times = new Histogram(LONG.toNanos(), 3);
  private long releasedNanos;
  private long callsAtEnd;

  /**
   * @param calls how many calls the client has made
   */
  LockRelay(PalisadeClient client, LongSupplier calls) {
    this.client = client;
    this.calls = calls;
  }

  /** Returns when the queue is empty again. */
  Result run(int waiters) {
    LockHandle first = client.locks().acquire(LOCK, OPTIONS);
    List<CompletableFuture<Void>> all = new ArrayList<>();
    for (int i = 0; i < waiters; i++) {
      all.add(takeTurns());
    }
    while (client.locks().queue(LOCK).waiting() < waiters) {
      LockSupport.parkNanos(LOOK_EVERY_NANOS);
    }
    long callsBefore = calls.getAsLong();
    synchronized (this) {
      releasedNanos = System.nanoTime();
    }
    first.close();
    all.forEach(CompletableFuture::join);
    synchronized (this) {
      return new Result(times, (double) (callsAtEnd - callsBefore) / HAND_OVERS);
    }
  }

  private CompletableFuture<Void> takeTurns() {
    return client
        .locks()
        .acquireAsync(LOCK, OPTIONS)
        .thenCompose(
            handle -> {
              boolean goesOn = granted();
              CompletableFuture<Void> released = handle.closeAsync();
              return goesOn ? released.thenCompose(_ -> takeTurns()) : released;
            });
  }

  /** Returns whether the measurement goes on. */
  private synchronized boolean granted() {
    if (times.getTotalCount() == HAND_OVERS) {
      return false;
    }
    long now = System.nanoTime();
    times.recordValue(now - releasedNanos);
    releasedNanos = now;
    callsAtEnd = calls.getAsLong();
    return true;
  }
}
