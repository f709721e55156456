package dev.palisade.kv.backup.archive;

import java.io.IOException;
import java.io.OutputStream;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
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
      long expected =
          Math.min(Base.CHUNK_BYTES, file.part().bytes() - (long) number * Base.CHUNK_BYTES);
      if (chunk.length != expected) {
        throw new Archive.DamagedException(
            names.get(number),
            "is damaged: it has " + chunk.length + " bytes instead of " + expected);
      }
      crc.update(chunk);
      out.write(chunk);
    }
    if (!names.isEmpty() && (int) crc.getValue() != file.part().crc32c()) {
      throw new Archive.DamagedException(
          names.getFirst(), "begins a file whose checksum does not match");
    }
  }

  /**
   * Checks names and sizes by listings.
   *
   * @throws Archive.DamagedException for the oldest chunk that is missing or cut
   */
  static void requireListed(Archive archive, Base.Contents contents) throws IOException {
    Set<String> lacking = contents.lackingChunks(archive);
    if (!lacking.isEmpty()) {
      throw new Archive.DamagedException(Collections.min(lacking), "is missing or cut");
    }
  }
}
