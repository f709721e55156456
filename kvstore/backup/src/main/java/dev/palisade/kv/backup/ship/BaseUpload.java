package dev.palisade.kv.backup.ship;

import dev.palisade.kv.backup.archive.Archive;
import dev.palisade.kv.backup.archive.Base;
import dev.palisade.kv.backup.archive.Names;
import dev.palisade.raft.replica.spi.SnapshotStore;
import dev.palisade.raft.replica.spi.SnapshotStore.Part;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.zip.CRC32C;

/** Sends one snapshot, a chunk at a time. After a failure, it continues with the same chunk. */
final class BaseUpload {
  /** The chunks of 20 GiB; files beyond them are sent again. */
  private static final int LISTED = 10_000;

  private final ArchivedState.Held held;
  private final Base.Contents contents;
  private final ArrayDeque<Base.StoredFile> unsent = new ArrayDeque<>();
  private final CRC32C crc = new CRC32C();
  private int chunk;

  /**
   * @param previous the files of the last base, if this node sent it in this term
   */
  BaseUpload(ArchivedState.Held held, List<Base.StoredFile> previous) {
    this.held = held;
    List<Base.StoredFile> files = new ArrayList<>();
    for (Part part : held.parts()) {
      Optional<Base.StoredFile> same =
          previous.stream().filter(each -> each.part().equals(part)).findFirst();
      files.add(same.orElse(new Base.StoredFile(part, held.snapshot().index())));
      if (same.isEmpty() && part.bytes() > 0) {
        unsent.add(files.getLast());
      }
    }
    contents = new Base.Contents(held.description(), files);
  }

  /** Leaves out the files that the target has lost, for example by a rule that deletes old ones. */
  static List<Base.StoredFile> stillThere(List<Base.StoredFile> files, Archive archive)
      throws IOException {
    List<Base.StoredFile> there = new ArrayList<>();
    for (long origin : files.stream().mapToLong(Base.StoredFile::origin).distinct().toArray()) {
      TreeSet<String> names = new TreeSet<>();
      archive
          .list(Names.FILES, Names.of(Names.FILES, origin), LISTED)
          .forEach(item -> names.add(item.name()));
      files.stream()
          .filter(file -> file.origin() == origin && names.containsAll(file.chunks()))
          .forEach(there::add);
    }
    return there;
  }

  Base base() {
    return new Base(held.snapshot().index(), held.hlc());
  }

  Base.Contents contents() {
    return contents;
  }

  boolean hasSentFiles() {
    return unsent.isEmpty();
  }

  /** Sends the next chunk; returns false if the snapshot is gone or damaged. */
  boolean sendNext(SnapshotStore snapshots, Archive archive) throws IOException {
    Part part = unsent.getFirst().part();
    List<String> names = unsent.getFirst().chunks();
    Optional<ByteBuffer> read =
        snapshots.read(
            held.snapshot().reference(),
            part.name(),
            (long) chunk * Base.CHUNK_BYTES,
            Base.CHUNK_BYTES);
    if (read.isEmpty()) {
      return false;
    }
    byte[] bytes = new byte[read.get().remaining()];
    read.get().get(bytes);
    archive.put(names.get(chunk), bytes);
    crc.update(bytes);
    if (++chunk < names.size()) {
      return true;
    }
    boolean isIntact = (int) crc.getValue() == part.crc32c();
    unsent.removeFirst();
    chunk = 0;
    crc.reset();
    return isIntact;
  }

  void release() {
    held.release().run();
  }
}
