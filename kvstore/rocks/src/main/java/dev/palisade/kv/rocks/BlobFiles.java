package dev.palisade.kv.rocks;

import dev.palisade.kv.state.store.StateDamagedException;
import java.io.EOFException;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.zip.CRC32C;

/**
 * The files in which RocksDB keeps long values (rocksdb/db/blob/blob_log_format.h). Like a table,
 * such a file is durable before it is used, and never changes. RocksDB checks a value when it reads
 * it, but offers no check of a whole file.
 */
final class BlobFiles {
  /** Magic number, version 1, column family 0, no flags, LZ4, and no times of expiry. */
  private static final byte[] HEADER =
      Arrays.copyOf(
          HexFormat.of().parseHex("378f2400" + "01000000" + "00000000" + "00" + "04"), 30);

  /** Of the head of a record, and of the footer. */
  private static final int FRAME_BYTES = 32;

  // A head has the lengths of key and value, a time, its own checksum, and that of key and value.
  private static final int AT_HEAD_CHECKSUM = 24;
  // The footer has the magic number, the number of records, two times, and its own checksum.
  private static final int AT_LAST_CHECKSUM = 28;
  private static final int CHUNK_BYTES = 256 << 10;

  private final FileChannel file;
  private final ByteBuffer chunk;
  private final CRC32C crc = new CRC32C();

  private BlobFiles(FileChannel file, ByteBuffer chunk) {
    this.file = file;
    this.chunk = chunk.order(ByteOrder.LITTLE_ENDIAN).limit(0);
  }

  static boolean isBlob(String name) {
    return name.endsWith(".blob");
  }

  /**
   * Compares all bytes of a file with their checksums, and returns the number of its values.
   *
   * @throws StateDamagedException if one differs from what was written
   */
  static long verify(Path path) throws IOException {
    try (FileChannel file = FileChannel.open(path);
        Arena memory = Arena.ofConfined()) {
      long values = new BlobFiles(file, memory.allocate(CHUNK_BYTES).asByteBuffer()).countValues();
      if (values < 0) {
        throw new StateDamagedException(path + " does not match its checksums", null);
      }
      return values;
    }
  }

  /** Negative for a damaged file. */
  private long countValues() throws IOException {
    long left = file.size() - HEADER.length - FRAME_BYTES;
    if (left < 0 || !next(HEADER.length).equals(ByteBuffer.wrap(HEADER))) {
      return -1;
    }
    long values = 0;
    for (; left > 0; values++) {
      ByteBuffer head = next(FRAME_BYTES);
      long bytes = head.getLong(0) + head.getLong(Long.BYTES);
      int expected = head.getInt(AT_LAST_CHECKSUM);
      left -= FRAME_BYTES + bytes;
      if (!isIntact(head, AT_HEAD_CHECKSUM) || left < 0 || checksumOfNext(bytes) != expected) {
        return -1;
      }
    }
    ByteBuffer footer = next(FRAME_BYTES);
    return footer.getLong(Integer.BYTES) == values && isIntact(footer, AT_LAST_CHECKSUM)
        ? values
        : -1;
  }

  private boolean isIntact(ByteBuffer frame, int atChecksum) {
    int expected = frame.getInt(atChecksum);
    crc.update(frame.limit(atChecksum));
    return takeChecksum() == expected;
  }

  private int checksumOfNext(long bytes) throws IOException {
    for (long left = bytes; left > 0; left -= CHUNK_BYTES) {
      crc.update(next((int) Math.min(left, CHUNK_BYTES)));
    }
    return takeChecksum();
  }

  /** RocksDB stores a checksum rotated, and with a constant added. */
  private int takeChecksum() {
    int masked = Integer.rotateRight((int) crc.getValue(), 15) + 0xa282ead8;
    crc.reset();
    return masked;
  }

  /** Valid until the next call. */
  private ByteBuffer next(int bytes) throws IOException {
    while (chunk.remaining() < bytes) {
      if (file.read(chunk.compact()) < 0) {
        throw new EOFException("a blob file became shorter while it was read");
      }
      chunk.flip();
    }
    int at = chunk.position();
    return chunk.position(at + bytes).slice(at, bytes).order(ByteOrder.LITTLE_ENDIAN);
  }
}
