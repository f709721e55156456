package dev.palisade.raft.log;

import dev.palisade.raft.EntryId;
import dev.palisade.raft.log.format.RecordFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import org.jspecify.annotations.Nullable;

/**
 * A file next to the segments that names one entry. It has the same 32 bytes twice, so that one
 * flipped bit cannot hide it:
 *
 * <pre>
 *  0  8  magic number
 *  8  4  format version
 * 12  4  CRC32C of the 16 bytes that follow
 * 16  8  index of the entry
 * 24  8  its term
 * </pre>
 */
enum EntryIdFile {
  /**
   * A snapshot with this last entry is replacing the state, and the log must then start after it.
   * The file is durable before the state changes, and removed once the log has changed too. If the
   * state is ahead of the log at a start, only this file allows emptying the log; without it, the
   * log is an older copy or belongs to another replica.
   */
  INSTALLING(0x50414c49494e5354L), // "PALIINST"; on disk, never renumber or rename.

  /**
   * This entry is committed, and durable in the log. The state may be far behind it after a crash,
   * and only this file then tells that a leader must not replace the entry. It may be old or
   * missing.
   */
  COMMITTED(0x50414c49434f4d4dL); // "PALICOMM"

  private static final int VERSION = 1;
  private static final int COPY_BYTES = 32;
  private static final int ID_AT = 16;

  private final long magic;

  EntryIdFile(long magic) {
    this.magic = magic;
  }

  /** Writes a new file; durable when this returns. */
  void write(Disk disk, EntryId entry) throws IOException {
    remove(disk);
    try (DiskFile file = disk.create(name(), 2 * COPY_BYTES)) {
      file.write(encode(entry), 0);
      file.sync();
    }
    disk.syncDirectory();
  }

  /** Changes a file that is whole, without a sync. */
  void overwrite(Disk disk, EntryId entry) throws IOException {
    try (DiskFile file = disk.open(name())) {
      file.write(encode(entry), 0);
    }
  }

  private ByteBuffer encode(EntryId entry) {
    ByteBuffer bytes = ByteBuffer.allocate(2 * COPY_BYTES);
    for (int copy = 0; copy < 2; copy++) {
      int at = copy * COPY_BYTES;
      bytes.putLong(at + ID_AT, entry.index());
      bytes.putLong(at + ID_AT + Long.BYTES, entry.term());
      bytes
          .putLong(at, magic)
          .putInt(at + 8, VERSION)
          .putInt(at + 12, RecordFormat.crc(bytes, at + ID_AT, at + COPY_BYTES));
    }
    return bytes;
  }

  /** The entry; null if there is no file, or if a crash left it incomplete. */
  @Nullable EntryId read(Disk disk) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(2 * COPY_BYTES);
    try (DiskFile file = disk.open(name())) {
      file.read(bytes, 0);
    } catch (NoSuchFileException e) {
      return null;
    }
    for (int at = 0; at + COPY_BYTES <= bytes.position(); at += COPY_BYTES) {
      boolean isIntact =
          bytes.getLong(at) == magic
              && bytes.getInt(at + 8) == VERSION
              && bytes.getInt(at + 12) == RecordFormat.crc(bytes, at + ID_AT, at + COPY_BYTES);
      if (isIntact) {
        return new EntryId(bytes.getLong(at + ID_AT), bytes.getLong(at + ID_AT + Long.BYTES));
      }
    }
    return null;
  }

  /** Removes the file, if there is one; durable when this returns. */
  void remove(Disk disk) throws IOException {
    if (disk.list().contains(name())) {
      disk.delete(name());
      disk.syncDirectory();
    }
  }
}
