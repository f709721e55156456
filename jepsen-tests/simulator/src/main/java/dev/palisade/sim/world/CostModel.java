package dev.palisade.sim.world;

/**
 * How long the threads of a node need for their work. Without costs, a node handles all pending
 * work in one turn, so no load could overwhelm it.
 *
 * @param operationNanos the thread that serves clients, for each operation that arrives; also for
 *     those that it refuses
 * @param entryNanos the applier, for each entry; this determines the capacity of the cluster
 * @param rangeNanos the reader, for each range
 * @param syncNanos the log, for each write, however large
 * @param rows the applier and the reader, for what they read from the store and write to it
 */
public record CostModel(
    long operationNanos, long entryNanos, long rangeNanos, long syncNanos, Rows rows) {
  /** The time to read a row and to write one, and for each byte of either. */
  public record Rows(long readNanos, long writeNanos, long byteNanos) {
    /** The time to read and to write so many rows of this size. */
    public long of(long read, long written, long bytesOfEach) {
      return read * readNanos + written * writeNanos + (read + written) * bytesOfEach * byteNanos;
    }
  }

  /** Everything is free. */
  public static final CostModel NONE = new CostModel(0, 0, 0, 0);

  /** With rows that are free. */
  public CostModel(long operationNanos, long entryNanos, long rangeNanos, long syncNanos) {
    this(operationNanos, entryNanos, rangeNanos, syncNanos, new Rows(0, 0, 0));
  }
}
