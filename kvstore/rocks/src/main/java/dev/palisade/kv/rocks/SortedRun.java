package dev.palisade.kv.rocks;

import java.util.Arrays;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.rocksdb.EnvOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileWriter;

/** Writes rows whose keys ascend into table files that RocksDB can ingest. Not thread-safe. */
final class SortedRun implements AutoCloseable {
  /** The writer keeps the index and the filter of a file in memory. */
  private static final long FILE_ROW_BYTES = 64 << 20;

  private final Options options;
  private final EnvOptions disk = new EnvOptions().setBytesPerSync(1 << 20);
  private final Supplier<String> newFile;
  private @Nullable SstFileWriter file;
  private long rowBytes;
  private byte[] last = {};

  SortedRun(Options options, Supplier<String> newFile) {
    this.options = options;
    this.newFile = newFile;
  }

  /** Whether this key is after all so far. */
  boolean takes(byte[] key) {
    return Arrays.compareUnsigned(key, last) > 0;
  }

  /**
   * @param value null for a deletion
   */
  void add(byte[] key, byte @Nullable [] value) throws RocksDBException {
    if (file == null) {
      file = new SstFileWriter(disk, options);
      file.open(newFile.get());
      rowBytes = 0;
    }
    if (value == null) {
      file.delete(key);
    } else {
      file.put(key, value);
    }
    last = key;
    rowBytes += key.length + (value == null ? 0 : value.length);
    if (rowBytes >= FILE_ROW_BYTES) {
      finish();
    }
  }

  /** Completes and syncs the current file. */
  void finish() throws RocksDBException {
    if (file != null) {
      file.finish();
      file.close();
      file = null;
    }
  }

  @Override
  public void close() {
    if (file != null) {
      file.close();
    }
    disk.close();
  }
}
