package dev.palisade.kv.backup.ship;

import dev.palisade.kv.backup.archive.Archive;
import dev.palisade.kv.backup.archive.Base;
import dev.palisade.raft.replica.spi.SnapshotStore.Part;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;

/** Sends one snapshot, a chunk at a time. After a failure, it continues with the same chunk. */
final class BaseUpload {

  private final Source.Held held;
  private final Base.Contents contents;
  private final ArrayDeque<Base.StoredFile> unsent = new ArrayDeque<>();
  private final CRC32C crc = new CRC32C();
  private final List<Base.StoredFile> broken;
  private int chunk;

  /**
   * @param previous the files of the last base, if this node sent it in this term
   * @param broken files that the archive has lost; those that this snapshot has too are sent again
   */
  BaseUpload(Source.Held held, List<Base.StoredFile> previous, List<Base.StoredFile> broken) {
    this.held = held;
    this.broken = List.copyOf(broken);
    broken.stream().filter(file -> held.parts().contains(file.part())).forEach(unsent::add);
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
  boolean sendNext(Source source, Archive archive, Damage damage) throws IOException {
    Part part = unsent.getFirst().part();
    List<String> names = unsent.getFirst().chunks();
    if (chunk == 0 && broken.contains(unsent.getFirst()) && !isIntact(source, part)) {
      return false; // Its bytes would replace chunks that earlier bases need.
    }
    Optional<ByteBuffer> read =
        source.readFile(held, part.name(), (long) chunk * Base.CHUNK_BYTES, Base.CHUNK_BYTES);
    if (read.isEmpty()) {
      names.subList(0, chunk).forEach(damage::spoil); // No checksum has covered them.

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
    names.forEach(isIntact ? damage::unspoil : damage::spoil);
    unsent.removeFirst();
    chunk = 0;
    crc.reset();
    return isIntact;
  }

  private boolean isIntact(Source source, Part part) throws IOException {
    CRC32C found = new CRC32C();
    for (long at = 0; at < part.bytes(); at += Base.CHUNK_BYTES) {
      source.readFile(held, part.name(), at, Base.CHUNK_BYTES).ifPresent(found::update);
    }
    return (int) found.getValue() == part.crc32c();
  }

  void release() {
    held.release().run();
  }
}
