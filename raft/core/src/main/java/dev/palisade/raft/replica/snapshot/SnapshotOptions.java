package dev.palisade.raft.replica.snapshot;

/**
 * When a replica takes snapshots of its state, and what it keeps of its log.
 *
 * @param logBytes a snapshot is due when this many bytes of entries were applied since the last one
 * @param keepLogBytes about how many bytes of the log before a snapshot are kept for followers that
 *     are slightly behind, in whole segments
 * @param chunkBytes the size of one request when a snapshot is fetched
 * @param logEntries a snapshot is also due after about this many entries, however short they are
 */
public record SnapshotOptions(long logBytes, long keepLogBytes, int chunkBytes, long logEntries) {

  private static final long LOG_ENTRIES = 350_000;

  /** A snapshot for every 256 MiB of log; 64 MiB of log are kept; chunks of 1 MiB. */
  public static final SnapshotOptions DEFAULT = new SnapshotOptions(256L << 20, 64L << 20, 1 << 20);

  public SnapshotOptions(long logBytes, long keepLogBytes, int chunkBytes) {
    this(logBytes, keepLogBytes, chunkBytes, LOG_ENTRIES);
  }

  public SnapshotOptions {
    if (logBytes < 1 || keepLogBytes < 0 || chunkBytes < 1) {
      throw new IllegalArgumentException(
          "snapshots need a positive log size and chunk, and keep no negative size, but got "
              + logBytes
              + ", "
              + chunkBytes
              + " and "
              + keepLogBytes
              + " bytes");
    }
  }

  /**
   * How much entries count towards {@link #logBytes}: their size, or more if they are very short,
   * since each entry takes memory.
   */
  public long counted(long entries, long bytes) {
    return Math.max(bytes, entries * (logBytes / logEntries));
  }
}
