package dev.palisade.sim.world;

import dev.palisade.raft.core.CoreConfig;
import dev.palisade.raft.detect.DetectorSettings;
import dev.palisade.raft.replica.snapshot.SnapshotOptions;
import java.util.List;

/**
 * The machines of a simulated cluster, and its sizes. A run writes too little to reach the sizes
 * that ship, so most are scaled down. {@link ServerSettings} has the rest.
 *
 * @param nodes the number of voters at the start: 3 to 7, or 1 in a cluster that grows
 * @param spares the number of further nodes that can be added
 * @param segmentBytes the size of a log segment; small, so that new segments are frequent
 * @param tailCacheBytes how much of the log stays in memory; small, so that it is often read from
 *     disk
 * @param storeFlushChance the probability that a batch of the state is flushed
 * @param applyStallChance the probability that the applier is delayed
 * @param largeValueChance the probability that a client's put is large
 * @param snapshots when snapshots are taken; often
 * @param compareEveryNanos the time between two comparisons of the replicas' states
 * @param oldProgramChance the probability that a node's program supports only the baseline
 * @param snapshotTurnNanos the mean delay before a node handles snapshots; long, so that much
 *     happens while one is fetched
 * @param limits the limits of messages and queues of a replica
 * @param maxDriftPpm how much too fast or too slow a clock may run, in millionths
 * @param maxOffsetMillis the largest error of a wall clock at the start
 * @param clocksAreSet whether healing corrects wall clocks
 * @param detectors of each node, if they run
 * @param busyness factor for the time that processes and disks take; 1 on idle machines
 */
