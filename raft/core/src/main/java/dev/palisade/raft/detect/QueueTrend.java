package dev.palisade.raft.detect;

/** Notices that a queue grows from window to window. Not thread-safe. */
final class QueueTrend {
  /** A shorter queue says nothing. */
  private static final long LEAST_ENTRIES = 8;

  private long before;
  private int rising;

  /** The length at the end of the next window; it grows if it is a tenth longer than before. */
  Report.Queue next(long entries) {
    rising = entries >= LEAST_ENTRIES && entries > before + before / 10 ? rising + 1 : 0;
    before = entries;
    return new Report.Queue(entries, rising);
  }
}
