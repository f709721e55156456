package dev.palisade.raft.replica;

import dev.palisade.raft.EntryId;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.replica.spi.ReplicaListener;
import dev.palisade.raft.replica.spi.TracedEntry;
import dev.palisade.raft.replica.spi.Transport;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Predicate;

/**
 * Lets the followers take part in the traces of calls. The leader tells them which of its entries
 * are traced, and each follower notes when it has them on disk. Nothing of this is in the log. Only
 * the replica's turn calls it.
 */
final class TracedEntries {
  /** There are few; beyond these limits, entries are not traced. */
  private static final int MOST_OF_PROPOSAL = 4;

  private static final int MOST_WAITING = 64;

  private record Waiting(TracedEntry traced, long receivedNanos) {}

  private final NodeId self;
  private final Transport transport;
  private final ReplicaListener listener;
  private final List<Waiting> waiting = new ArrayList<>();

  TracedEntries(NodeId self, Transport transport, ReplicaListener listener) {
    this.self = self;
    this.transport = transport;
    this.listener = listener;
  }

  /** This replica leads, and these calls are its entries from {@code first} on. */
  void proposed(EntryId first, List<? extends PendingProposal<?>> calls, List<NodeId> members) {
    int told = 0;
    for (int i = 0; i < calls.size() && told < MOST_OF_PROPOSAL; i++) {
      String traceParent = calls.get(i).traceParent();
      if (!traceParent.isEmpty()) {
        told++;
        EntryId entry = new EntryId(first.index() + i, first.term());
        TracedEntry traced = new TracedEntry(entry, traceParent);
        members.stream()
            .filter(member -> !member.equals(self))
            .forEach(member -> transport.trace(member, traced));
      }
    }
  }

  /** The leader has sent this entry, or is about to. */
  void received(TracedEntry traced, long nowNanos) {
    if (waiting.size() == MOST_WAITING) {
      waiting.removeFirst(); // Perhaps it was lost on its way.
    }
    waiting.add(new Waiting(traced, nowNanos));
  }

  boolean isEmpty() {
    return waiting.isEmpty();
  }

  /**
   * Everything up to this index is durable here.
   *
   * @param isInLog the log may still have an entry of an earlier leader at the same index
   */
  void durable(long index, Predicate<EntryId> isInLog, long nowNanos) {
    for (Iterator<Waiting> each = waiting.iterator(); each.hasNext(); ) {
      Waiting next = each.next();
      if (next.traced().entry().index() <= index && isInLog.test(next.traced().entry())) {
        each.remove();
        listener.tracedEntryDurable(next.traced(), nowNanos - next.receivedNanos());
      }
    }
  }
}
