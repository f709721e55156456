package dev.palisade.kv.backup.file;

import dev.palisade.kv.rocks.DurableFiles;
import dev.palisade.kv.rocks.RocksState;
import dev.palisade.kv.rocks.SnapshotManifest;
import dev.palisade.raft.Invariant;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.replica.spi.SnapshotStore.Part;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Writes a backup while its bytes arrive, and checks each part. Until {@link #finish} it has a
 * temporary name, so a file with the final name is always complete. Not thread-safe.
 */
public final class BackupWriter implements AutoCloseable {
  private static final int CHUNK_BYTES = 1 << 20;

  private final Path target;
  private final Path draft;
  private final SnapshotManifest manifest;
  private final FileChannel channel;
  private final BackupOutput output;
  private int part;
  private long inPart;
  private CRC32C crc = new CRC32C();
  private boolean finished;

  private BackupWriter(Path target, Path draft, SnapshotManifest manifest, @Nullable BackupKey key)
      throws IOException {
    this.target = target;
    this.draft = draft;
    this.manifest = manifest;
    channel =
        FileChannel.open(
            draft,
            StandardOpenOption.CREATE,
            StandardOpenOption.TRUNCATE_EXISTING,
            StandardOpenOption.WRITE);
    output = new BackupOutput(channel, key);
  }

  /** Begins a backup; {@link #finish} replaces an existing file with that name. */
  public static BackupWriter begin(Path target, BackupHeader header) throws IOException {
    return begin(target, header, null);
  }

  /** The same, encrypted with this key unless it is null. */
  public static BackupWriter begin(Path target, BackupHeader header, @Nullable BackupKey key)
      throws IOException {
    Path draft = target.resolveSibling(target.getFileName() + ".partial");
    BackupWriter writer = new BackupWriter(target, draft, header.manifest(), key);
    writer.output.write(header.encode());
    writer.endParts();
    return writer;
  }

  /**
   * Writes the next bytes of the parts, which follow each other without gaps.
   *
   * @throws IOException if the disk fails, or a part does not match the manifest
   */
  public void write(ByteBuffer bytes) throws IOException {
    while (bytes.hasRemaining()) {
      if (part == manifest.parts().size()) {
        throw new IOException("received more bytes than the snapshot has");
      }
      long left = manifest.parts().get(part).bytes() - inPart;
      ByteBuffer piece = bytes.slice(bytes.position(), (int) Math.min(left, bytes.remaining()));
      bytes.position(bytes.position() + piece.remaining());
      crc.update(piece.duplicate());
      inPart += piece.remaining();
      output.write(piece);
      endParts();
    }
  }

  /**
   * Makes the file durable and gives it its name.
   *
   * @throws IOException if the disk fails, or bytes are missing
   */
  public void finish() throws IOException {
    if (part < manifest.parts().size()) {
      throw new IOException("only a part of the snapshot arrived; save it again");
    }
    Invariant.check(
        inPart == 0, "a backup ends after a whole part: %d bytes of part %d", inPart, part);
    output.write(ByteBuffer.allocate(Long.BYTES).putLong(0, BackupHeader.END));
    output.finish();
    channel.force(true);
    channel.close();
    DurableFiles.rename(draft, target);
    finished = true;
  }

  /** Ends the complete parts, including empty ones. */
  private void endParts() throws IOException {
    while (part < manifest.parts().size() && inPart == manifest.parts().get(part).bytes()) {
      Part current = manifest.parts().get(part);
      if ((int) crc.getValue() != current.crc32c()) {
        throw new IOException(
            "part "
                + current.name()
                + " arrived damaged: its checksum does not match; save the snapshot again");
      }
      part++;
      inPart = 0;
      crc = new CRC32C();
    }
  }

  /** Removes the file, unless it was finished. */
  @Override
  public void close() throws IOException {
    channel.close();
    if (!finished) {
      DurableFiles.delete(draft);
    }
  }

  /** Saves a state that belongs to no cluster. */
  public static void save(RocksState state, Path file, @Nullable BackupKey key) throws IOException {
    String reference = state.take(Membership.ofVoters(List.of(new NodeId(1)))).reference();
    SnapshotManifest manifest = SnapshotManifest.decode(state.manifest(reference).orElseThrow());
    try (BackupWriter writer =
        begin(file, new BackupHeader(0, 0, System.currentTimeMillis(), manifest), key)) {
      for (Part part : manifest.parts()) {
        for (long at = 0; at < part.bytes(); at += CHUNK_BYTES) {
          writer.write(state.read(reference, part.name(), at, CHUNK_BYTES).orElseThrow());
        }
      }
      writer.finish();
    }
  }
}
