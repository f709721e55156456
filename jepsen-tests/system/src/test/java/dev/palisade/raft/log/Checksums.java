package dev.palisade.raft.log;

import dev.palisade.raft.log.format.RecordFormat;
import java.nio.ByteBuffer;

/**
 * Gives changed records the right checksums: otherwise nearly every change would only show that
 * checksums are compared.
 */
public final class Checksums {
  private static final int SALT_AT = 16;
  private static final int OWN_OFFSET_AT = 24;

  private Checksums() {}

  /** Corrects adjacent records, up to the first bytes that cannot be one. */
  public static void correct(ByteBuffer records) {
    correct(records, 0, 0);
  }

  /**
   * The same for the records of a segment. Its marks get its salt and their own offset.
   *
   * @param salt 0 to leave marks as they are
   */
  static void correct(ByteBuffer records, int from, long salt) {
    int at = from;
    while (records.limit() - at >= RecordFormat.HEAD_BYTES) {
      int length = RecordFormat.length(records, at);
      if (RecordFormat.lengthDefect(length) != null
          || RecordFormat.storedBytes(length) > records.limit() - at) {
        return;
      }
      if (salt != 0 && RecordFormat.type(records, at) == RecordFormat.MARK && length >= 32) {
        records.putLong(at + SALT_AT, salt).putLong(at + OWN_OFFSET_AT, at);
      }
      int end = at + RecordFormat.storedBytes(length);
      records.putInt(at, RecordFormat.crc(records, at + Integer.BYTES, end));
      at = end;
    }
  }
}
