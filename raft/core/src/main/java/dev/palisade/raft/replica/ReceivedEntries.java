package dev.palisade.raft.replica;

import dev.palisade.raft.EntryId;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.clock.HybridClock;
import dev.palisade.raft.core.CoreConfig;
import dev.palisade.raft.core.Message;
import dev.palisade.raft.log.Wal;
import dev.palisade.raft.log.format.EntryBatch;
import dev.palisade.raft.log.format.EntryCodec;
import dev.palisade.raft.replica.spi.ReplicaListener;
import org.jspecify.annotations.Nullable;

/** Checks the entries of a leader before the core gets them. */
final class ReceivedEntries {
  private final Wal wal;
  private final HybridClock clock;
  private final ReplicaListener listener;

  /** More than one leader sends ahead, so only the entries of several terms reach it. */
  private final long mostStagedBytes;

  ReceivedEntries(Wal wal, HybridClock clock, ReplicaListener listener, CoreConfig.Limits limits) {
    mostStagedBytes = limits.inflightBytes() + limits.appendBytes();
    this.wal = wal;
    this.clock = clock;
    this.listener = listener;
  }

  /** Whether too much waits in memory for the disk. The leader repeats what is dropped. */
  boolean lacksRoomFor(EntryBatch sent) {
    return !sent.records().isEmpty() && wal.stagedBytes() >= mostStagedBytes;
  }

  /**
   * The entry that keeps the message from the core: the sender has other content for the same entry
   * ids than this replica, so one of the two logs is wrong. Null if the core may get it.
   */
  @Nullable EntryId contradictionIn(NodeId from, Message message, EntryBatch sent) {
    if (sent.records().isEmpty()) {
      return null;
    }
    EntryId wrong =
        message instanceof Message.Append append ? wal.contradicting(append.base(), sent) : null;
    if (wrong != null) {
      listener.contradicted(from, wrong);
    } else {
      mergeClock(from, sent);
    }
    return wrong;
  }

  /** Merges the newest timestamp; one too far ahead is reported and never blocks replication. */
  private void mergeClock(NodeId from, EntryBatch sent) {
    long newest = EntryCodec.lastHlc(sent);
    if (clock.observe(newest) instanceof HybridClock.Observed.Refused(var aheadMillis)) {
      listener.clockRefused(from, aheadMillis);
    }
  }
}
