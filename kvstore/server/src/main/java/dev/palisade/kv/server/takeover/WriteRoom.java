package dev.palisade.kv.server.takeover;

import dev.palisade.kv.edge.admission.DiskBudget;
import dev.palisade.kv.edge.admission.StateBudget;
import dev.palisade.kv.migration.folder.TakeoverException;
import dev.palisade.kv.server.config.StorageSettings;
import dev.palisade.kv.server.disk.DiskRoom;
import dev.palisade.kv.state.store.StateSize;
import dev.palisade.raft.log.WalOptions;
import java.util.function.Supplier;

/** Whether a node would accept puts, by the budgets that it applies when it runs. */
record WriteRoom(StorageSettings settings, Supplier<DiskRoom> disk) {
  /** A founder writes the first file of its log in full, whatever its settings. */
  private static final long FIRST_LOG_BYTES = WalOptions.DEFAULT_SEGMENT_BYTES;

  WriteRoom(StorageSettings settings) {
    this(settings, () -> DiskRoom.of(settings.data()));
  }

  /**
   * For a state that is on the disk.
   *
   * @param freedBytes of files that go before the node starts
   * @throws TakeoverException if it would not
   */
  void require(StateSize state, long leaseBytes, long freedBytes) {
    long lacking = lackingBytes(state.bytes(), leaseBytes, freedBytes, 0);
    if (lacking > 0) {
      throw new TakeoverException(
          "the disk lacks %,d MiB, so the node would refuse writes: beside its state of %,d MiB, it keeps room for its log and to rewrite that state; free that much, or enlarge the disk"
              .formatted(mebibytes(lacking), mebibytes(state.bytes())));
    }
    StateBudget limit =
        new StateBudget(
            settings.isQuota() ? state.versionBytes() : state.bytes(),
            settings.maxStateBytes(),
            settings.isQuota());
    if (limit.roomBytes() <= 0) {
      throw new TakeoverException(
          "the node would refuse writes: %s; raise %s"
              .formatted(
                  limit.describe(), settings.isQuota() ? "quota-backend-bytes" : "that limit"));
    }
  }

  /** For a database of etcd that is not converted yet, if its state gets as large. */
  long lackingBytesToConvert(long databaseBytes) {
    return lackingBytes(databaseBytes, 0, databaseBytes, 2 * databaseBytes);
  }

  static long mebibytes(long bytes) {
    return Math.ceilDiv(bytes, 1 << 20);
  }

  private long lackingBytes(
      long stateBytes, long leaseBytes, long freedBytes, long unwrittenBytes) {
    DiskRoom now = disk.get();
    if (now.sizeBytes() == 0) {
      return 0;
    }
    long freeAtFounding = now.availableBytes() - unwrittenBytes - FIRST_LOG_BYTES;
    DiskBudget running =
        new DiskBudget(
            now.sizeBytes(),
            freeAtFounding + freedBytes,
            settings.segmentBytes(),
            stateBytes,
            leaseBytes);
    // Two steps are for small files, and for the first puts.
    return 2 * running.stepBytes() - Math.min(freeAtFounding, running.roomBytes());
  }
}
