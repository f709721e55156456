package dev.palisade.raft.replica;

import dev.palisade.raft.EntryId;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.clock.HybridClock;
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

  ReceivedEntries(Wal wal, HybridClock clock, ReplicaListener listener) {
    this.wal = wal;
    this.clock = clock;
    this.listener = listener;
  }

  /**
   * Whether the core may get the message. It may not if the sender has other content for the same
   * entry ids than this replica: then one of the two logs is wrong.
   */
  boolean mayTake(NodeId from, Message message, EntryBatch sent) {
    if (sent.records().isEmpty()) {
      return true;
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
