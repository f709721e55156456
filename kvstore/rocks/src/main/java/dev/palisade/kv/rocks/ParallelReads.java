package dev.palisade.kv.rocks;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Shares a batch of reads between its caller and a few helpers. Each long value costs a read of a
 * file, so one thread would leave the other processors and most of the disk idle. The caller takes
 * every part that no helper has begun. Thread-safe.
 */
final class ParallelReads {
  /** With fewer items in a part, waking a thread is not worth it. */
  static final int LEAST_ITEMS = 24;

  static final int HELPERS = 3;
  private static final long IDLE_SECONDS = 10;

  private final Executor helpers;

  /** Its threads exist only while they are needed. */
  ParallelReads() {
    ThreadPoolExecutor pool =
        new ThreadPoolExecutor(
            HELPERS,
            HELPERS,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(HELPERS),
            Thread.ofPlatform().daemon().name("value-reader").factory(),
            new ThreadPoolExecutor.DiscardOldestPolicy());
    pool.allowCoreThreadTimeOut(true);
    helpers = pool;
  }

  ParallelReads(Executor helpers) {
    this.helpers = helpers;
  }

  /** As {@link dev.palisade.kv.state.store.Store#inParts}. */
  <T, R> List<R> run(List<T> items, Function<List<T>, List<R>> read) {
    int count = Math.min(1 + HELPERS, items.size() / LEAST_ITEMS);
    if (count <= 1) {
      return read.apply(items);
    }
    Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();
    List<CompletableFuture<List<R>>> parts = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      List<T> part = items.subList(i * items.size() / count, (i + 1) * items.size() / count);
      parts.add(CompletableFuture.supplyAsync(() -> read.apply(part), waiting::add));
    }
    try {
      for (int i = 1; i < count; i++) {
        helpers.execute(() -> runAll(waiting));
      }
    } finally {
      runAll(waiting);
      awaitAll(parts);
    }
    List<R> results = new ArrayList<>(items.size());
    parts.forEach(part -> results.addAll(part.join()));
    return results;
  }

  private static void runAll(Queue<Runnable> waiting) {
    for (Runnable part = waiting.poll(); part != null; part = waiting.poll()) {
      part.run();
    }
  }

  /** Also after a failure or an interrupt: the caller may free the native memory that they read. */
  static void awaitAll(List<? extends CompletableFuture<?>> parts) {
    try {
      CompletableFuture.allOf(parts.toArray(CompletableFuture<?>[]::new)).join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof Error fatal) {
        throw fatal;
      }
      throw e.getCause() instanceof RuntimeException failure ? failure : e;
    }
  }
}
