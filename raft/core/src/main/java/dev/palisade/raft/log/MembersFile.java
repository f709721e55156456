package dev.palisade.raft.log;

import dev.palisade.raft.Invariant;
import dev.palisade.raft.Membership;
import dev.palisade.raft.MembershipEntry;
import dev.palisade.raft.log.format.BadRecordException;
import dev.palisade.raft.log.format.MembershipCodec;
import dev.palisade.raft.log.format.RecordFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import org.jspecify.annotations.Nullable;

/**
 * The files {@code MEMBERS.0} and {@code MEMBERS.1} next to the segments. They contain the newest
 * configuration that is durable in the log. If damage takes the end of the log, they tell whether
 * there are other voters that can restore it. Each change overwrites the file with the older
 * record, so a crash or damage leaves one of the two intact:
 *
 * <pre>
 *  0  8  magic number
 *  8  4  format version
 * 12  4  CRC32C of all bytes that follow
 * 16  8  number of earlier records in both files
 * 24  8  index of the configuration's entry
 * 32  4  length of the configuration; 0 when the log holds none
 * 36     the configuration, as in its entry
 * </pre>
 *
 * <p>Not thread-safe, except {@link #latest}.
 */
final class MembersFile {
  private static final String PREFIX = "MEMBERS.";
  private static final long MAGIC = 0x50414c494d454d42L; // "PALIMEMB"; on disk, never renumber.
  private static final int VERSION = 1;
  private static final int CRC_AT = 12;
  private static final int SEQUENCE_AT = 16;
  private static final int HEADER_BYTES = 36;

  /** A full configuration is far smaller; this program never writes a larger one. */
  private static final int MOST_BYTES = 1 << 20;

  private record Written(long sequence, @Nullable MembershipEntry entry) {}

  private final Disk disk;
  private long sequence;
  private volatile @Nullable MembershipEntry latest;

  private MembersFile(Disk disk, @Nullable Written newest) {
    this.disk = disk;
    sequence = newest == null ? 0 : newest.sequence() + 1;
    latest = newest == null ? null : newest.entry();
  }

  /** Reads the existing records. Writes nothing. */
  static MembersFile open(Disk disk) throws IOException {
    Written even = read(disk, PREFIX + 0);
    Written odd = read(disk, PREFIX + 1);
    boolean isOddNewer = even == null || (odd != null && odd.sequence() > even.sequence());
    return new MembersFile(disk, isOddNewer ? odd : even);
  }

  /** The newest configuration that the log had; null if none is on record. */
  @Nullable MembershipEntry latest() {
    return latest;
  }

  /**
   * Records the newest configuration of the log; durable when this returns.
   *
   * @param newest the newest configuration in the log; null if it has none
   * @param base index of the entry before the log's first; a record up to there stays valid
   */
  void note(@Nullable MembershipEntry newest, long base) throws IOException {
    MembershipEntry known = latest;
    if (newest == null ? known == null || known.index() <= base : newest.equals(known)) {
      return;
    }
    String name = PREFIX + sequence % 2;
    if (disk.list().contains(name)) {
      disk.delete(name);
      disk.syncDirectory();
    }
    ByteBuffer bytes = encode(new Written(sequence, newest));
    try (DiskFile file = disk.create(name, bytes.remaining())) {
      file.write(bytes, 0);
      file.sync();
    }
    disk.syncDirectory();
    sequence++;
    latest = newest;
  }

  private static ByteBuffer encode(Written written) {
    MembershipEntry entry = written.entry();
    ByteBuffer payload =
        entry == null ? ByteBuffer.allocate(0) : MembershipCodec.encode(entry.membership());
    int length = payload.remaining();
    Invariant.check(
        length <= MOST_BYTES, "a configuration of %d bytes is within %d", length, MOST_BYTES);
    ByteBuffer bytes = ByteBuffer.allocate(HEADER_BYTES + length);
    bytes.putLong(MAGIC).putInt(VERSION).putInt(0).putLong(written.sequence());
    bytes.putLong(entry == null ? 0 : entry.index()).putInt(length).put(payload);
    return bytes.putInt(CRC_AT, RecordFormat.crc(bytes, SEQUENCE_AT, bytes.capacity())).flip();
  }

  /** Null if there is none, or if a crash or damage left it incomplete. */
  private static @Nullable Written read(Disk disk, String name) throws IOException {
    try (DiskFile file = disk.open(name)) {
      ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);
      file.read(header, 0);
      if (header.hasRemaining()
          || header.getLong(0) != MAGIC
          || header.getInt(8) != VERSION
          || header.getInt(32) < 0
          || header.getInt(32) > MOST_BYTES) {
        return null;
      }
      int length = header.getInt(32);
      ByteBuffer bytes = ByteBuffer.allocate(HEADER_BYTES + length);
      file.read(bytes, 0);
      if (bytes.hasRemaining()
          || bytes.getInt(CRC_AT) != RecordFormat.crc(bytes, SEQUENCE_AT, bytes.capacity())) {
        return null;
      }
      long sequence = bytes.getLong(SEQUENCE_AT);
      if (length == 0) {
        return new Written(sequence, null);
      }
      Membership membership =
          MembershipCodec.decode(bytes.position(HEADER_BYTES).slice().asReadOnlyBuffer());
      return new Written(sequence, new MembershipEntry(bytes.getLong(24), membership));
    } catch (NoSuchFileException | BadRecordException e) {
      return null;
    }
  }
}
