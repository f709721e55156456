package dev.palisade.raft.log;

import dev.palisade.raft.EntryId;
import dev.palisade.raft.EntryIds;
import dev.palisade.raft.HardState;
import dev.palisade.raft.Invariant;
import dev.palisade.raft.log.format.EntryBatch;
import dev.palisade.raft.log.format.EntryCodec;
import dev.palisade.raft.log.format.HardStateRecord;
import dev.palisade.raft.log.format.LogPosition;
import dev.palisade.raft.log.format.LogSummary;
import dev.palisade.raft.log.format.LossRecord;
import dev.palisade.raft.log.format.RecordFormat;
import dev.palisade.raft.log.format.SegmentHeader;
import dev.palisade.raft.log.format.SyncMark;
import dev.palisade.raft.log.format.TruncateRecord;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Appends records to the newest segment, and starts the next one if a record does not fit. Combines
 * records into large writes. One thread at a time.
 */
final class SegmentWriter {
  private static final int BUFFER_BYTES = 256 << 10;

  /**
   * The limit of entries in one segment: a segment of very short entries must not be much harder to
   * drop than one of long ones.
   */
  private static final int MAX_ENTRIES = 131_072;

  /** So a segment has room for 16 MiB, in case larger entries follow. */
  private static final int LEAST_ENTRY_BYTES = 128;

  private final Disk disk;
  private final WalOptions options;
  private final Segments segments;
  private final ByteBuffer buffer;

  private Segment segment;
  // The offset of the next record; the buffer contains the bytes directly before it.
  private long end;
  private LogPosition durable;
  private LogPosition marked;

  /** The size of the next segment, which is prepared once the current one is half full; else 0. */
  private long nextBytes;

  // The summary of the records up to `end`.
  private HardState hardState;
  private long lastIndex;
  private long lastTerm;
  private long hlcFloor;
  private EntryId lostUpTo;

  /** Continues at {@code durable}, which must be in the newest segment and followed by zeros. */
  SegmentWriter(
      Disk disk, WalOptions options, Segments segments, LogPosition durable, LogSummary summary) {
    this.disk = disk;
    this.options = options;
    this.segments = segments;
    this.buffer = ByteBuffer.allocate(Math.min(BUFFER_BYTES, options.segmentBytes()));
    this.segment = segments.newest();
    this.end = durable.offset();
    this.durable = durable;
    this.marked = new LogPosition(0, 0);
    this.hardState = summary.hardState();
    this.lastIndex = summary.last().index();
    this.lastTerm = summary.last().term();
    this.hlcFloor = summary.hlcFloor();
    this.lostUpTo = summary.lostUpTo();
  }

  /** Appends entries; returns the position of each. */
  long[] appendEntries(EntryBatch entries) throws IOException {
    EntryIds ids = entries.ids();
    Invariant.check(
        ids.isEmpty() || ids.firstIndex() == lastIndex + 1,
        "W6: entries are written without a gap: %d follows %d",
        ids.firstIndex(),
        lastIndex);
    long[] places = new long[ids.count()];
    for (int i = 0; i < places.length; i++) {
      ByteBuffer record = entries.records().get(i);
      makeRoom(record.remaining());
      places[i] = EntryTable.place(segment.number(), end);
      put(record);
      lastIndex = ids.firstIndex() + i;
      lastTerm = ids.termAt(lastIndex);
      hlcFloor = Math.max(hlcFloor, EntryCodec.hlc(record, record.position()));
      lostUpTo = LogSummary.left(lostUpTo, last());
      segment.touches(lastIndex);
    }
    return places;
  }

  void appendHardState(HardState state) throws IOException {
    makeRoom(HardStateRecord.BYTES);
    put(HardStateRecord.encode(state));
    hardState = state;
  }

  void appendCut(EntryId cutAfter) throws IOException {
    Invariant.check(
        cutAfter.index() <= lastIndex,
        "W6: only entries that are in the log are removed: cut after %d, last %d",
        cutAfter.index(),
        lastIndex);
    makeRoom(TruncateRecord.BYTES);
    put(TruncateRecord.encode(cutAfter));
    lastIndex = cutAfter.index();
    lastTerm = cutAfter.term();
    segment.touches(lastIndex + 1);
  }

