package dev.palisade.harness.fault;

import dev.palisade.harness.client.NodeClient;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Keeps writing to and reading from a leader that has lost its majority. Thread-safe. */
final class OldLeaderCalls implements AutoCloseable {
  /** Several, because a call may wait until its deadline. */
  private static final int READERS_AND_WRITERS = 8;

  private static final long REST_MILLIS = 100;

  private final NodeClient leader;
  private final String successorsKey;
  private final ExecutorService callers = Executors.newVirtualThreadPerTaskExecutor();
  private volatile boolean hasSuccessorWritten;
  private volatile boolean hasReadStale;
  private volatile boolean closed;
  private Count count = new Count(0, 0);

  /** The calls that have ended, and how many of them the old leader acknowledged. */
  record Count(long calls, long acknowledged) {}

  private OldLeaderCalls(NodeClient leader, String successorsKey) {
    this.leader = leader;
    this.successorsKey = successorsKey;
  }

  /**
   * Starts calling.
   *
   * @param successorsKey does not exist yet
   */
  static OldLeaderCalls start(NodeClient leader, String successorsKey) {
    OldLeaderCalls calls = new OldLeaderCalls(leader, successorsKey);
    for (int i = 0; i < READERS_AND_WRITERS; i++) {
      boolean reads = i % 2 == 0;
      calls.callers.execute(() -> calls.repeat(reads));
    }
    return calls;
  }

  /** From now on, each read must find the key. A paused leader wakes up with one such read. */
  void successorHasWritten() {
    hasSuccessorWritten = true;
    callers.execute(() -> repeat(true));
  }

  /** Reads the successor's key once. */
  void read() throws Exception {
    boolean mustExist = hasSuccessorWritten;
    if (!leader.exists(successorsKey) && mustExist) {
      hasReadStale = true;
    }
  }

  synchronized Count count() {
    return count;
  }

  boolean hasReadStale() {
    return hasReadStale;
  }

  private void repeat(boolean reads) {
    try {
      while (!closed) {
        ended(isAcknowledged(reads));
        Thread.sleep(REST_MILLIS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private boolean isAcknowledged(boolean reads) {
    try {
      if (reads) {
        read();
      } else {
        leader.put(successorsKey + "-rival");
      }
      return true;
    } catch (Exception unacknowledged) {
      return false;
    }
  }

  private synchronized void ended(boolean isAcknowledged) {
    count = new Count(count.calls() + 1, count.acknowledged() + (isAcknowledged ? 1 : 0));
  }

  /** Waits for the calls in flight, whose answers still count. */
  @Override
  public void close() {
    closed = true;
    callers.close();
  }
}
