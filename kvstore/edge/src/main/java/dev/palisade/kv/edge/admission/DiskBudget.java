package dev.palisade.kv.edge.admission;

/**
 * Compares the free bytes of a disk with those that a node needs. The files of other programs do
 * not count.
 *
 * @param sizeBytes 0 if the disk could not be measured; it then limits nothing
 * @param segmentBytes of a file of the log
 * @param leaseBytes to record the ends of all leases
 */
public record DiskBudget(
    long sizeBytes, long freeBytes, long segmentBytes, long stateBytes, long leaseBytes)
    implements SpaceBudget {
  public static final DiskBudget UNKNOWN = new DiskBudget(0, 0, 0, 0, 0);

  private static final long FLUSH_BYTES = 16L << 20;
  private static final long MOST_MERGE_BYTES = 1L << 30;

  /** The store rewrites its files in parts of at most about this size. */
  private static final long MOST_PART_BYTES = 512L << 20;

  /** For the log and the memtables, which grow meanwhile. */
  private static final long MOST_MARGIN_BYTES = 128L << 20;

  private static final long MOST_HISTORY_BYTES = 1L << 30;

  /** Beside a small state, the share reaches 80 % at a room of 1 GiB. */
  private static final long SCALE_BYTES = 4L << 30;

  /**
   * What a node needs to keep running: the next file of its log, a flush and a merge. A tiny disk
   * keeps less, or it would never take a put.
   */
  private long floorBytes() {
    long wanted = segmentBytes + FLUSH_BYTES + Math.min(stateBytes / 8, MOST_MERGE_BYTES);
    return Math.min(wanted, sizeBytes / 20);
  }

  /** What it needs to be emptied too: the store writes new files before it deletes old ones. */
  public long neededBytes() {
    long toRewrite =
        2 * Math.min(stateBytes, MOST_PART_BYTES) + Math.min(stateBytes, MOST_MARGIN_BYTES);
    return floorBytes() + Math.max(2 * floorBytes(), leaseBytes + toRewrite);
  }

  @Override
  public long roomBytes() {
    return sizeBytes == 0 ? UNLIMITED : freeBytes - neededBytes();
  }

  /** What other files can take without costing a put or a revision. */
  public long spareBytes() {
    return roomBytes() - Math.min(stateBytes / 3, MOST_HISTORY_BYTES);
  }

  @Override
  public long largestPutBytes() {
    return sizeBytes == 0 ? UNLIMITED : freeBytes - floorBytes();
  }

  @Override
  public boolean isExhausted() {
    return largestPutBytes() <= 0;
  }

  @Override
  public long stepBytes() {
    return floorBytes() / 8;
  }

  @Override
  public double share() {
    if (sizeBytes == 0) {
      return 0;
    }
    long room = Math.max(0, roomBytes());
    return 1 - (double) room / Math.min(sizeBytes, room + Math.max(SCALE_BYTES, stateBytes));
  }

  /** Not if other files have taken more than the whole state could give back. */
  @Override
  public boolean needsShorterHistory() {
    return spareBytes() < 0 && roomBytes() + stateBytes > 0;
  }

  @Override
  public String describe() {
    return "the disk has %,d free bytes, and the node keeps %,d for its log and to rewrite its state"
        .formatted(freeBytes, neededBytes());
  }
}