public record Settings(
    int nodes,
    int spares,
    int segmentBytes,
    long tailCacheBytes,
    double storeFlushChance,
    double applyStallChance,
    double largeValueChance,
    SnapshotOptions snapshots,
    long compareEveryNanos,
    double oldProgramChance,
    long snapshotTurnNanos,
    CoreConfig.Limits limits,
    long maxDriftPpm,
    long maxOffsetMillis,
    boolean clocksAreSet,
    DetectorSettings detectors,
    int busyness) {
  /** The settings of a seed. Clocks are wrong only within the given limits. */
  public static Settings of(Rng rng, long maxDriftPpm, long maxOffsetMillis) {
    // Large values create a backlog of several batches if few of them were flushed.
    boolean large = rng.chance(0.05);
    int nodes = rng.pick(List.of(3, 3, 3, 3, 3, 4, 5, 5, 6, 7));
    return new Settings(
        nodes,
        rng.below(4),
        8192 << rng.below(3),
        large ? 64 << 20 : rng.chance(0.5) ? 2_000 : 1 << 20,
        large ? 0.002 : rng.chance(0.2) ? 0.3 : 0.02,
        large ? 0.2 : rng.chance(0.3) ? 0.05 : 0,
        large ? 0.3 : 0,
        snapshots(rng, large),
        rng.pick(List.of(300_000_000L, 1_000_000_000L, 3_000_000_000L)),
        rng.pick(List.of(0.0, 0.0, 0.3, 1.0)),
        rng.chance(0.2) ? 60_000_000 : 300_000,
        limits(rng),
        maxDriftPpm,
        maxOffsetMillis,
        rng.chance(0.5),
        DetectorSettings.DEFAULT,
        1);
  }

  /** Three nodes on good machines, which take snapshots often. */
  public static Settings ordinary(Rng rng) {
    return new Settings(
        3,
        0,
        64 << 10,
        1 << 20,
        0.02,
        0,
        0,
        new SnapshotOptions(rng.pick(List.of(30_000L, 200_000L)), 0, 1 << 20),
        3_000_000_000L,
        0,
        300_000,
        CoreConfig.Limits.DEFAULT,
        0,
        0,
        true,
        DetectorSettings.DEFAULT,
        1);
  }

  /** Three nodes without faults, for measurements. */
  public static Settings steady() {
    return new Settings(
        3,
        0,
        1 << 20,
        64 << 20,
        0.001,
        0,
        0,
        SnapshotOptions.DEFAULT,
        Long.MAX_VALUE,
        0,
        300_000,
        CoreConfig.Limits.DEFAULT,
        0,
        0,
        true,
        DetectorSettings.DEFAULT,
        1);
  }

  /** The same settings for a cluster that starts with one voter and grows. */
  public Settings grownFromOne() {
    return new Settings(
        1,
        4,
        segmentBytes,
        tailCacheBytes,
        storeFlushChance,
        applyStallChance,
        largeValueChance,
        snapshots,
        compareEveryNanos,
        oldProgramChance,
        snapshotTurnNanos,
        limits,
        maxDriftPpm,
        maxOffsetMillis,
        clocksAreSet,
        detectors,
        busyness);
  }

  /**
   * The same settings for a log that grows faster. A leader gives a fetch up after 16 newer
   * snapshots. With slow turns, the smallest chunks and the most frequent snapshots, no follower
   * could finish one.
   */
  public Settings forMoreWrites() {
    if (snapshotTurnNanos <= 1_000_000 || snapshots.logBytes() > 1_000) {
      return this;
    }
    int chunkBytes = Math.max(2_000, snapshots.chunkBytes());
    return new Settings(
        nodes,
        spares,
        segmentBytes,
        tailCacheBytes,
        storeFlushChance,
        applyStallChance,
        largeValueChance,
        new SnapshotOptions(snapshots.logBytes(), snapshots.keepLogBytes(), chunkBytes),
        compareEveryNanos,
        oldProgramChance,
        snapshotTurnNanos,
        limits,
        maxDriftPpm,
        maxOffsetMillis,
        clocksAreSet,
        detectors,
        busyness);
  }

  /** The same settings with these failure detectors on each node. */
  public Settings withDetectors(DetectorSettings used) {
    return forDetection(nodes, spares, used, busyness);
  }

  /** A cluster that only differs in its size and its load, to compare detectors. */
  public Settings forDetection(int voters, int others, DetectorSettings used, int factor) {
    return new Settings(
        voters,
        others,
        segmentBytes,
        tailCacheBytes,
        storeFlushChance,
        applyStallChance,
        largeValueChance,
        snapshots,
        compareEveryNanos,
        oldProgramChance,
        snapshotTurnNanos,
        limits,
        maxDriftPpm,
        maxOffsetMillis,
        clocksAreSet,
        used,
        factor);
  }

  /** The same settings for a state that is large, and a run that is long. */
  public Settings forLongRuns() {
    return new Settings(
        nodes,
        spares,
        1 << 20,
        64 << 20,
        0.002,
        0,
        0,
        SnapshotOptions.DEFAULT,
        60_000_000_000L,
        oldProgramChance,
        300_000,
        CoreConfig.Limits.DEFAULT,
        maxDriftPpm,
        maxOffsetMillis,
        clocksAreSet,
        detectors,
        busyness);
  }

  /** Some clusters take no snapshots, to find faults that need a long log. */
  private static SnapshotOptions snapshots(Rng rng, boolean large) {
    if (large || rng.chance(0.3)) {
      return SnapshotOptions.DEFAULT;
    }
    long logBytes = rng.pick(List.of(1_000L, 5_000L, 20_000L));
    return new SnapshotOptions(
        logBytes, rng.chance(0.5) ? 0 : logBytes / 2, rng.pick(List.of(500, 2_000, 1 << 20)));
  }

  /**
   * Often so small that a few entries need several messages, and a few commands are an overload.
   */
  private static CoreConfig.Limits limits(Rng rng) {
    if (rng.chance(0.5)) {
      return CoreConfig.Limits.DEFAULT;
    }
    int entries = rng.chance(0.6) ? 1 : 2 + rng.below(3);
    return new CoreConfig.Limits(1 << 20, entries, 8 << 20, 2 * entries, 4 << 10);
  }
}
