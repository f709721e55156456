package dev.palisade.raft.log;

import dev.palisade.raft.EntryId;
import dev.palisade.raft.EntryIds;
import dev.palisade.raft.HardState;
import dev.palisade.raft.Invariant;
import dev.palisade.raft.MembershipEntry;
import dev.palisade.raft.log.format.EntryBatch;
import dev.palisade.raft.log.format.EntryCodec;
import dev.palisade.raft.log.format.HardStateRecord;
import dev.palisade.raft.log.format.LogSummary;
import dev.palisade.raft.log.format.LossRecord;
import dev.palisade.raft.log.format.MembershipCodec;
import dev.palisade.raft.log.format.TruncateRecord;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The log as its readers see it: all staged entries, durable or not, and the queue of records to
 * write. Thread-safe: it uses one lock, which is never held during I/O.
 */
final class LogMemory {
  private final EntryTable table;
  private final long tailCacheBytes;
  private HardState hardState;
  private long hlcFloor;
  private EntryId lostUpTo;
  private List<Staged> waiting = new ArrayList<>();
  private long unconfirmedBytes;
  private long lastSequence;

  /**
   * One call of {@link Wal#stage}.
   *
   * @param cutAfter the log is truncated after this entry before the new ones are added; null if
   *     they replace nothing
   */
  record Staged(
      long sequence,
      @Nullable HardState hardState,
      @Nullable EntryId cutAfter,
      EntryBatch entries) {
    long bytes() {
      return entries.ids().totalStoredBytes()
          + (hardState == null ? 0 : HardStateRecord.BYTES)
          + (cutAfter == null ? 0 : TruncateRecord.BYTES);
    }
  }

  LogMemory(
      EntryTable table, EntryId lostUpTo, HardState hardState, long hlcFloor, long tailCacheBytes) {
    this.table = table;
    this.tailCacheBytes = tailCacheBytes;
    this.hardState = hardState;
    this.hlcFloor = hlcFloor;
    this.lostUpTo = lostUpTo;
  }

  synchronized HardState hardState() {
    return hardState;
  }

  synchronized EntryId base() {
    return table.base();
  }

  /** Null unless the index is that of an entry in the log, or of its base. */
  synchronized @Nullable EntryId idAt(long index) {
    return index < table.base().index() || index > table.lastIndex()
        ? null
        : new EntryId(index, table.termAt(index));
  }

  synchronized EntryIds entryIds() {
    return table.ids(table.firstIndex(), table.lastIndex() + 1);
  }

  /**
   * The newest configuration among the entries up to and including this one; null if there is none.
   */
  synchronized @Nullable MembershipEntry newestMembership(long index) {
    return table.newestMembership(index);
  }

  synchronized long hlcFloor() {
    return hlcFloor;
  }

  /** The last acknowledged entry that was lost; null if nothing is missing. */
  synchronized @Nullable EntryId lostUpTo() {
    return lostUpTo.equals(EntryId.ZERO) ? null : lostUpTo;
  }

  /** Size of the staged records that are not confirmed as durable. */
  synchronized long unconfirmedBytes() {
    return unconfirmedBytes;
  }

  /** Adds to the log and to the queue; keeps W6 of {@link Wal}. */
  synchronized void stage(long sequence, @Nullable HardState newHardState, EntryBatch entries) {
    Invariant.check(
        sequence > lastSequence, "sequences rise: %d follows %d", sequence, lastSequence);
    if (newHardState != null) {
      if (!HardStateRecord.mayFollow(newHardState, hardState)) {
        throw new Invariant.Violation(
            "hard state goes back: " + newHardState + " after " + hardState);
      }
      hardState = newHardState;
    }
    EntryId cutAfter = entries.ids().isEmpty() ? null : cutBefore(entries.ids().firstIndex());
    add(entries);
    Staged next = new Staged(sequence, newHardState, cutAfter, entries);
    lastSequence = sequence;
    unconfirmedBytes += next.bytes();
    waiting.add(next);
  }

