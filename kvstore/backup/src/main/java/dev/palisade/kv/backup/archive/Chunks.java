package dev.palisade.kv.backup.archive;

import java.io.IOException;
import java.io.OutputStream;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/** Reads and checks the chunks of a base's files. */
public final class Chunks {
  private Chunks() {}

  /** Damage to an older file rules out more bases, so it is best found first. */
  public static List<Base.StoredFile> oldestFirst(List<Base.StoredFile> files) {
    return files.stream().sorted(Comparator.comparingLong(Base.StoredFile::origin)).toList();
  }

  /**
   * Reads a file.
   *
   * @throws Archive.DamagedException if a chunk is missing or damaged
   */
  public static void copy(Archive archive, Base.StoredFile file, OutputStream out)
      throws IOException {
    CRC32C crc = new CRC32C();
    List<String> names = file.chunks();
    for (int number = 0; number < names.size(); number++) {
      byte[] chunk = archive.get(names.get(number));
      requireSize(names.get(number), chunk.length, bytesOf(file, number));
      crc.update(chunk);
      out.write(chunk);
    }
    if (!names.isEmpty() && (int) crc.getValue() != file.part().crc32c()) {
      throw new Archive.DamagedException(
          names.getFirst(), "begins a file whose checksum does not match");
    }
  }

  /**
   * Checks names and sizes, with a listing for each origin.
   *
   * @throws Archive.DamagedException for the oldest chunk that is missing or cut
   */
  static void requireListed(Archive archive, List<Base.StoredFile> files) throws IOException {
    TreeMap<Long, TreeMap<String, Long>> byOrigin = new TreeMap<>();
    for (Base.StoredFile file : files) {
      List<String> names = file.chunks();
      for (int number = 0; number < names.size(); number++) {
        byOrigin
            .computeIfAbsent(file.origin(), _ -> new TreeMap<>())
            .put(names.get(number), bytesOf(file, number));
      }
    }
    for (var origin : byOrigin.entrySet()) {
      Listing<Archive.Item> listed =
          new Listing<Archive.Item>(archive, Names.FILES, origin.getKey(), item -> item);
      for (var chunk : origin.getValue().entrySet()) {
        Archive.Item item = listed.next();
        while (item != null && item.name().compareTo(chunk.getKey()) < 0) {
          item = listed.next();
        }
        if (item == null || !item.name().equals(chunk.getKey())) {
          throw new Archive.DamagedException(chunk.getKey(), "is missing");
        }
        requireSize(item.name(), item.bytes(), chunk.getValue());
      }
    }
  }

  private static long bytesOf(Base.StoredFile file, long number) {
    return Math.min(Base.CHUNK_BYTES, file.part().bytes() - number * Base.CHUNK_BYTES);
  }

  private static void requireSize(String name, long bytes, long expected)
      throws Archive.DamagedException {
    if (bytes != expected) {
      throw new Archive.DamagedException(
          name, "is damaged: it has " + Math.max(0, bytes) + " bytes instead of " + expected);
    }
  }
}
