package dev.palisade.kv.rocks;

import dev.palisade.kv.state.store.StoreException;
import dev.palisade.raft.Invariant;

/**
 * Counts the readers of a store, so that it is not closed while they use it: closing frees its
 * native memory. Thread-safe.
 */
final class OpenSnapshots {
  private int open;
  private volatile boolean isEnding;

  /** Adds a reader. */
  synchronized void begin() {
    requireOpen();
    open++;
  }

  /** Removes a reader. */
  synchronized void ended() {
    open--;
    Invariant.check(open >= 0, () -> "a reader ends once, but " + open + " are left");
    notifyAll();
  }

  /**
   * Checks that the store may be read.
   *
   * @throws StoreException once it is being closed
   */
  void requireOpen() {
    if (isEnding) {
      throw new StoreException("the store is being closed; read again", null);
    }
  }

  /** Refuses reads of snapshots from now on, and waits until all are closed. */
  synchronized void end() {
    isEnding = true;
    boolean wasInterrupted = false;
    while (open > 0) {
      try {
        wait();
      } catch (InterruptedException e) {
        wasInterrupted = true;
      }
    }
    if (wasInterrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
