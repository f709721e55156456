package dev.palisade.cli;

import dev.palisade.client.AcquireOptions;
import dev.palisade.client.LockHandle;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.PalisadeException;
import dev.palisade.client.WriteOptions;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.LoggerFactory;

/**
 * The part of the {@link WarmUp} in which threads of a Java program lock, write and release. Half
 * of them have a lock of their own, and the others compete in pairs. Every second job reads with
 * its lock, and commits.
 */
final class LockWarmUp {
  private static final int THREADS = 16;
  private static final int JOBS = 6_000;
  private static final Duration LONGEST = Duration.ofSeconds(8);
  private static final String VALUE = "v".repeat(128);
  private static final AcquireOptions OPTIONS =
      AcquireOptions.ttl(Duration.ofSeconds(10)).wait(LONGEST);

  private final PalisadeClient client;
  private final AtomicInteger begun = new AtomicInteger();
  private final long endNanos = System.nanoTime() + LONGEST.toNanos();

  LockWarmUp(PalisadeClient client) {
    this.client = client;
  }

  void run() {
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      for (int i = 0; i < THREADS; i++) {
        String lock = "lock-" + (i < THREADS / 2 ? THREADS + i : i / 2);
        threads.execute(() -> work(lock));
      }
    }
    LoggerFactory.getLogger(LockWarmUp.class).info("the warm-up has begun {} jobs", begun.get());
  }

  private void work(String lock) {
    boolean commits = false;
    while (System.nanoTime() - endNanos < 0 && begun.getAndIncrement() < JOBS) {
      commits = !commits;
      try (LockHandle held =
          client.locks().acquire(lock, commits ? OPTIONS.reading(lock) : OPTIONS)) {
        if (commits) {
          held.commit(client.txn().thenPut(lock, held.read(lock).text().orElse(VALUE)));
        } else {
          client.put(lock, VALUE, WriteOptions.fencedBy(held));
        }
      } catch (PalisadeException onABusyMachine) {
        LoggerFactory.getLogger(LockWarmUp.class).info("{}", onABusyMachine.getMessage());
      }
    }
  }
}