  void appendReset(EntryId base) throws IOException {
    makeRoom(TruncateRecord.BYTES);
    put(TruncateRecord.encodeReset(base));
    goOnBehind(base);
  }

  void appendLost(LossRecord lost) throws IOException {
    makeRoom(LossRecord.BYTES);
    put(lost.encode());
    lostUpTo = lost.lostUpTo();
    goOnBehind(lost.after());
  }

  private void goOnBehind(EntryId base) {
    lastIndex = base.index();
    lastTerm = base.term();
    lostUpTo = LogSummary.left(lostUpTo, base);
    segment.touches(lastIndex + 1);
  }

  private EntryId last() {
    return new EntryId(lastIndex, lastTerm);
  }

  private LogSummary summary() {
    return new LogSummary(hardState, last(), hlcFloor, lostUpTo);
  }

  /**
   * Appends a mark that confirms what is durable, unless the last mark says the same or there is no
   * room.
   */
  void appendMark() throws IOException {
    if (marked.equals(durable) || end + SyncMark.BYTES > segment.bytes()) {
      return;
    }
    put(SyncMark.encode(segment.header().salt(), end, durable, summary()));
    marked = durable;
  }

  /** Writes the buffered records to the file, without a sync. */
  void write() throws IOException {
    buffer.flip();
    if (buffer.hasRemaining()) {
      segment.file().write(buffer, end - buffer.limit());
    }
    buffer.clear();
  }

  /** Makes everything appended durable. */
  void sync() throws IOException {
    write();
    segment.file().sync();
    Invariant.check(
        end % RecordFormat.ALIGNMENT == 0,
        "only whole records are synced: end %d, alignment %d",
        end,
        RecordFormat.ALIGNMENT);
    Invariant.check(
        end <= segment.bytes(),
        "records end within their segment: end %d, size %d",
        end,
        segment.bytes());
    LogPosition synced = new LogPosition(segment.number(), end);
    Invariant.check(
        !durable.isBeyond(synced),
        () -> "what is durable stays durable: %s after %s".formatted(synced, durable));
    durable = synced;
  }

  private void makeRoom(int bytes) throws IOException {
    // Leaves room for the mark that confirms the record.
    long needed = end + bytes + SyncMark.BYTES;
    long entries = lastIndex - segment.header().state().last().index();
    if (needed > segment.bytes() || entries >= MAX_ENTRIES) {
      roll(bytes);
    } else if (nextBytes == 0 && (needed > segment.bytes() / 2 || entries >= MAX_ENTRIES / 2)) {
      nextBytes = bytesForEntriesOf(needed / Math.max(1, entries));
      disk.prepare(nextBytes);
    }
  }

  /** Short entries would leave most of a whole segment unused, and its zeros cost time to write. */
  private long bytesForEntriesOf(long meanBytes) {
    return Math.min(
        options.segmentBytes(), Math.max(LEAST_ENTRY_BYTES, meanBytes + 1) * MAX_ENTRIES);
  }

  private void roll(int firstRecordBytes) throws IOException {
    // Keeps W3: the header of the next segment confirms this one, so this one is synced before.
    sync();
    long number = segment.number() + 1;
    SegmentHeader header =
        new SegmentHeader(
            options.identity(),
            number,
            SegmentHeader.saltOf(options.saltSeed(), number),
            summary(),
            end);
    long needed = SegmentHeader.BLOCK_BYTES + 2 * SyncMark.BYTES + (long) firstRecordBytes;
    long bytes = nextBytes >= needed ? nextBytes : Math.max(options.segmentBytes(), needed);
    segment = Segment.create(disk, header, bytes);
    segments.add(segment);
    end = SegmentHeader.BLOCK_BYTES;
    durable = new LogPosition(number, end);
    // The header already says this.
    marked = durable;
    nextBytes = 0;
  }

  private void put(ByteBuffer record) throws IOException {
    int bytes = record.remaining();
    if (bytes > buffer.remaining()) {
      write();
    }
    if (bytes > buffer.capacity()) {
      segment.file().write(record.duplicate(), end);
    } else {
      buffer.put(buffer.position(), record, record.position(), bytes);
      buffer.position(buffer.position() + bytes);
    }
    end += bytes;
  }
}
