package dev.palisade.kv.migration.bbolt;

import static dev.palisade.kv.migration.bbolt.BoltLayout.MAGIC;
import static dev.palisade.kv.migration.bbolt.BoltLayout.META_BYTES;
import static dev.palisade.kv.migration.bbolt.BoltLayout.PAGE_HEADER_BYTES;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import org.jspecify.annotations.Nullable;

/**
 * The meta page that counts.
 *
 * @param pages all pages in use have lower ids
 * @param isAlone whether the other meta page, which may be the newer one, is damaged
 */
record BoltMeta(int pageBytes, long rootPage, long pages, long transaction, boolean isAlone) {
  private static final int LEAST_PAGE_BYTES = 1 << 10;
  private static final int MOST_PAGE_BYTES = 1 << 20;

  /** Reads it, and checks that the file has all its pages. */
  static BoltMeta newestOf(FileChannel file) throws IOException {
    BoltMeta first = at(file, 0);
    BoltMeta second = first == null ? searchSecond(file) : at(file, first.pageBytes);
    BoltMeta newest =
        first == null || (second != null && second.transaction > first.transaction)
            ? second
            : first;
    if (newest == null) {
      throw new IOException(whyNone(file));
    }
    if (file.size() < newest.pages * newest.pageBytes) {
      throw new IOException(
          "it is cut off: it has %,d of %,d bytes; copy or save it again"
              .formatted(file.size(), newest.pages * newest.pageBytes));
    }
    return new BoltMeta(
        newest.pageBytes,
        newest.rootPage,
        newest.pages,
        newest.transaction,
        first == null || second == null);
  }

  /** Whether the file has any trace of one. */
  static boolean isIn(FileChannel file) throws IOException {
    int magic = read(file, 0).getInt(0);
    return magic == MAGIC || magic == Integer.reverseBytes(MAGIC) || searchSecond(file) != null;
  }

  private static @Nullable BoltMeta searchSecond(FileChannel file) throws IOException {
    for (int bytes = LEAST_PAGE_BYTES; bytes <= MOST_PAGE_BYTES; bytes *= 2) {
      BoltMeta found = at(file, bytes);
      if (found != null && found.pageBytes == bytes) {
        return found;
      }
    }
    return null;
  }

  private static @Nullable BoltMeta at(FileChannel file, int position) throws IOException {
    ByteBuffer meta = read(file, position);
    int pageBytes = meta.getInt(8);
    long pages = meta.getLong(40);
    boolean isValid =
        meta.getInt(0) == MAGIC
            && meta.getInt(4) == BoltLayout.VERSION
            && meta.getLong(56) == BoltLayout.checksum(meta)
            && pageBytes >= LEAST_PAGE_BYTES
            && pageBytes <= MOST_PAGE_BYTES
            && pages > 0
            && pages < Integer.MAX_VALUE;
    return isValid
        ? new BoltMeta(pageBytes, meta.getLong(16), pages, meta.getLong(48), true)
        : null;
  }

  private static String whyNone(FileChannel file) throws IOException {
    ByteBuffer meta = read(file, 0);
    if (file.size() < 2 * LEAST_PAGE_BYTES) {
      return "it is cut off: it has only %,d bytes; copy or save it again".formatted(file.size());
    }
    if (meta.getInt(0) == Integer.reverseBytes(MAGIC)) {
      return "it comes from a big-endian machine; copy the keys with 'etcdctl make-mirror'";
    }
    if (meta.getInt(0) != MAGIC) {
      return "it is not a bbolt database";
    }
    return meta.getInt(4) != BoltLayout.VERSION
        ? "it has version %d of bbolt's format, and this program reads %d"
            .formatted(meta.getInt(4), BoltLayout.VERSION)
        : "it is damaged: neither meta page matches its checksum; use another copy";
  }

  /** Zeros if the file ends before. */
  private static ByteBuffer read(FileChannel file, int position) throws IOException {
    int from = position + PAGE_HEADER_BYTES;
    return file.size() < from + META_BYTES
        ? ByteBuffer.allocate(META_BYTES)
        : BoltFile.read(file, from, META_BYTES);
  }
}
