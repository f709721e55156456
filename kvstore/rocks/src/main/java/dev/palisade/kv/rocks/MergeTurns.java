package dev.palisade.kv.rocks;

import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Lets the nodes merge their new files in turn. All get the same writes, so they would all merge at
 * once, and no majority would be fast. Turns go by the wall clock; a wrong one costs only speed.
 * One thread at a time.
 */
final class MergeTurns {
  /** So many new files are merged when the turn begins. */
  static final int FILES_IN_TURN = 6;

  /** So many are merged at any time, before they slow down writes. */
  static final int FILES_OUT_OF_TURN = 16;

  /** A merge takes longer with larger memtables: four seconds for the smallest. */
  static final long TURN_MILLIS = 1_000L * Memtables.TABLE_BYTES / (3 << 20);

  /** A third of any three or more voters is a minority. */
  private static final int TURNS = 3;

  private final RocksDB db;
  private int trigger;

  MergeTurns(RocksDB db) {
    this.db = db;
  }

  /** Call this at least once a second, with the node's position among the voters. */
  void look(int rank, long wallMillis) throws RocksDBException {
    int files = Integer.parseInt(db.getProperty("rocksdb.num-files-at-level0"));
    long sinceTurn = Math.floorMod(wallMillis - rank * TURN_MILLIS, TURNS * TURN_MILLIS);
    boolean isDue = files >= FILES_IN_TURN && sinceTurn < TURN_MILLIS / 3;
    int wanted = isDue ? FILES_IN_TURN : FILES_OUT_OF_TURN;
    if (wanted != trigger && files >= FILES_IN_TURN / 2) { // A change writes a file.
      db.setOptions(
          MutableColumnFamilyOptions.builder().setLevel0FileNumCompactionTrigger(wanted).build());
      trigger = wanted;
    }
  }
}
