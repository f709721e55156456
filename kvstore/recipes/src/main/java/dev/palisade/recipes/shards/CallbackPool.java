package dev.palisade.recipes.shards;

import dev.palisade.recipes.internal.Loop;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Runs callbacks on a few threads, and adds threads while all are blocked. So a burst of short
 * callbacks starts no thread for each, and those that hang delay the others only briefly.
 */
final class CallbackPool implements Executor {
  private static final int THREADS = 16;

  /** The pool grows if fewer than {@link #THREADS} callbacks end within this delay. */
  private static final Executor LATER =
      CompletableFuture.delayedExecutor(50, TimeUnit.MILLISECONDS, Runnable::run);

  private final ThreadPoolExecutor pool;
  private boolean isWatched;

  CallbackPool(String subject) {
    pool =
        new ThreadPoolExecutor(
            THREADS,
            Integer.MAX_VALUE,
            1,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            task -> Loop.daemon(subject + " callback", task));
    pool.allowCoreThreadTimeOut(true);
  }

  @Override
  public synchronized void execute(Runnable callback) {
    pool.execute(callback);
    if (!isWatched) {
      isWatched = true;
      checkLater();
    }
  }

  private void checkLater() {
    long completed = pool.getCompletedTaskCount();
    LATER.execute(() -> check(completed));
  }

  private synchronized void check(long completedBefore) {
    if (pool.getQueue().isEmpty()) {
      isWatched = false;
      pool.setCorePoolSize(THREADS);
      return;
    }
    if (pool.getCompletedTaskCount() - completedBefore < THREADS) {
      pool.setCorePoolSize(pool.getPoolSize() + Math.max(THREADS, pool.getPoolSize() / 2));
    }
    checkLater();
  }
}
