package dev.palisade.raft.log;

import dev.palisade.raft.EntryId;
import dev.palisade.raft.HardState;
import dev.palisade.raft.log.format.BadRecordException;
import dev.palisade.raft.log.format.EntryCodec;
import dev.palisade.raft.log.format.HardStateRecord;
import dev.palisade.raft.log.format.LogPosition;
import dev.palisade.raft.log.format.LogSummary;
import dev.palisade.raft.log.format.LossRecord;
import dev.palisade.raft.log.format.MembershipCodec;
import dev.palisade.raft.log.format.RecordFormat;
import dev.palisade.raft.log.format.SyncMark;
import dev.palisade.raft.log.format.TruncateRecord;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Replays the records of the segments, oldest first, and checks that each one is valid after those
 * before it (W6 of {@link Wal}). A torn write cannot produce an intact record that is invalid
 * there, so such a record is always corruption.
 *
 * <p>The replay can skip damaged records: the summary in a later mark or header tells where the log
 * ended and what the replica voted, but not the entries. Entries before the damage are kept
 * separately until a record says that the log continues after them.
 */
final class Replay {
  private EntryTable table;
  private HardState hardState;
  private long hlcFloor;
  private EntryId lostUpTo;

  /** The entries before the first damage that is not repaired; null if there is none. */
  private @Nullable EntryTable kept;

  private @Nullable Place damage;

  /** Where damage begins, and what was read there. */
  record Place(String file, long offset, String found) {}

  /** Where the records of a segment end, and why there. */
  record End(long offset, String found, @Nullable LogPosition lastMark) {}

  /** Starts with the summary in the header of the oldest segment. */
  Replay(LogSummary state) {
    this.table = new EntryTable(state.last());
    this.hardState = state.hardState();
    this.hlcFloor = state.hlcFloor();
    this.lostUpTo = LogSummary.left(state.lostUpTo(), state.last());
  }

  /** The entries; after damage, only those that follow it. */
  EntryTable table() {
    return table;
  }

  LogSummary summary() {
    return new LogSummary(hardState, table.last(), hlcFloor, lostUpTo);
  }

  /** The skipped damage that is not repaired; null if there is none. */
  @Nullable Place damage() {
    return damage;
  }

  /**
   * Drops the damaged part and everything after it.
   *
   * @return the record to write
   */
  LossRecord giveUp() {
    EntryTable before = kept;
    if (before == null) {
      throw new IllegalStateException("nothing is damaged");
    }
    EntryId last = lostUpTo.equals(EntryId.ZERO) ? table.last() : lostUpTo;
    LossRecord lost = new LossRecord(before.last(), last);
    lost(lost);
    return lost;
  }

  /** Skips damage; {@code state} is the summary of the records up to its end. */
  void goOver(Place place, LogSummary state) {
    if (kept == null) {
      kept = table;
      damage = place;
    }
    table = new EntryTable(state.last());
    hardState = state.hardState();
    hlcFloor = state.hlcFloor();
    lostUpTo = LogSummary.left(state.lostUpTo(), state.last());
  }

  /**
   * Replays one segment from a position on, up to the first bytes that are not an intact record.
   */
  End run(Segment segment, long from) throws IOException {
    RecordCursor cursor = new RecordCursor(segment, from);
    LogPosition lastMark = null;
    String found = cursor.advance();
    while (found == null) {
      byte type = RecordFormat.type(cursor.window(), cursor.at());
      String nonsense = take(segment, cursor, type);
      if (nonsense != null) {
        throw CorruptLogException.whenOpened(segment.name(), cursor.offset(), nonsense);
      }
      lostUpTo = LogSummary.left(lostUpTo, table.last());
      if (type == RecordFormat.MARK) {
        lastMark = SyncMark.durable(cursor.window(), cursor.at());
      }
      found = cursor.advance();
    }
    return new End(cursor.offset(), found, lastMark);
  }

