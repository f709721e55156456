package dev.palisade.raft.log;

import dev.palisade.raft.EntryId;
import dev.palisade.raft.log.format.RecordFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import org.jspecify.annotations.Nullable;

/**
 * The file {@value #NAME} next to the segments. It says that a snapshot is replacing the state, and
 * that the log must then start after it. It is durable before the state changes, and removed once
 * the log has changed too. If the state is ahead of the log at a start, only this file allows
 * emptying the log; without it, the log is an older copy or belongs to another replica. The file
 * has the same 32 bytes twice, so that one flipped bit cannot hide it:
 *
 * <pre>
 *  0  8  magic number
 *  8  4  format version
 * 12  4  CRC32C of the 16 bytes that follow
 * 16  8  index of the last entry in the snapshot
 * 24  8  its term
 * </pre>
 */
final class InstallFile {
  static final String NAME = "INSTALLING";

  private static final long MAGIC = 0x50414c49494e5354L; // "PALIINST"; on disk, never renumber.
  private static final int VERSION = 1;
  private static final int COPY_BYTES = 32;
  private static final int ID_AT = 16;

  private InstallFile() {}

  /** Writes the record; durable when this returns. */
  static void write(Disk disk, EntryId lastIncluded) throws IOException {
    remove(disk);
    ByteBuffer bytes = ByteBuffer.allocate(2 * COPY_BYTES);
    for (int copy = 0; copy < 2; copy++) {
      int at = copy * COPY_BYTES;
      bytes.putLong(at + ID_AT, lastIncluded.index());
      bytes.putLong(at + ID_AT + Long.BYTES, lastIncluded.term());
      bytes
          .putLong(at, MAGIC)
          .putInt(at + 8, VERSION)
          .putInt(at + 12, RecordFormat.crc(bytes, at + ID_AT, at + COPY_BYTES));
    }
    try (DiskFile file = disk.create(NAME, bytes.capacity())) {
      file.write(bytes, 0);
      file.sync();
    }
    disk.syncDirectory();
  }

  /**
   * The last entry of the snapshot that is being installed; null if there is none, or if a crash
   * left the record incomplete.
   */
  static @Nullable EntryId read(Disk disk) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(2 * COPY_BYTES);
    try (DiskFile file = disk.open(NAME)) {
      file.read(bytes, 0);
    } catch (NoSuchFileException e) {
      return null;
    }
    for (int at = 0; at + COPY_BYTES <= bytes.position(); at += COPY_BYTES) {
      boolean isIntact =
          bytes.getLong(at) == MAGIC
              && bytes.getInt(at + 8) == VERSION
              && bytes.getInt(at + 12) == RecordFormat.crc(bytes, at + ID_AT, at + COPY_BYTES);
      if (isIntact) {
        return new EntryId(bytes.getLong(at + ID_AT), bytes.getLong(at + ID_AT + Long.BYTES));
      }
    }
    return null;
  }

  /** Removes the record, if there is one; durable when this returns. */
  static void remove(Disk disk) throws IOException {
    if (disk.list().contains(NAME)) {
      disk.delete(NAME);
      disk.syncDirectory();
    }
  }
}
