package dev.palisade.client.internal.transport;

import com.google.common.util.concurrent.Uninterruptibles;
import dev.palisade.client.internal.engine.ClockReading;
import dev.palisade.client.internal.engine.Platform;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** The clocks of this machine, and threads for listeners and timers. Thread-safe. */
public final class JvmPlatform implements Platform, AutoCloseable {
  /** Two readings of the monotonic clock that are this close belong to one instant. */
  private static final long SAME_INSTANT_NANOS = 1_000_000;

  private static final int ATTEMPTS = 100;

  /** This many listeners may block at the same time without delaying another one. */
  private static final int CALLBACK_THREADS = 1_024;

  private static final int OVERFLOW_THREADS = 16;
  private static final long IDLE_SECONDS = 10;
  private static final long CLOSE_NANOS = 250_000_000;

  private final String threadName;
  private final Set<Thread> alive = ConcurrentHashMap.newKeySet();

  private final ThreadPoolExecutor overflow =
      new ThreadPoolExecutor(
          OVERFLOW_THREADS,
          OVERFLOW_THREADS,
          IDLE_SECONDS,
          TimeUnit.SECONDS,
          new LinkedBlockingQueue<>(),
          this::daemon);

  /** A task gets a new thread unless one is idle. The application may block the common pool. */
  private final ThreadPoolExecutor callbacks =
      new ThreadPoolExecutor(
          0,
          CALLBACK_THREADS,
          IDLE_SECONDS,
          TimeUnit.SECONDS,
          new SynchronousQueue<>(),
          this::daemon,
          (task, full) -> overflow.execute(task));

  /** Only passes tasks on: one that ends a wait runs the callbacks of its future. */
  private final ScheduledThreadPoolExecutor timers =
      new ScheduledThreadPoolExecutor(1, this::daemon);

  /** Starts threads when it needs them. They end when idle, and do not keep the process alive. */
  public JvmPlatform(String threadName) {
    this.threadName = threadName;
    timers.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
    timers.allowCoreThreadTimeOut(true);
    overflow.allowCoreThreadTimeOut(true);
  }

  private Thread daemon(Runnable worker) {
    Thread thread =
        new Thread(
            () -> {
              alive.add(Thread.currentThread());
              try {
                worker.run();
              } finally {
                alive.remove(Thread.currentThread());
              }
            },
            threadName);
    thread.setDaemon(true);
    return thread;
  }

  @Override
  public void callBack(Runnable listener) {
    callbacks.execute(listener);
  }

  @Override
  public void after(long millis, Runnable task) {
    var unused = timers.schedule(() -> callbacks.execute(task), millis, TimeUnit.MILLISECONDS);
  }

  /**
   * Runs the timers now, so that their tasks find the client closed, and waits briefly for the end
   * of the threads. A later task still runs, on a thread that ends with it.
   */
  @Override
  public void close() {
    for (Runnable timer : List.copyOf(timers.getQueue())) {
      if (timers.remove(timer)) {
        timer.run();
      }
    }
    for (ThreadPoolExecutor pool : List.of(timers, callbacks, overflow)) {
      pool.setKeepAliveTime(1, TimeUnit.MILLISECONDS);
    }
    long untilNanos = System.nanoTime() + CLOSE_NANOS;
    for (Thread thread : alive) {
      if (thread != Thread.currentThread()) {
        Uninterruptibles.joinUninterruptibly(
            thread, untilNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
      }
    }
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
