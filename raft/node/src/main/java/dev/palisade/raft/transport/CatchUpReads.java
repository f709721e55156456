package dev.palisade.raft.transport;

import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Reads the log from disk for followers that are far behind, one read at a time and with pauses, so
 * that the log writer of this node keeps most of the disk. Thread-safe.
 */
final class CatchUpReads implements AutoCloseable {
  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("catch-up").factory());

  /** Only that thread uses it. */
  private final CatchUpPace pace = new CatchUpPace();

  /** Runs this read when its time has come; drops it if this is closed first. */
  void run(Runnable read) {
    schedule(read, 0);
  }

  private void schedule(Runnable read, long pauseNanos) {
    try {
      thread.schedule(() -> runOrWait(read), pauseNanos, TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException closed) {
      // The links are closed too.
    }
  }

  private void runOrWait(Runnable read) {
    long begunNanos = System.nanoTime();
    long pauseNanos = pace.pauseNanos(begunNanos);
    if (pauseNanos > 0) {
      schedule(read, pauseNanos);
      return;
    }
    read.run();
    pace.read(begunNanos, System.nanoTime());
  }

  /** Waits for the current read: interrupting it would close the log's file under it. */
  @Override
  public void close() {
    thread.close();
  }
}
