package dev.palisade.kv.backup.rehearsal;

import dev.palisade.kv.backup.archive.Archive;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * The object in the archive by which nodes know of each other's rehearsals.
 * docs/internals/formats.md describes its bytes.
 *
 * @param serial rises with each report, so that they differ whatever the clocks show
 * @param writtenMillis by the clock of its writer
 * @param attempts how many rehearsals have begun since the last success
 * @param failure why the last one that ended failed; empty if it did not
 */
public record RehearsalReport(
    long serial,
    long writtenMillis,
    Success success,
    int attempts,
    boolean isRunning,
    String failure) {
  static final String NAME = "reports/rehearsal";
  static final RehearsalReport NONE = new RehearsalReport(0, 0, new Success(0, 0, 0), 0, false, "");

  private static final int VERSION = 1;
  private static final int HEAD_BYTES = 49;
  private static final int MOST_FAILURE_BYTES = 2_000;

  /**
   * The last rehearsal that succeeded.
   *
   * @param index of the entry that it restored; 0 if there was none
   * @param ageMillis the time since it ended; in a report, until that was written
   */
  public record Success(long index, long ageMillis, long tookMillis) {}

  /** {@link #NONE} if it is missing or unreadable: that costs only an early rehearsal. */
  static RehearsalReport read(Archive archive) throws IOException {
    ByteBuffer all;
    try {
      all = ByteBuffer.wrap(archive.get(NAME));
    } catch (Archive.DamagedException e) {
      return NONE;
    }
    if (all.remaining() < HEAD_BYTES
        || all.remaining() > HEAD_BYTES + MOST_FAILURE_BYTES
        || all.getInt() != VERSION) {
      return NONE;
    }
    return new RehearsalReport(
        all.getLong(),
        all.getLong(),
        new Success(all.getLong(), all.getLong(), all.getLong()),
        all.getInt(),
        all.get() != 0,
        StandardCharsets.UTF_8.decode(all).toString());
  }

  void write(Archive archive) throws IOException {
    byte[] text = failure.getBytes(StandardCharsets.UTF_8);
    ByteBuffer all = ByteBuffer.allocate(HEAD_BYTES + Math.min(text.length, MOST_FAILURE_BYTES));
    all.putInt(VERSION).putLong(serial).putLong(writtenMillis);
    all.putLong(success.index).putLong(success.ageMillis).putLong(success.tookMillis);
    all.putInt(attempts).put((byte) (isRunning ? 1 : 0));
    archive.put(NAME, all.put(text, 0, all.remaining()).array());
  }

  /** Whether both stand for the same write; a long failure is cut in the archive. */
  boolean isSame(RehearsalReport other) {
    return serial == other.serial && writtenMillis == other.writtenMillis;
  }
}
