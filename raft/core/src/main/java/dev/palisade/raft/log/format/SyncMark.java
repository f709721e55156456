package dev.palisade.raft.log.format;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A record that says up to where the log was synced when the mark was written. Damage before that
 * position is corruption and not a torn write. After the head:
 *
 * <pre>
 * 16  8  salt of the segment, a random number that is in no entry
 * 24  8  offset of this mark in its segment
 * 32  8  number of the segment up to which the log is durable
 * 40  8  offset there
 * 48     a {@link LogSummary} of the records before this one
 * </pre>
 *
 * The salt and its own offset distinguish a mark from arbitrary bytes. A payload that looks like a
 * mark would need a salt that its author cannot know, at an offset that the author cannot choose.
 */
public final class SyncMark {
  public static final int BYTES = 48 + LogSummary.BYTES;

  private static final int SALT_AT = 16;
  private static final int OWN_OFFSET_AT = 24;
  private static final int SEGMENT_AT = 32;
  private static final int OFFSET_AT = 40;
  private static final int SUMMARY_AT = 48;

  private SyncMark() {}

  public static ByteBuffer encode(
      long salt, long ownOffset, LogPosition durable, LogSummary before) {
    ByteBuffer record = ByteBuffer.allocate(BYTES);
    record.putLong(SALT_AT, salt);
    record.putLong(OWN_OFFSET_AT, ownOffset);
    record.putLong(SEGMENT_AT, durable.segment());
    record.putLong(OFFSET_AT, durable.offset());
    before.encode(record, SUMMARY_AT);
    RecordFormat.seal(record, RecordFormat.MARK, 0, BYTES);
    return record;
  }

  /** The position up to which the intact mark at {@code at} confirms the log. */
  public static LogPosition durable(ByteBuffer bytes, int at) {
    return new LogPosition(bytes.getLong(at + SEGMENT_AT), bytes.getLong(at + OFFSET_AT));
  }

  /** The summary of the records before the intact mark at {@code at}. */
  public static LogSummary before(ByteBuffer bytes, int at) {
    return LogSummary.decode(bytes, at + SUMMARY_AT);
  }

  static @Nullable String defect(ByteBuffer bytes, int at, int length) {
    return length == BYTES
        ? LogSummary.defect(bytes, at + SUMMARY_AT)
        : "a mark of " + length + " bytes";
  }

  /** Whether an intact mark was written for this offset. */
  public static boolean belongs(ByteBuffer bytes, int at, long salt, long ownOffset) {
    return bytes.getLong(at + SALT_AT) == salt && bytes.getLong(at + OWN_OFFSET_AT) == ownOffset;
  }

  /** Whether arbitrary bytes have a mark at {@code at}. */
  public static boolean isAt(ByteBuffer bytes, int at, long salt, long ownOffset) {
    return bytes.limit() - at >= BYTES
        && belongs(bytes, at, salt, ownOffset)
        && RecordFormat.defect(bytes, at) == null
        && RecordFormat.type(bytes, at) == RecordFormat.MARK;
  }
}
