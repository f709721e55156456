package dev.palisade.raft.jobs;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether a thread that runs tasks is stuck: it gives the thread an empty task, and
 * measures how long that waits. Thread-safe.
 */
public final class LoopProbe {
  private final String name;
  private final ExecutorService loop;

  /** When the task was given that has not run yet; null if there is none. */
  private @Nullable Long waitsSince;

  public LoopProbe(String name, Worker worker) {
    this.name = name;
    loop = worker.threads();
  }

  /**
   * How long the task waits. If the last one has run, gives the thread another for the next time.
   */
  public synchronized LoopFigures figures() {
    Long since = waitsSince;
    if (since == null) {
      ask();
    }
    long waits = since == null ? 0 : System.nanoTime() - since;
    return new LoopFigures(name, !loop.isShutdown(), waits, 0);
  }

  private void ask() {
    try {
      waitsSince = System.nanoTime();
      loop.execute(this::answered);
    } catch (RejectedExecutionException ended) {
      waitsSince = null;
    }
  }

  private synchronized void answered() {
    waitsSince = null;
  }
}
