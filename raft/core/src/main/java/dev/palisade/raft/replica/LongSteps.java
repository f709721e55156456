package dev.palisade.raft.replica;

import java.util.concurrent.atomic.AtomicLong;

/**
 * The time that an applier has spent on entries which take long because of their size. Clients wait
 * then, but neither they nor the node are at fault. The applying thread writes; any thread may
 * read.
 */
public final class LongSteps {
  private final AtomicLong totalNanos = new AtomicLong();
  private volatile boolean isRunning;
  private long countedNanos;

  LongSteps() {}

  /** It rises every few milliseconds of such an entry, and stands still if the applier hangs. */
  public long totalNanos() {
    return totalNanos.get();
  }

  public boolean isRunning() {
    return isRunning;
  }

  void progressed(long nowNanos) {
    totalNanos.addAndGet(isRunning ? nowNanos - countedNanos : 0);
    countedNanos = nowNanos;
    isRunning = true;
  }

  void ended(long nowNanos) {
    progressed(nowNanos);
    isRunning = false;
  }
}
