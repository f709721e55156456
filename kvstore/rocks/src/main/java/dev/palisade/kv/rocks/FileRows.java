package dev.palisade.kv.rocks;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;

/** The rows in RocksDB's files, as they are when it is created or at a snapshot. */
final class FileRows extends RowSource {
  /** Turns a failure of the database into an exception of the store. */
  @FunctionalInterface
  interface Failures {
    RuntimeException of(RocksDBException failure);
  }

  // The iterator stops at the bounds by itself; they must live as long as it.
  private final Slice lower;
  private final Slice upper;
  private final ReadOptions options;
  private final RocksIterator iterator;
  private final boolean ascending;
  private final Failures failures;
  private final byte[] shortValue = new byte[256];
  private boolean isOnRow;

  /**
   * @param skims whether values in blob files come as empty ones
   */
  FileRows(RocksDB db, Bounds bounds, @Nullable Snapshot moment, boolean skims, Failures failures) {
    super(0);
    this.failures = failures;
    keys = new byte[64];
    ascending = bounds.ascending();
    lower = new Slice(bounds.from());
    upper = new Slice(bounds.toExclusive());
    options = skims ? SkimOptions.create() : new ReadOptions();
    options.setIterateLowerBound(lower).setIterateUpperBound(upper);
    if (moment != null) {
      options.setSnapshot(moment);
    }
    iterator = db.newIterator(options);
  }

  /** Goes to the first row. */
  void start() {
    if (ascending) {
      iterator.seekToFirst();
    } else {
      iterator.seekToLast();
    }
    settle();
  }

  private void settle() {
    isOnRow = iterator.isValid();
    if (isOnRow) {
      // An array that native code allocates would cost more than the step.
      keyTo = iterator.key(keys);
      if (keyTo > keys.length) {
        keys = iterator.key();
      }
      return;
    }
    try {
      // An iterator also ends if a read fails.
      iterator.status();
    } catch (RocksDBException failure) {
      throw failures.of(failure);
    }
  }

  @Override
  boolean valid() {
    return isOnRow;
  }

  @Override
  void next() {
    if (ascending) {
      iterator.next();
    } else {
      iterator.prev();
    }
    settle();
  }

  @Override
  void seek(byte[] key) {
    if (ascending) {
      iterator.seek(key);
    } else {
      iterator.seekForPrev(key);
    }
    settle();
  }

  @Override
  boolean isDeletion() {
    return false;
  }

  @Override
  byte[] value() {
    int bytes = iterator.value(shortValue);
    return bytes > shortValue.length ? iterator.value() : Arrays.copyOf(shortValue, bytes);
  }

  @Override
  public void close() {
    iterator.close();
    options.close();
    lower.close();
    upper.close();
  }
}