  /**
   * Removes the entries from {@code first} on. Returns the last one that stays, or null if nothing
   * was removed.
   */
  private @Nullable EntryId cutBefore(long first) {
    long last = table.lastIndex();
    Invariant.check(first <= last + 1, "entries leave no gap: %d follows %d", first, last);
    if (first == last + 1) {
      return null;
    }
    table.truncateFrom(first);
    return table.last();
  }

  private void add(EntryBatch entries) {
    EntryIds ids = entries.ids();
    long first = ids.firstIndex();
    for (int i = 0; i < ids.count(); i++) {
      ByteBuffer record = entries.records().get(i);
      int at = record.position();
      long term = ids.termAt(first + i);
      long lowestTerm = table.termAt(table.lastIndex());
      Invariant.check(
          term >= lowestTerm, "terms never fall along the log: %d follows %d", term, lowestTerm);
      Invariant.check(
          EntryCodec.index(record, at) == first + i,
          "the record says index %d at index %d",
          EntryCodec.index(record, at),
          first + i);
      Invariant.check(
          EntryCodec.term(record, at) == term,
          "the record says term %d in term %d",
          EntryCodec.term(record, at),
          term);
      table.appendStaged(term, record.remaining(), record, EntryCodec.chainOf(record, at));
      if (EntryCodec.isMembership(record, at)) {
        table.lastIs(MembershipCodec.decode(EntryCodec.payload(record, at)));
      }
      hlcFloor = Math.max(hlcFloor, EntryCodec.hlc(record, at));
    }
    lostUpTo = LogSummary.left(lostUpTo, table.last());
  }

  /** Empties the queue; its records stay unconfirmed. */
  synchronized List<Staged> takeWaiting() {
    List<Staged> taken = waiting;
    waiting = new ArrayList<>();
    return taken;
  }

  synchronized boolean nothingWaits() {
    return waiting.isEmpty();
  }

  /** The records taken from the queue are durable, and their entries are at these positions. */
  synchronized void confirm(List<Staged> taken, List<long[]> places) {
    for (int i = 0; i < taken.size(); i++) {
      EntryBatch entries = taken.get(i).entries;
      long first = entries.ids().firstIndex();
      for (int j = 0; j < entries.records().size(); j++) {
        table.stored(first + j, entries.records().get(j), places.get(i)[j]);
      }
      unconfirmedBytes -= taken.get(i).bytes();
    }
    Invariant.check(
        unconfirmedBytes >= 0,
        "only what was staged is confirmed: %d bytes left of %d groups",
        unconfirmedBytes,
        taken.size());
    table.evictRecords(tailCacheBytes, Long.MAX_VALUE);
  }

  /** See {@link Wal#applied}. */
  synchronized void applied(long throughIndex) {
    table.evictRecords(Wal.KEPT_APPLIED_BYTES, throughIndex);
  }

  /** The chain value of the last entry; 0 if unknown. */
  synchronized long chainOfLast() {
    return table.chainAt(table.lastIndex());
  }

  /**
   * The first of these entries that contradicts this log: it or the entry before it has other
   * content here. Null if none does.
   */
  synchronized @Nullable EntryId contradicting(EntryBatch entries) {
    EntryIds ids = entries.ids();
    long before = 0;
    for (int i = 0; i < ids.count(); i++) {
      EntryId id = ids.idAt(ids.firstIndex() + i);
      ByteBuffer record = entries.records().get(i);
      long said = EntryCodec.chainBefore(record, record.position());
      long own = EntryCodec.chainOf(record, record.position());
      if (i == 0 && id.index() > table.base().index() && id.index() <= table.lastIndex() + 1) {
        before = table.chainAt(id.index() - 1);
      }
      boolean isOther = table.holds(id) && differ(own, table.chainAt(id.index()));
      if (isOther || differ(said, before)) {
        return id;
      }
      before = own;
    }
    return null;
  }

