package dev.palisade.kv.rocks;

import dev.palisade.raft.replica.spi.SnapshotStore.Part;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.zip.CRC32C;

/** Compares the parts of a snapshot with their checksums while they are sent. Thread-safe. */
final class SentParts {
  private static final class Progress {
    final Part part;
    final CRC32C crc = new CRC32C();
    long bytes;

    Progress(Part part) {
      this.part = part;
    }
  }

  private final Map<String, Progress> byName = new HashMap<>();

  SentParts(List<Part> parts) {
    parts.forEach(part -> byName.put(part.name(), new Progress(part)));
  }

  /**
   * Takes what a read has returned, and leaves the buffer as it is; returns false if the part is
   * damaged.
   */
  synchronized boolean add(String name, long offset, ByteBuffer read) {
    Progress sent = Objects.requireNonNull(byName.get(name));
    if (!read.hasRemaining()) {
      return offset >= sent.part.bytes();
    }
    // Of several readers, the one that is furthest counts.
    if (offset <= sent.bytes && sent.bytes < offset + read.remaining()) {
      sent.crc.update(read.slice().position((int) (sent.bytes - offset)));
      sent.bytes = offset + read.remaining();
    }
    if (sent.bytes < sent.part.bytes()) {
      return true;
    }
    byName.put(name, new Progress(sent.part));
    return (int) sent.crc.getValue() == sent.part.crc32c();
  }
}
