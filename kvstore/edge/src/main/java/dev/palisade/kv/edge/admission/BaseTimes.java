package dev.palisade.kv.edge.admission;

import dev.palisade.raft.DurationCounts;

/**
 * Estimates how long a command takes if it does not wait for other commands. Not thread-safe.
 *
 * <p>If the followers are the bottleneck, the time to a commit grows with the admitted load. So a
 * longer time counts only while the pipeline is short, as BBR measures the round-trip time with an
 * empty queue (Cardwell et al., 2016).
 *
 * <p>A new leader does not know how far away its followers are. Until its first commit, it assumes
 * that they are close.
 */
final class BaseTimes {
  private final Mean toDurable = new Mean();
  private final Mean toCommitted = new Mean();
  private final FastestTime disk = new FastestTime();
  private final FastestTime majority = new FastestTime();
  private long durableNanos;
  private long committedNanos;

  /**
   * Adds what the replica has counted since the last call.
   *
   * @param isShort whether the pipeline holds few operations, and its limit is low
   */
  void measure(DurationCounts durable, DurationCounts committed, boolean isShort) {
    durableNanos = disk.fastest(toDurable.since(durable));
    long nanos = toCommitted.since(committed);
    committedNanos = majority.fastest(isShort || nanos < committedNanos ? nanos : 0);
  }

  /** How long a write to the leader's own log takes; 0 if unknown. */
  long durableNanos() {
    return durableNanos;
  }

  /** The extra time to reach a majority, for the network and its disks; 0 if unknown. */
  long distanceNanos() {
    return Math.max(0, committedNanos - durableNanos);
  }

  /** The mean of the durations that were counted between two calls. */
  private static final class Mean {
    private double secondsBefore;
    private long countBefore;

    /** In nanoseconds; 0 if there were none. */
    long since(DurationCounts counts) {
      double seconds = counts.sumSeconds();
      long all = counts.count();
      long count = all - countBefore;
      long mean = count == 0 ? 0 : (long) (1e9 * (seconds - secondsBefore) / count);
      secondsBefore = seconds;
      countBefore = all;
      return mean;
    }
  }
}
