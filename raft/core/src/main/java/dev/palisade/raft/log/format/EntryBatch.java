package dev.palisade.raft.log.format;

import dev.palisade.raft.EntryIds;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Contiguous entries with their ids, as the bytes that the log stores and the links send. Each
 * record is one entry's stored form (header with CRC32C, payload, padding), read-only, position at
 * its beginning, and intact: it was encoded here, or verified when it was received or read.
 */
public record EntryBatch(EntryIds ids, List<ByteBuffer> records) {
  public EntryBatch {
    if (ids.count() != records.size()) {
      throw new IllegalArgumentException(records.size() + " records for " + ids);
    }
  }

  public static EntryBatch none(long firstIndex) {
    return new EntryBatch(EntryIds.none(firstIndex), List.of());
  }

  /** The entries of [from, toExclusive), which must lie within these. */
  public EntryBatch range(long from, long toExclusive) {
    int begin = (int) (from - ids.firstIndex());
    int end = (int) (toExclusive - ids.firstIndex());
    return new EntryBatch(ids.range(from, toExclusive), records.subList(begin, end));
  }
}