  private @Nullable String take(Segment segment, RecordCursor cursor, byte type) {
    return switch (type) {
      case RecordFormat.ENTRY -> entry(segment, cursor);
      case RecordFormat.TRUNCATE ->
          cut(segment, TruncateRecord.decode(cursor.window(), cursor.at()));
      case RecordFormat.RESET ->
          reset(segment, TruncateRecord.decode(cursor.window(), cursor.at()));
      case RecordFormat.LOST -> {
        LossRecord lost = LossRecord.decode(cursor.window(), cursor.at());
        segment.touches(lost.after().index() + 1);
        lost(lost);
        yield null;
      }
      case RecordFormat.HARD_STATE ->
          hardState(HardStateRecord.decode(cursor.window(), cursor.at()));
      default -> mark(segment, cursor);
    };
  }

  private @Nullable String entry(Segment segment, RecordCursor cursor) {
    long index = EntryCodec.index(cursor.window(), cursor.at());
    long term = EntryCodec.term(cursor.window(), cursor.at());
    EntryId last = table.last();
    if (index != last.index() + 1 || term < last.term()) {
      return "entry " + index + "@" + term + " after " + last;
    }
    long place = EntryTable.place(segment.number(), cursor.offset());
    long chain = EntryCodec.chainOf(cursor.window(), cursor.at());
    table.appendStored(term, cursor.recordBytes(), place, chain);
    segment.touches(index);
    if (EntryCodec.isMembership(cursor.window(), cursor.at())) {
      try {
        table.lastIs(MembershipCodec.decode(EntryCodec.payload(cursor.window(), cursor.at())));
      } catch (BadRecordException nonsense) {
        return "entry " + index + "@" + term + ": " + nonsense.getMessage();
      }
    }
    hlcFloor = Math.max(hlcFloor, EntryCodec.hlc(cursor.window(), cursor.at()));
    return null;
  }

  private @Nullable String cut(Segment segment, EntryId cutAfter) {
    if (cutAfter.index() >= table.lastIndex()) {
      return "a cut after " + cutAfter + ", but the last entry is " + table.last();
    }
    segment.touches(cutAfter.index() + 1);
    EntryTable before = kept;
    if (cutAfter.index() < table.base().index()) {
      if (before != null && before.holds(cutAfter)) {
        // The log was truncated before the damage, so the damaged part no longer belongs to it.
        table = before;
        mended();
      } else {
        // The log was truncated within a deleted segment or within the damage: drop all entries
        // replayed since.
        table = new EntryTable(cutAfter);
        return null;
      }
    }
    if (table.termAt(cutAfter.index()) != cutAfter.term()) {
      return "a cut after "
          + cutAfter
          + ", but the term there is "
          + table.termAt(cutAfter.index());
    }
    table.truncateFrom(cutAfter.index() + 1);
    return null;
  }

  private @Nullable String reset(Segment segment, EntryId base) {
    segment.touches(base.index() + 1);
    table = new EntryTable(base);
    mended();
    return null;
  }

  private void lost(LossRecord lost) {
    EntryTable before = kept;
    if (before != null && before.holds(lost.after())) {
      table = before;
      mended();
    }
    if (table.holds(lost.after())) {
      table.truncateFrom(lost.after().index() + 1);
    } else {
      table = new EntryTable(lost.after());
    }
    lostUpTo = LogSummary.left(lost.lostUpTo(), table.last());
  }

  private void mended() {
    kept = null;
    damage = null;
  }

  private @Nullable String hardState(HardState next) {
    if (!HardStateRecord.mayFollow(next, hardState)) {
      return next + " after " + hardState;
    }
    hardState = next;
    return null;
  }

  private static @Nullable String mark(Segment segment, RecordCursor cursor) {
    long salt = segment.header().salt();
    if (!SyncMark.belongs(cursor.window(), cursor.at(), salt, cursor.offset())) {
      return "a mark that belongs elsewhere";
    }
    LogPosition durable = SyncMark.durable(cursor.window(), cursor.at());
    return durable.isBeyond(new LogPosition(segment.number(), cursor.offset()))
        ? "a mark that confirms what follows it, " + durable
        : null;
  }
}
