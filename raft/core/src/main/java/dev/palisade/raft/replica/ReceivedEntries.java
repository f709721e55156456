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

  /**
   * Whether the core may get the message. It may not if the sender has other content for the same
   * entry ids than this replica: then one of the two logs is wrong. Nor may it while too much waits
   * in memory for the disk; the leader sends the entries again, as after a loss.
   */
  boolean mayTake(NodeId from, Message message, EntryBatch sent) {
    if (sent.records().isEmpty()) {
      return true;
    }
    if (wal.stagedBytes() >= mostStagedBytes) {
      return false;
    }
    EntryId wrong =
        message instanceof Message.Append append ? wal.contradicting(append.base(), sent) : null;
    if (wrong != null) {
      listener.contradicted(from, wrong);
      return false;
    }
    mergeClock(from, sent);
    return true;
  }

  /** Merges the newest timestamp; one too far ahead is reported and never blocks replication. */
  private void mergeClock(NodeId from, EntryBatch sent) {
    long newest = EntryCodec.lastHlc(sent);
    if (clock.observe(newest) instanceof HybridClock.Observed.Refused(var aheadMillis)) {
      listener.clockRefused(from, aheadMillis);
    }
  }
}
