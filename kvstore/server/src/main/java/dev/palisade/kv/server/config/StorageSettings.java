package dev.palisade.kv.server.config;

import dev.palisade.kv.edge.EdgeSettings;
import dev.palisade.kv.server.memory.Budget;
import dev.palisade.kv.server.memory.MemoryPlan;
import dev.palisade.raft.log.WalOptions.WhenEmpty;
import dev.palisade.raft.replica.snapshot.SnapshotOptions;
import java.nio.file.Path;

/**
 * How a node keeps its log and its state.
 *
 * @param maxStateBytes the size that the state may have on disk; 0 for no limit but the disk
 * @param isQuota whether that limit counts as etcd's quota does
 * @param mayCutHistory whether a lack of room shortens the history
 */
public record StorageSettings(
    Path data,
    int segmentBytes,
    WhenEmpty whenLogIsEmpty,
    SnapshotOptions snapshots,
    long maxStateBytes,
    boolean isQuota,
    boolean mayCutHistory) {

  static StorageSettings read(GivenSettings given, MemoryPlan memory) {
    int segmentBytes = (int) given.number(ConfigKey.SEGMENT_BYTES);
    if (segmentBytes % 4096 != 0) {
      throw given.wrong(ConfigKey.SEGMENT_BYTES, "is not a multiple of 4096");
    }
    return new StorageSettings(
        given.path(ConfigKey.DATA),
        segmentBytes,
        given.isTrue(ConfigKey.EXPECT_LOG) ? WhenEmpty.REFUSE : WhenEmpty.BEGIN,
        new SnapshotOptions(
            given.number(ConfigKey.SNAPSHOT_LOG_BYTES),
            given.number(ConfigKey.SNAPSHOT_KEEP_LOG_BYTES),
            SnapshotOptions.DEFAULT.chunkBytes(),
            memory.get(Budget.LOG_ENTRIES)),
        given.number(ConfigKey.MAX_STATE_BYTES),
        given.isTrue(ConfigKey.ETCD_QUOTA),
        cutsHistory(given) && !given.isTrue(ConfigKey.ETCD_STRICT));
  }

  /** An operator who names a time relies on that much history. */
  private static boolean cutsHistory(GivenSettings given) {
    if (!given.text(ConfigKey.CUT_HISTORY).isEmpty()) {
      return given.isTrue(ConfigKey.CUT_HISTORY);
    }
    return given.text(ConfigKey.KEEP_SECONDS).isEmpty()
        || given.number(ConfigKey.KEEP_SECONDS) == EdgeSettings.KEEP_ALL;
  }
}
