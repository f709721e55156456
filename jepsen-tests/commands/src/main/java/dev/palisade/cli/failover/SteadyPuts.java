package dev.palisade.cli.failover;

import dev.palisade.cli.bench.Workload;
import dev.palisade.cli.rig.SteadyLoad;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Sends puts at a fixed rate, whether or not earlier ones were answered (an open loop), and
 * measures the longest time without an acknowledgement around a fault. Thread-safe.
 */
final class SteadyPuts implements AutoCloseable {
  private static final int PER_SECOND = 200;

  private static final int KEYS = 64;

  private final Workload client;
  private final SteadyLoad load;

  /** Guarded by this, as all below. */
  private long lastNanos = System.nanoTime();

  private long longestNanos;

  /** The gap ends with the first acknowledgement of a put sent at this time or later. */
  private long struckNanos = Long.MAX_VALUE;

  private CountDownLatch over = new CountDownLatch(1);

  /** Begins at once, and closes the client at the end. */
  SteadyPuts(Workload client) {
    this.client = client;
    load = SteadyLoad.start(PER_SECOND, this::put);
  }

  private void put(long number) {
    long sent = System.nanoTime();
    byte[] key = ("failover/" + number % KEYS).getBytes(StandardCharsets.UTF_8);
    var unused =
        client
            .put(key, Long.toString(number).getBytes(StandardCharsets.UTF_8))
            .whenComplete(
                (result, failure) -> {
                  if (failure == null) {
                    acknowledged(sent);
                  }
                });
  }

  private synchronized void acknowledged(long sentNanos) {
    if (over.getCount() == 0) {
      return;
    }
    long now = System.nanoTime();
    longestNanos = Math.max(longestNanos, now - lastNanos);
    lastNanos = now;
    if (struckNanos != Long.MAX_VALUE && sentNanos - struckNanos >= 0) {
      over.countDown();
    }
  }

  /** The fault begins: gaps are measured from now on. */
  synchronized void begin() {
    lastNanos = System.nanoTime();
    longestNanos = 0;
    struckNanos = Long.MAX_VALUE;
    over = new CountDownLatch(1);
  }

  /**
   * The fault is complete: waits until a put that is sent later is acknowledged.
   *
   * @return the longest time without an acknowledgement since {@link #begin}, in nanoseconds; a
   *     negative number if none came
   */
  long awaitGap(Duration atMost) throws InterruptedException {
    CountDownLatch waiting;
    synchronized (this) {
      struckNanos = System.nanoTime();
      waiting = over;
    }
    boolean ended = waiting.await(atMost.toMillis(), TimeUnit.MILLISECONDS);
    synchronized (this) {
      return ended ? longestNanos : -1;
    }
  }

  @Override
  public void close() {
    try (client) {
      load.close();
    }
  }
}
