package dev.palisade.raft.core;

/**
 * Spaces out work for which nobody waits, so that it is done in batches. After a quiet time it
 * holds nothing back. Not thread-safe.
 */
public final class Pace {
  private final long pauseNanos;
  private long nextNanos = Long.MIN_VALUE;
  private boolean isOwed;

  public Pace(long pauseNanos) {
    this.pauseNanos = pauseNanos;
  }

  /** Whether to do the work now. If not, ask again at {@link #dueNanos}. */
  public boolean allows(boolean isAwaited, long nowNanos) {
    isOwed = !isAwaited && nowNanos < nextNanos;
    if (!isOwed) {
      nextNanos = nowNanos + pauseNanos;
    }
    return !isOwed;
  }

  /** The work that was held back is no longer needed. */
  public void cancel() {
    isOwed = false;
  }

  /** When the work that was held back is due; {@link Long#MAX_VALUE} if there is none. */
  public long dueNanos() {
    return isOwed ? nextNanos : Long.MAX_VALUE;
  }
}
