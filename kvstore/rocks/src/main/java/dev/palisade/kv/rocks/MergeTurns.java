package dev.palisade.kv.rocks;

import org.rocksdb.LiveFileMetaData;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Lets the nodes merge their new files in turn. All get the same writes, so they would all merge at
 * once, and no majority would be fast. One thread at a time.
 */
final class MergeTurns {
  /** So many new files are merged when the turn begins. */
  static final int FILES_IN_TURN = 6;

  /** So many are merged at any time, before they slow down writes. */
  static final int FILES_OUT_OF_TURN = 24;

  private static final long LEAST_LEVEL_BYTES = 64 << 20;

  private final RocksDB db;
  private int trigger;

  MergeTurns(RocksDB db) {
    this.db = db;
  }

  /** Call this at least once a second. */
  void look(boolean isInTurn) throws RocksDBException {
    int files = newFiles(db);

    boolean isDue = files >= FILES_IN_TURN && isInTurn;
    int wanted = isDue ? FILES_IN_TURN : FILES_OUT_OF_TURN;
    if (wanted != trigger && files >= FILES_IN_TURN / 2) { // A change writes a file.
      db.setOptions(
          MutableColumnFamilyOptions.builder()
              .setLevel0FileNumCompactionTrigger(wanted)
              .setMaxBytesForLevelBase(nextLevelBytes())
              .build());
      trigger = wanted;
    }
  }

  /** How many files of memtables are not merged yet. */
  static int newFiles(RocksDB db) throws RocksDBException {
    return Integer.parseInt(db.getProperty("rocksdb.num-files-at-level0"));
  }

  /**
   * Each merge of new files rewrites the whole next level, so that should be about as large as they
   * are. With long values, they are a tenth of their memtables.
   */
  private long nextLevelBytes() {
    long largest =
        db.getLiveFilesMetaData().stream()
            .filter(file -> file.level() == 0)
            .mapToLong(LiveFileMetaData::size)
            .max()
            .orElse(0);
    return Math.max(LEAST_LEVEL_BYTES, FILES_OUT_OF_TURN * largest);
  }
}
