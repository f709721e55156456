package dev.palisade.kv.rocks;

import dev.palisade.kv.state.store.Layout;
import java.util.List;
import org.rocksdb.Range;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;

/**
 * Estimates what the versions of keys take in the files. etcd's quota counts one row for each
 * version, and its indexes are in memory. Here the indexes are rows too, and with short values they
 * take most of the files. The estimate errs on the low side, so that a quota holds what etcd's
 * does.
 */
final class VersionBytes {
  /** Alerts divide by sizes, so an empty store has one too. */
  private static final long EMPTY_BYTES = 4_096;

  /** A key is in at most four rows. */
  private static final int MOST_FILE_BYTES_PER_BYTE = 5;

  /**
   * Tiny versions compress to nearly nothing. In etcd, each takes more than its rows count here.
   */
  private static final int LEAST_ROW_BYTES = 16;

  private VersionBytes() {}

  static long in(RocksDB db, long fileBytes) throws RocksDBException {
    long tables = inTables(db);
    long blobs =
        db.getLongProperty("rocksdb.live-blob-file-size")
            - db.getLongProperty("rocksdb.live-blob-file-garbage-size");
    // Blob files also have headers and the lists of changes. Both grow with the rows in the tables,
    // so a sum would count each key several times.
    long versions = Math.max(tables, blobs - Math.min(blobs / 4, 3 * tables));
    long rows = db.getLongProperty("rocksdb.estimate-num-keys");
    long least = Math.max(rows * LEAST_ROW_BYTES, fileBytes / MOST_FILE_BYTES_PER_BYTE);
    return EMPTY_BYTES + Math.min(fileBytes, Math.max(versions, least));
  }

  private static long inTables(RocksDB db) {
    try (Slice from = new Slice(new byte[] {Layout.HISTORY});
        Slice to = new Slice(Layout.endOf(Layout.HISTORY))) {
      return db.getApproximateSizes(
              List.of(new Range(from, to)), SizeApproximationFlag.INCLUDE_FILES)[0];
    }
  }
}
