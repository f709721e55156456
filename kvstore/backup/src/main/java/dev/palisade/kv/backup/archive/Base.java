package dev.palisade.kv.backup.archive;

import dev.palisade.raft.replica.spi.SnapshotStore.Part;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;

/**
 * A snapshot in an archive. Its object lists its files, and is written after them.
 *
 * @param index of the last entry in it
 * @param hlc the timestamp of that entry
 */
public record Base(long index, long hlc) {
  /** A file is stored in chunks of this size. Part of the format. */
  public static final int CHUNK_BYTES = 2 << 20;

  private static final int LISTED = 1_000;

  /**
   * A file of a snapshot.
   *
   * @param origin the index of the base with which it was sent
   */
  public record StoredFile(Part part, long origin) {
    /** The names of its chunks. */
    public List<String> chunks() {
      return LongStream.range(0, Math.ceilDiv(part.bytes(), CHUNK_BYTES))
          .mapToObj(
              number ->
                  Names.of(Names.FILES, origin, Integer.toUnsignedLong(part.crc32c()), number)
                      + "-"
                      + part.name())
          .toList();
    }
  }

  /**
   * What the object of a base holds.
   *
   * @param description the manifest of the snapshot
   */
  public record Contents(ByteBuffer description, List<StoredFile> files) {
    public long bytes() {
      return files.stream().mapToLong(file -> file.part.bytes()).sum();
    }

    /** The chunks that the archive does not list with their size. It skips those of other bases. */
    public Set<String> lackingChunks(Archive archive) throws IOException {
      TreeMap<String, Long> lacking = new TreeMap<>();
      for (StoredFile file : files) {
        long rest = file.part.bytes();
        for (String chunk : file.chunks()) {
          lacking.put(chunk, Math.min(rest, CHUNK_BYTES));
          rest -= CHUNK_BYTES;
        }
      }
      String after = "";
      for (String next = lacking.higherKey(after); next != null; next = lacking.higherKey(after)) {
        String justBefore = next.substring(0, next.length() - 1);
        List<Archive.Item> page =
            archive.list(Names.FILES, justBefore.compareTo(after) > 0 ? justBefore : after, LISTED);
        page.forEach(item -> lacking.remove(item.name(), item.bytes()));
        if (page.size() < LISTED) {
          break;
        }
        after = page.getLast().name();
      }
      return lacking.keySet();
    }
  }

  /** All of an archive, the oldest first. */
  public static List<Base> list(Archive archive) throws IOException {
    return listFrom(archive, 0);
  }

  /** Those from this index on, the oldest first. */
  public static List<Base> listFrom(Archive archive, long index) throws IOException {
    return archive.list(Names.BASES, Names.of(Names.BASES, index), Integer.MAX_VALUE).stream()
        .map(item -> Names.numbers(item.name()))
        .filter(numbers -> numbers.length == 2)
        .map(numbers -> new Base(numbers[0], numbers[1]))
        .toList();
  }

  public String name() {
    return Names.of(Names.BASES, index, hlc);
  }

  public void write(Archive archive, Contents contents) throws IOException {
    int bytes = 4 + contents.description.remaining();
    for (StoredFile file : contents.files) {
      bytes += 4 + file.part.name().length() + 8 + 4 + 8;
    }
    ByteBuffer all = ByteBuffer.allocate(bytes);
    all.putInt(contents.description.remaining()).put(contents.description.duplicate());
    for (StoredFile file : contents.files) {
      all.putInt(file.part.name().length()).put(StandardCharsets.US_ASCII.encode(file.part.name()));
      all.putLong(file.part.bytes()).putInt(file.part.crc32c()).putLong(file.origin);
    }
    archive.put(name(), all.array());
  }

  public Contents read(Archive archive) throws IOException {
    ByteBuffer all = ByteBuffer.wrap(archive.get(name()));
    try {
      ByteBuffer description = next(all);
      List<StoredFile> files = new ArrayList<>();
      while (all.hasRemaining()) {
        String name = StandardCharsets.US_ASCII.decode(next(all)).toString();
        long bytes = Objects.checkIndex(all.getLong(), 1L << 36);
        files.add(new StoredFile(new Part(name, bytes, all.getInt()), all.getLong()));
      }
      return new Contents(description, files);
    } catch (BufferUnderflowException | IndexOutOfBoundsException e) {
      throw new Archive.DamagedException(name(), "is not a list of files");
    }
  }

  private static ByteBuffer next(ByteBuffer all) {
    int bytes = all.getInt();
    ByteBuffer field = all.slice(all.position(), bytes);
    all.position(all.position() + bytes);
    return field;
  }
}
