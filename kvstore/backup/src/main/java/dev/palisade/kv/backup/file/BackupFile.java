package dev.palisade.kv.backup.file;

import dev.palisade.kv.rocks.DurableFiles;
import dev.palisade.kv.rocks.StateBuilder;
import dev.palisade.kv.state.StateSummary;
import dev.palisade.raft.replica.spi.SnapshotStore.Part;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** Reads a backup. Never writes to it. Not thread-safe. */
public final class BackupFile implements AutoCloseable {
  private static final int CHUNK_BYTES = 1 << 20;

  private final BackupInput input;
  private final BackupHeader header;
  private final long partsAt;

  private BackupFile(BackupInput input, BackupHeader header, long partsAt) {
    this.input = input;
    this.header = header;
    this.partsAt = partsAt;
  }

  /**
   * Opens a backup that is not encrypted, and reads its header.
   *
   * @throws IOException if it is unreadable or its header is damaged
   */
  public static BackupFile open(Path file) throws IOException {
    return open(file, null);
  }

  /**
   * The same for an encrypted backup, unless the key is null.
   *
   * @throws IOException also if the backup was not written with this key
   */
  public static BackupFile open(Path file, @Nullable BackupKey key) throws IOException {
    FileChannel channel = FileChannel.open(file, StandardOpenOption.READ);
    try {
      BackupInput input = BackupInput.of(channel, key);
      ByteBuffer fixed = input.read(0, BackupHeader.FIXED_BYTES);
      ByteBuffer all = input.read(0, BackupHeader.bytesOf(fixed));
      return new BackupFile(input, BackupHeader.decode(all), all.limit());
    } catch (IOException e) {
      channel.close();
      throw new IOException(file + ": " + e.getMessage(), e);
    }
  }

  public BackupHeader header() {
    return header;
  }

  /** What is wrong with the parts, or with the file after them; empty if the backup is intact. */
  public List<String> verify() throws IOException {
    List<String> defects = new ArrayList<>();
    long at = partsAt;
    for (Part part : header.manifest().parts()) {
      String defect = pass(part, at, null);
      if (defect != null) {
        defects.add(defect);
      }
      at += part.bytes();
    }
    String defect = defectOfEnd(at);
    if (defect != null) {
      defects.add(defect);
    }
    return defects;
  }

  private @Nullable String defectOfEnd(long at) throws IOException {
    boolean isPadded = input.size() == PaddedBackup.bytes(at);
    if (!isPadded && input.size() != at + Long.BYTES) {
      return "the backup has " + input.size() + " bytes instead of " + (at + Long.BYTES);
    }
    try {
      if (isPadded && !PaddedBackup.matchesItsDigest(input)) {
        return "the backup is damaged: the SHA-256 at its end does not match";
      }
      return defectOfEndMark(at);
    } catch (BackupInput.ForgedException e) {
      return e.getMessage();
    }
  }

  private @Nullable String defectOfEndMark(long at) throws IOException {
    return input.read(at, Long.BYTES).getLong(0) == BackupHeader.END
        ? null
        : "the end mark at byte " + at + " is damaged";
  }

  /**
   * Fills an empty state, and {@linkplain StateBuilder#check checks} it.
   *
   * @throws IOException if the disk fails, or the backup is damaged or has an unknown format
   */
  public StateSummary into(StateBuilder state) throws IOException {
    unpack(state.database());
    return state.check(header.manifest());
  }

  /** Writes the parts as files, durably. */
  private void unpack(Path folder) throws IOException {
    DurableFiles.createFolder(folder);
    long at = partsAt;
    for (Part part : header.manifest().parts()) {
      Path file = folder.resolve(part.name());
      try (FileChannel target =
          FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
        String defect = pass(part, at, target);
        if (defect != null) {
          throw new IOException(defect);
        }
        target.force(true);
      }
      at += part.bytes();
    }
    String defect = defectOfEndMark(at);
    if (defect != null) {
      throw new IOException(defect);
    }
    DurableFiles.sync(folder);
  }

  /** Reads a part, and copies it if there is a target; returns what is wrong. */
  private @Nullable String pass(Part part, long at, @Nullable FileChannel target)
      throws IOException {
    CRC32C crc = new CRC32C();
    for (long done = 0; done < part.bytes(); ) {
      ByteBuffer bytes;
      try {
        bytes = input.read(at + done, (int) Math.min(CHUNK_BYTES, part.bytes() - done));
      } catch (EOFException e) {
        return "part " + part.name() + " is cut off: the file ends within it";
      } catch (BackupInput.ForgedException e) {
        return "part " + part.name() + " cannot be decrypted: " + e.getMessage();
      }
      done += bytes.remaining();
      crc.update(bytes.duplicate());
      while (target != null && bytes.hasRemaining()) {
        target.write(bytes);
      }
    }
    return (int) crc.getValue() == part.crc32c()
        ? null
        : "part %s, bytes %d to %d of the backup, is damaged: its checksum does not match"
            .formatted(part.name(), at, at + part.bytes() - 1);
  }

  @Override
  public void close() throws IOException {
    input.close();
  }
}
