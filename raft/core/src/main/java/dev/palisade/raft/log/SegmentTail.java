package dev.palisade.raft.log;

import dev.palisade.raft.log.format.LogPosition;
import dev.palisade.raft.log.format.LogSummary;
import dev.palisade.raft.log.format.RecordFormat;
import dev.palisade.raft.log.format.SyncMark;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * The bytes after an intact record, usually the last one of the newest segment. They are zeros, or
 * the rest of writes that no sync confirmed before a crash, or, after damage, records that a later
 * mark confirms.
 */
final class SegmentTail {
  private static final int BLOCK_BYTES = 4096;
  private static final int CHUNK_BYTES = 64 * BLOCK_BYTES;
  private static final byte[] ZEROS = new byte[BLOCK_BYTES];

  private final Segment segment;
  private final long from;
  // Blocks of the file, counted from its beginning, that contain anything but zeros.
  private final BitSet dirty = new BitSet();
  private @Nullable LogPosition confirmed;
  private @Nullable FirstMark firstMark;

  /** The first mark after a position, and the summary of the records before it. */
  record FirstMark(long offset, LogSummary before) {}

  private SegmentTail(Segment segment, long from) {
    this.segment = segment;
    this.from = from;
  }

  /** Reads everything from {@code from} on. */
  static SegmentTail scan(Segment segment, long from) throws IOException {
    SegmentTail tail = new SegmentTail(segment, from);
    // Chunks overlap, so that no mark is split.
    int overlap = SyncMark.BYTES - RecordFormat.ALIGNMENT;
    long longest = Math.min(CHUNK_BYTES + overlap, segment.bytes() - from);
    ByteBuffer chunk = ByteBuffer.allocate((int) longest);
    for (long at = from; at < segment.bytes(); at += CHUNK_BYTES) {
      segment.file().read(chunk.clear(), at);
      tail.look(chunk.flip(), at);
    }
    return tail;
  }

  private void look(ByteBuffer chunk, long chunkOffset) {
    long salt = segment.header().salt();
    int whole = Math.min(CHUNK_BYTES, chunk.limit() - chunk.limit() % RecordFormat.ALIGNMENT);
    for (int i = 0; i < whole; i += RecordFormat.ALIGNMENT) {
      if (i % BLOCK_BYTES == 0
          && i + BLOCK_BYTES <= whole
          && Arrays.equals(chunk.array(), i, i + BLOCK_BYTES, ZEROS, 0, BLOCK_BYTES)) {
        i += BLOCK_BYTES - RecordFormat.ALIGNMENT; // Most of a new segment; each start reads it.
        continue;
      }
      if (chunk.getLong(i) == 0) {
        // A mark's checksum or its length is not zero.
        continue;
      }
      dirty.set((int) ((chunkOffset + i) / BLOCK_BYTES));
      if (SyncMark.isAt(chunk, i, salt, chunkOffset + i)) {
        found(chunkOffset + i, SyncMark.durable(chunk, i), SyncMark.before(chunk, i));
      }
    }
    for (int i = whole; i < Math.min(CHUNK_BYTES, chunk.limit()); i++) {
      if (chunk.get(i) != 0) {
        dirty.set((int) ((chunkOffset + i) / BLOCK_BYTES));
      }
    }
  }

  private void found(long offset, LogPosition durable, LogSummary before) {
    if (firstMark == null) {
      firstMark = new FirstMark(offset, before);
    }
    if (confirmed == null || durable.isBeyond(confirmed)) {
      confirmed = durable;
    }
  }

  /** Null if there is no mark. */
  @Nullable FirstMark firstMark() {
    return firstMark;
  }

  /** The highest position that a mark in the tail confirms; null if there is no mark. */
  @Nullable LogPosition confirmed() {
    return confirmed;
  }

  /** Overwrites the tail with zeros, so that nothing in it is ever mistaken for a record. */
  void clear() throws IOException {
    for (int block = dirty.nextSetBit(0); block >= 0; block = dirty.nextSetBit(block + 1)) {
      long begin = Math.max(from, (long) block * BLOCK_BYTES);
      long end = Math.min(segment.bytes(), (block + 1L) * BLOCK_BYTES);
      segment.file().write(ByteBuffer.allocate((int) (end - begin)), begin);
    }
  }
}
