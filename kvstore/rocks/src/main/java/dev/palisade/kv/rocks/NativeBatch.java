package dev.palisade.kv.rocks;

import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * One write to RocksDB, gathered outside the heap from parts of an array. It allocates nothing for
 * a row. Only the thread that has created it may use it.
 */
final class NativeBatch implements AutoCloseable {
  private static final int FIRST_BYTES = 4 << 10;

  /** RocksDB's sequence number and count of rows. */
  private static final int HEADER_BYTES = 12;

  private final WriteBatch rows;
  private final Arena memory = Arena.ofConfined();
  private ByteBuffer key = memory.allocate(FIRST_BYTES).asByteBuffer();
  private ByteBuffer value = memory.allocate(FIRST_BYTES).asByteBuffer();

  /**
   * @param expectedBytes of all rows; beyond them, RocksDB moves the rows to a larger place
   */
  NativeBatch(int expectedBytes) {
    rows = new WriteBatch(HEADER_BYTES + expectedBytes);
  }

  void put(byte[] from, int keyAt, int keyBytes, int valueAt, int valueBytes)
      throws RocksDBException {
    key = filled(key, from, keyAt, keyBytes);
    value = filled(value, from, valueAt, valueBytes);
    rows.put(key, value);
  }

  void delete(byte[] from, int keyAt, int keyBytes) throws RocksDBException {
    key = filled(key, from, keyAt, keyBytes);
    rows.delete(key);
  }

  private ByteBuffer filled(ByteBuffer old, byte[] from, int at, int bytes) {
    ByteBuffer buffer =
        bytes <= old.capacity()
            ? old
            : memory.allocate(Math.max(bytes, 2L * old.capacity())).asByteBuffer();
    return buffer.clear().put(from, at, bytes).flip();
  }

  void writeTo(RocksDB db, WriteOptions options) throws RocksDBException {
    db.write(options, rows);
  }

  @Override
  public void close() {
    rows.close();
    memory.close();
  }
}
