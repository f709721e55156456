package dev.palisade.kv.edge.admission;

/**
 * Decides how much work the replica may have at a time, from how long it takes. A fixed number
 * would be too small for a slow disk, which needs large batches, or too large for a slow machine,
 * where operations would wait until nobody wants them.
 *
 * <p>An operation should take at most {@link #SLACK_NANOS} longer than three writes to the leader's
 * disk: it may wait for the write before its own, and for a follower whose disk is slower. The
 * extra time to reach a majority is allowed twice, because a read waits for two rounds of
 * heartbeats, and commits arrive in bursts. An operation that takes longer is waiting for the
 * replica or the applier, and admitting more would only make it wait longer.
 */
final class PipelineLimit {
  static final long LEAST = 128;

  /** Before anything is known, and after a time with less work: a burst must not wait for long. */
  static final long FIRST = 256;

  static final long MOST = 1 << 20;

  /** The time for everything but the disk. */
  static final long SLACK_NANOS = 25_000_000;

  /**
   * What was measured since the last decision; 0 for what did not happen.
   *
   * @param writeNanos the mean time of mutations in the pipeline, or how long nothing has left it
   * @param readNanos the mean time of reads of single keys in the pipeline
   * @param durableNanos how long a write to the leader's own log takes; see {@link BaseTimes}
   * @param distanceNanos the extra time to reach a majority
   * @param wasFull whether an operation had to wait because of the limit
   */
  record Measured(
      long writeNanos, long readNanos, long durableNanos, long distanceNanos, boolean wasFull) {}

  private PipelineLimit() {}

  /**
   * The next limit. It falls at most by half, and rises only if it was reached. If it was not, it
   * returns slowly to the first limit, because what was fast then may be slow now.
   */
  static long next(long limit, Measured measured) {
    long slack = SLACK_NANOS + 2 * measured.distanceNanos();
    double writes = (double) measured.writeNanos() / (slack + 3 * measured.durableNanos());
    double reads = (double) measured.readNanos() / slack;
    double load = Math.max(writes, reads);
    if (load > 1) {
      return Math.max(LEAST, (long) (limit / Math.min(load, 2)));
    }
    if (!measured.wasFull()) {
      return Math.max(Math.min(limit, FIRST), limit - limit / 16);
    }
    if (load == 0) {
      return limit;
    }
    return Math.min(MOST, load < 0.5 ? 4 * limit : limit + limit / 4);
  }
}
