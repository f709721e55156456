package dev.palisade.kv.state.fence;

import dev.palisade.kv.state.command.Limits;

/** How much room one page of a list of fences has left. Not thread-safe. */
final class FencePage {
  private int left;
  private long leftBytes = Limits.ANSWER_BYTES;
  private boolean isFull;

  /**
   * Creates a page with at most this many fences and prefixes, and {@link Limits#ANSWER_BYTES}
   * bytes.
   */
  FencePage(int limit) {
    left = limit;
  }

  /** Reserves room for one more; once there is not enough, it always returns false. */
  boolean take(long bytes) {
    if (left == 0 || bytes > leftBytes) {
      isFull = true;
    }
    if (isFull) {
      return false;
    }
    left--;
    leftBytes -= bytes;
    return true;
  }

  /** Whether anything was omitted. */
  boolean isFull() {
    return isFull;
  }
}
