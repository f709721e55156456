package dev.palisade.client.internal.transport;

import dev.palisade.client.internal.engine.ClockReading;
import dev.palisade.client.internal.engine.Platform;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** The clocks of this machine, and threads for the listeners of one client. Thread-safe. */
public final class JvmPlatform implements Platform {
  /** Two readings of the monotonic clock that are this close belong to one instant. */
  private static final long SAME_INSTANT_NANOS = 1_000_000;

  private static final int ATTEMPTS = 100;

  /** This many callbacks of holders may block at the same time; further ones wait. */
  private static final int CALLBACK_THREADS = 64;

  private static final long IDLE_SECONDS = 10;

  private final Executor callbacks = threads(CALLBACK_THREADS);

  /**
   * Neither listeners nor the common pool, which the application may block, delay a retry. A timer
   * that ends a wait runs the callbacks of its future, so if one of those blocks, the next timer
   * gets another thread.
   */
  private final Executor retries =
      new ThreadPoolExecutor(
          0,
          CALLBACK_THREADS,
          IDLE_SECONDS,
          TimeUnit.SECONDS,
          new SynchronousQueue<>(),
          JvmPlatform::daemon,
          (task, full) -> callbacks.execute(task));

  /** These threads end when they are idle, and do not keep the process alive. */
  private static Executor threads(int most) {
    ThreadPoolExecutor threads =
        new ThreadPoolExecutor(
            most,
            most,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            JvmPlatform::daemon);
    threads.allowCoreThreadTimeOut(true);
    return threads;
  }

  private static Thread daemon(Runnable task) {
    Thread thread = new Thread(task, "palisade-leases");
    thread.setDaemon(true);
    return thread;
  }

  @Override
  public void callBack(Runnable listener) {
    callbacks.execute(listener);
  }

  @Override
  public void after(long millis, Runnable task) {
    CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS, retries).execute(task);
  }

  @Override
  public long between(long from, long toExclusive) {
    return ThreadLocalRandom.current().nextLong(from, toExclusive);
  }

  @Override
  public long nanoTime() {
    return System.nanoTime();
  }

  /** Both clocks at one instant: a thread that was suspended between them reads them again. */
  @Override
  public ClockReading clocks() {
    long before = System.nanoTime();
    for (int attempt = 1; ; attempt++) {
      Instant wall = Instant.now();
      long after = System.nanoTime();
      if (after - before < SAME_INSTANT_NANOS || attempt == ATTEMPTS) {
        return new ClockReading(before, wall.getEpochSecond() * 1_000_000_000 + wall.getNano());
      }
      before = after;
    }
  }
}
