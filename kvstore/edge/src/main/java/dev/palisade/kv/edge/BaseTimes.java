package dev.palisade.kv.edge;

import dev.palisade.raft.DurationCounts;

/**
 * Estimates how long a command takes if it does not wait for other commands. Not thread-safe.
 *
 * <p>The time to a commit grows with what the leader admits if the followers are the bottleneck. So
 * a longer time counts only while the leader admits little, like the round-trip time of BBR
 * (Cardwell et al., 2016).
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
   * @param admitsLittle whether the limit of the pipeline was low in that time
   */
  void measure(DurationCounts durable, DurationCounts committed, boolean admitsLittle) {
    durableNanos = disk.fastest(toDurable.since(durable));
    long nanos = toCommitted.since(committed);
    committedNanos = majority.fastest(admitsLittle || nanos < committedNanos ? nanos : 0);
  }

  /** How long a write to the leader's own log takes; 0 if unknown. */
  long durableNanos() {
    return durableNanos;
  }

  /** How much longer a majority needs, because of the network and of its disks; 0 if unknown. */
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
