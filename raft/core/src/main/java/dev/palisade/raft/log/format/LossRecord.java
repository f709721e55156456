package dev.palisade.raft.log.format;

import dev.palisade.raft.EntryId;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A record that drops entries which this replica had acknowledged. The log continues after {@code
 * after}. If the log does not have this entry, it is empty and starts after it. Until the log has
 * caught up with {@code lostUpTo}, the replica lacks entries that others may rely on. After the
 * head:
 *
 * <pre>
 * 16  8  index of the entry after which the log continues, 0 for its start
 * 24  8  its term
 * 32  8  index of the last acknowledged entry
 * 40  8  its term
 * </pre>
 */
public record LossRecord(EntryId after, EntryId lostUpTo) {
  public static final int BYTES = 48;

  private static final int AFTER_AT = 16;
  private static final int LOST_UP_TO_AT = 32;

  public ByteBuffer encode() {
    ByteBuffer record = ByteBuffer.allocate(BYTES);
    record.putLong(AFTER_AT, after.index());
    record.putLong(AFTER_AT + Long.BYTES, after.term());
    record.putLong(LOST_UP_TO_AT, lostUpTo.index());
    record.putLong(LOST_UP_TO_AT + Long.BYTES, lostUpTo.term());
    RecordFormat.seal(record, RecordFormat.LOST, 0, BYTES);
    return record;
  }

  public static LossRecord decode(ByteBuffer bytes, int at) {
    return new LossRecord(id(bytes, at + AFTER_AT), id(bytes, at + LOST_UP_TO_AT));
  }

  static @Nullable String defect(ByteBuffer bytes, int at, int length) {
    if (length != BYTES) {
      return "a loss of " + length + " bytes";
    }
    for (int field = AFTER_AT; field < BYTES; field += Long.BYTES) {
      if (bytes.getLong(at + field) < 0) {
        return "a loss with a negative index or term";
      }
    }
    return null;
  }

  private static EntryId id(ByteBuffer bytes, int at) {
    return new EntryId(bytes.getLong(at), bytes.getLong(at + Long.BYTES));
  }
}
