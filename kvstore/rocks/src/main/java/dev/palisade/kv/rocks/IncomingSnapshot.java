package dev.palisade.kv.rocks;

import dev.palisade.kv.rocks.SnapshotManifest.State;
import dev.palisade.kv.state.StateSummary;
import dev.palisade.raft.Invariant;
import dev.palisade.raft.Snapshot;
import dev.palisade.raft.replica.spi.SnapshotStore.Incoming;
import dev.palisade.raft.replica.spi.SnapshotStore.Part;
import dev.palisade.raft.replica.spi.SnapshotStore.Want;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A snapshot that is being fetched, in a folder with its future manifest. The parts are written one
 * after the other, each from its beginning. So the lengths of the files show the progress, even
 * after a restart. Not thread-safe.
 */
final class IncomingSnapshot implements Incoming {
  private static final Logger LOG = LoggerFactory.getLogger("palisade.snapshots");

  /**
   * Such a part is checked when it has arrived. At the end, that could take so long that the sender
   * drops the log after the snapshot.
   */
  private static final long LONG_PART_BYTES = 1 << 20;

  private final SnapshotFolder snapshots;
  private final Path folder;
  private final SnapshotManifest wanted;
  private final List<Part> unchecked;
  private int part;
  private long offset;

  private IncomingSnapshot(SnapshotFolder snapshots, Path folder, SnapshotManifest wanted) {
    this.snapshots = snapshots;
    this.folder = folder;
    this.wanted = wanted;
    unchecked = new ArrayList<>(wanted.parts());
  }

  /**
   * Continues if the folder already has some of these parts, otherwise starts from the beginning.
   */
  static IncomingSnapshot begin(
      SnapshotFolder snapshots, Path folder, Snapshot of, List<Part> parts) throws IOException {
    SnapshotManifest.check(parts);
    // It gets a name of this node, whatever its sender calls it.
    Snapshot snapshot =
        new Snapshot(
            of.lastIncluded(), of.membership(), SnapshotManifest.nameOf(of.lastIncluded()));
    SnapshotManifest wanted = new SnapshotManifest(snapshot, State.UNKNOWN, parts);
    if (!isOf(folder, wanted)) {
      DurableFiles.delete(folder);
      DurableFiles.createFolder(folder);
      DurableFiles.replace(folder.resolve(SnapshotManifest.NAME), wanted.encode());
    }
    IncomingSnapshot incoming = new IncomingSnapshot(snapshots, folder, wanted);
    incoming.findPlace();
    return incoming;
  }

  /** Removes a partly received snapshot if it is not newer than the existing one. */
  static void dropUnlessNewer(Path folder, @Nullable Snapshot newest) throws IOException {
    try {
      if (Files.exists(folder)
          && newest != null
          && SnapshotFiles.read(folder).snapshot().index() <= newest.index()) {
        DurableFiles.delete(folder);
      }
    } catch (IOException e) {
      DurableFiles.delete(folder); // Nobody can continue it.
    }
  }

  private static boolean isOf(Path folder, SnapshotManifest wanted) {
    try {
      return SnapshotFiles.read(folder).equals(wanted);
    } catch (IOException e) {
      return false;
    }
  }

  private void findPlace() throws IOException {
    long had = 0;
    for (part = 0; part < wanted.parts().size(); part++) {
      Path file = file(wanted.parts().get(part));
      offset = Files.exists(file) ? Files.size(file) : 0;
      if (offset > wanted.parts().get(part).bytes()) {
        Files.delete(file);
        offset = 0;
      }
      had += offset;
      if (offset < wanted.parts().get(part).bytes() || !Files.exists(file)) {
        break;
      }
    }
    skipWhole();
    LOG.info(
        "fetching snapshot {}: received {} of {} bytes",
        wanted.snapshot().reference(),
        had,
        wanted.totalBytes());
  }

  @Override
  public @Nullable Want next() {
    if (part == wanted.parts().size()) {
      return null;
    }
    Part current = wanted.parts().get(part);
    return new Want(current.name(), offset, current.bytes() - offset);
  }

  @Override
  public void write(ByteBuffer bytes) throws IOException {
    Part current = wanted.parts().get(part);
    if (bytes.remaining() > current.bytes() - offset) {
      throw new IllegalArgumentException(
          bytes.remaining() + " bytes at " + offset + " exceed what is missing of " + current);
    }
    ByteBuffer source = bytes.duplicate();
    try (FileChannel channel =
        FileChannel.open(file(current), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      while (source.hasRemaining()) {
        offset += channel.write(source, offset);
      }
    }
    Invariant.check(
        offset <= current.bytes(),
        "a part has its announced size at most: %d of %d bytes",
        offset,
        current.bytes());
    if (offset == current.bytes()) {
      DurableFiles.sync(file(current));
      if (current.bytes() >= LONG_PART_BYTES
          && SnapshotFiles.defect(folder, List.of(current)) == null) {
        unchecked.remove(current);
      }
      part++;
      offset = 0;
      skipWhole();
    }
  }

  /** Empty parts have no bytes to wait for. */
  private void skipWhole() throws IOException {
    while (part < wanted.parts().size() && wanted.parts().get(part).bytes() == 0) {
      Path file = file(wanted.parts().get(part));
      Files.deleteIfExists(file);
      Files.createFile(file);
      DurableFiles.sync(file);
      part++;
      offset = 0;
    }
  }

  @Override
  public boolean finish() throws IOException {
    Invariant.check(
        part == wanted.parts().size(),
        "only a complete snapshot is finished: %d of %d parts",
        part,
        wanted.parts().size());
    String defect = SnapshotFiles.defect(folder, unchecked);
    SnapshotManifest whole = defect == null ? whole() : null;
    if (whole == null) {
      LOG.error(
          "dropping the received snapshot {}, which is damaged: {}",
          wanted.snapshot().reference(),
          defect == null ? "its files do not hold that state" : defect);
      DurableFiles.delete(folder);
      return false;
    }
    snapshots.add(whole, folder, true);
    return true;
  }

  /** The manifest with the state that its files contain; null if they do not match the snapshot. */
  private @Nullable SnapshotManifest whole() {
    try {
      StateSummary summary = SnapshotFiles.summary(folder);
      return summary.applied().equals(wanted.snapshot().lastIncluded())
          ? wanted.withState(SnapshotFiles.stateOf(summary))
          : null;
    } catch (IOException e) {
      LOG.error("cannot open the received snapshot: {}", e.getMessage());
      return null;
    }
  }

  private Path file(Part of) {
    return folder.resolve(of.name());
  }
}
