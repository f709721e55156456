package dev.palisade.kv.rocks;

import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Frees the space of dropped values in blob files. RocksDB deletes a file once none of its values
 * is left, and can move the values out of the oldest files. By itself it would move them in every
 * merge, even if none is dropped. And the newest snapshot links to the old files, so moving takes
 * more of the disk until the next one. So each snapshot begins at most one batch, and only if that
 * is worth it. Thread-safe.
 */
final class BlobGarbage {
  /** From how much garbage on values are moved. */
  enum Need {
    /** On average, at most three bytes are written to free one. */
    USUAL(4, 16 << 20, Long.MAX_VALUE),
    /** The node lacks room, and takes one snapshot after the other. */
    URGENT(50, 64 << 10, 256 << 20);

    private final int oneIn;
    private final long leastBytes;

    /** How much of the tables the disk must be able to hold twice. */
    private final long mostTableBytes;

    Need(int oneIn, long leastBytes, long mostTableBytes) {
      this.mostTableBytes = mostTableBytes;
      this.oneIn = oneIn;
      this.leastBytes = leastBytes;
    }
  }

  /** A batch rewrites nearly all tables, so it is large: a quarter of the files, or this. */
  private static final long LEAST_BATCH_BYTES = 512L << 20;

  static final int FEW_FILES = 256;
  private static final long SHORT_FILE_BYTES = 4 << 20;

  private final RocksDB db;
  private final Path directory;

  /** The files that are being emptied. */
  private final Set<String> batch = new HashSet<>();

  private double oldestShare;
  private long leastFreeBytes;

  BlobGarbage(RocksDB db, Path directory) {
    this.db = db;
    this.directory = directory;
  }

  /**
   * Begins a batch, unless one is under way, it would gain too little, or the disk lacks the room.
   *
   * @return whether one is under way now
   */
  synchronized boolean collect(Need need, long freeBytes) throws RocksDBException {
    if (look()) {
      return true;
    }
    if (!isWorthIt(need)) {
      return false;
    }
    long all = db.getLongProperty("rocksdb.live-blob-file-size");
    List<String> files = oldestFirst();
    long tables = Math.min(need.mostTableBytes, db.getLongProperty("rocksdb.live-sst-files-size"));
    // Until the next look, RocksDB may begin as many files again.
    long left = Math.min((freeBytes - tables) / 3, Math.max(LEAST_BATCH_BYTES, all / 4));
    for (String name : files) {
      left -= bytesOf(name);
      if (left >= 0) {
        batch.add(name);
      }
    }
    if (batch.isEmpty() && !files.isEmpty() && need == Need.URGENT) {
      SpaceReclaim.warnOfRoom(tables + 3 * bytesOf(files.getFirst()), freeBytes);
    }
    leastFreeBytes = freeBytes / 2;
    return look();
  }

  boolean isWorthIt(Need need) throws RocksDBException {
    return bytesWorth(need) > 0
        || areTooMany(oldestFirst().size(), db.getLongProperty("rocksdb.live-blob-file-size"));
  }

  /** The garbage, or 0 if it is too little to move values for. */
  long bytesWorth(Need need) throws RocksDBException {
    long all = db.getLongProperty("rocksdb.live-blob-file-size");
    long garbage = db.getLongProperty("rocksdb.live-blob-file-garbage-size");
    return garbage >= Math.max(need.leastBytes, all / need.oneIn) ? garbage : 0;
  }

  /**
   * Each memtable leaves a file, however few long values it had. Moving leaves one for each table.
   */
  private boolean areTooMany(int files, long bytes) {
    return bytes < files * SHORT_FILE_BYTES
        && files > FEW_FILES + 4 * db.getLiveFilesMetaData().size();
  }

  private long bytesOf(String name) {
    return directory.resolve(name).toFile().length();
  }

  /**
   * Keeps RocksDB to the batch; returns whether one is under way. Call it at least once a second.
   */
  synchronized boolean look() throws RocksDBException {
    if (batch.isEmpty() && oldestShare == 0) {
      return false;
    }
    List<String> files = oldestFirst();
    batch.retainAll(Set.copyOf(files));
    if (directory.toFile().getUsableSpace() < leastFreeBytes) {
      batch.clear(); // The next snapshot lets go of what was rewritten, and goes on.
    }
    if ((int) (oldestShare * files.size()) != batch.size() || batch.isEmpty()) {
      double share = batch.isEmpty() ? 0 : Math.min(1, (batch.size() + 0.5) / files.size());
      db.setOptions(
          MutableColumnFamilyOptions.builder()
              .setEnableBlobGarbageCollection(share > 0)
              .setBlobGarbageCollectionAgeCutoff(share)
              .build());
      oldestShare = share;
    }
    return !batch.isEmpty();
  }

  List<String> oldestFirst() throws RocksDBException {
    return db.getLiveFiles(false).files.stream()
        .filter(BlobFiles::isBlob)
        .map(name -> name.replace("/", ""))
        .sorted(Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder()))
        .toList();
  }
}
