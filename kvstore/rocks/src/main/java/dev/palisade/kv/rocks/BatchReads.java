package dev.palisade.kv.rocks;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ByteBufferGetStatus;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/**
 * Looks up many short rows in one call, which shares the search through the filters of each file.
 * RocksJava's simpler method returns null for a row that it failed to read, as for an absent one;
 * only the one with buffers tells them apart. Thread-safe.
 */
final class BatchReads {
  private static final int MOST_ROWS = 128;
  private static final int MOST_KEY_BYTES = 256;
  private static final int MOST_VALUE_BYTES = 64;

  private final RocksDB db;
  private final Function<byte[], byte @Nullable []> single;
  private final List<ByteBuffer> keyBuffers = new ArrayList<>();
  private final List<ByteBuffer> valueBuffers = new ArrayList<>();

  /**
   * @param single reads a row that is too long, or whose read has failed; it throws the failure
   */
  BatchReads(RocksDB db, Function<byte[], byte @Nullable []> single) {
    this.db = db;
    this.single = single;
  }

  synchronized List<byte @Nullable []> read(List<byte[]> keys) throws RocksDBException {
    List<byte @Nullable []> values = new ArrayList<>(keys.size());
    for (int from = 0; from < keys.size(); from += MOST_ROWS) {
      List<byte[]> some = keys.subList(from, Math.min(keys.size(), from + MOST_ROWS));
      List<ByteBufferGetStatus> found = lookUp(some);
      for (int i = 0; i < some.size(); i++) {
        values.add(valueOf(some.get(i), found.get(i)));
      }
    }
    return values;
  }

  private List<ByteBufferGetStatus> lookUp(List<byte[]> keys) throws RocksDBException {
    while (keyBuffers.size() < keys.size()) {
      keyBuffers.add(ByteBuffer.allocateDirect(MOST_KEY_BYTES));
      valueBuffers.add(ByteBuffer.allocateDirect(MOST_VALUE_BYTES));
    }
    for (int i = 0; i < keys.size(); i++) {
      byte[] key = keys.get(i);
      keyBuffers.get(i).clear().put(key, 0, Math.min(key.length, MOST_KEY_BYTES)).flip();
      valueBuffers.get(i).clear();
    }
    return db.multiGetByteBuffers(
        keyBuffers.subList(0, keys.size()), valueBuffers.subList(0, keys.size()));
  }

  private byte @Nullable [] valueOf(byte[] key, ByteBufferGetStatus found) {
    Status.Code code = found.status.getCode();
    if (key.length > MOST_KEY_BYTES) {
      return single.apply(key);
    }
    if (code == Status.Code.Ok && found.requiredSize <= MOST_VALUE_BYTES) {
      byte[] value = new byte[found.requiredSize];
      found.value.get(0, value);
      return value;
    }
    return code == Status.Code.NotFound ? null : single.apply(key);
  }
}