  private static boolean differ(long chain, long other) {
    return chain != 0 && other != 0 && chain != other;
  }

  /** How to read exactly these entries; null if the log does not have them. */
  synchronized LogReader.@Nullable Plan plan(EntryIds wanted) {
    if (wanted.firstIndex() < table.firstIndex() || wanted.lastIndex() > table.lastIndex()) {
      return null;
    }
    for (long index = wanted.firstIndex(); index < wanted.toExclusive(); index++) {
      if (wanted.termAt(index) != table.termAt(index)) {
        return null;
      }
    }
    return LogReader.plan(table, wanted.firstIndex(), wanted.toExclusive());
  }

  /**
   * How to read [from, toExclusive), up to the end of the log; null if the log does not have the
   * first one.
   */
  synchronized LogReader.@Nullable Plan plan(long from, long toExclusive, int maxBytes) {
    if (from < table.firstIndex() || from > table.lastIndex() || from >= toExclusive) {
      return null;
    }
    long bytes = table.storedBytesAt(from);
    long end = from + 1;
    while (end < toExclusive && end <= table.lastIndex()) {
      bytes += table.storedBytesAt(end);
      if (bytes > maxBytes) {
        break;
      }
      end++;
    }
    return LogReader.plan(table, from, end);
  }

  /** The lowest index of all entries in the queue; {@link Long#MAX_VALUE} if there is none. */
  synchronized long lowestWaitingIndex() {
    long lowest = Long.MAX_VALUE;
    for (Staged each : waiting) {
      EntryIds ids = each.entries.ids();
      lowest = ids.isEmpty() ? lowest : Math.min(lowest, ids.firstIndex());
    }
    return lowest;
  }

  /** Drops the entries up to and including this one; does nothing if they are already gone. */
  synchronized void dropThrough(long index) {
    if (index > table.base().index()) {
      table.dropThrough(index);
    }
  }

  /**
   * Drops everything; the log starts after this entry. The queue must be empty.
   *
   * @return the hard state if it changed, since its term is never below that of the log
   */
  synchronized @Nullable HardState reset(EntryId base) {
    checkNothingWaits();
    table.reset(base);
    lostUpTo = LogSummary.left(lostUpTo, base);
    return raisedTo(base.term());
  }

  /**
   * Continues the log after this entry and drops everything that followed it.
   *
   * @return the record to write
   */
  synchronized LossRecord giveUp(EntryId after) {
    checkNothingWaits();
    EntryId last = lostUpTo.equals(EntryId.ZERO) ? table.last() : lostUpTo;
    if (table.holds(after)) {
      table.truncateFrom(after.index() + 1);
    } else {
      table.reset(after);
    }
    lostUpTo = LogSummary.left(last, table.last());
    return new LossRecord(after, last);
  }

  /** Raises the term to this one if it is lower. Returns the hard state if it changed. */
  synchronized @Nullable HardState raisedTo(long term) {
    if (hardState.term() >= term) {
      return null;
    }
    hardState = new HardState(term, null);
    return hardState;
  }

  private void checkNothingWaits() {
    Invariant.check(
        waiting.stream().allMatch(each -> each.entries().ids().isEmpty()),
        "no entries wait to be written to a log that is emptied");
  }

  /** Whether this very entry is in the log, or its base. */
  synchronized boolean holds(EntryId id) {
    return table.holds(id);
  }

  /** The index from which the entries up to {@code toIndex} take at most this many bytes. */
  synchronized long firstOfNewest(long toIndex, long maxBytes, long maxEntries) {
    long from = Math.min(toIndex, table.lastIndex()) + 1;
    long bytes = 0;
    while (from > table.firstIndex()) {
      bytes += Math.max(table.storedBytesAt(from - 1), maxBytes / maxEntries);
      if (bytes > maxBytes) {
        break;
      }
      from--;
    }
    return from;
  }
}
