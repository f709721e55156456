package dev.palisade.sim.lasting;

import dev.palisade.kv.state.command.Limits;
import dev.palisade.sim.world.CostModel;
import dev.palisade.sim.world.Rng;
import java.util.List;

/**
 * The heavy calls of a run, and what they cost. A run cannot afford millions of keys. So its steps
 * have about a hundredth of the keys of a real node, and its rows take that much longer.
 *
 * @param comparers the clients that keep writing with compares of a whole catalog
 * @param compares in each of those writes
 * @param folders what a job fills, lists, deletes and compacts; 0 if there is no such job
 * @param foldersAtOnce how many of them one call deletes
 * @param keyBytes of each key in a folder
 */
public record HeavyLoad(
    int comparers,
    int compares,
    int folders,
    int foldersAtOnce,
    int keyBytes,
    CostModel.Rows costs) {
  /** The keys of a step of long work. */
  public static final int STEP_KEYS = 128;

  /** One call fills a folder. */
  static final int FOLDER_KEYS = 100;

  static final int CATALOG_FOLDERS = 4;
  static final int SHORT_KEY_BYTES = 40;

  /** A change reads and writes the key's newest version, its history, and the list of changes. */
  private static final int ROWS_OF_A_CHANGE = 3;

  /**
   * @param isSlow whether calls take so long that a job must get by with few
   */
  static HeavyLoad draw(Rng rng, boolean isSlow) {
    int comparers = rng.chance(0.12) ? 1 + rng.below(3) : 0;
    boolean hasLongKeys = rng.chance(0.2);
    int most = hasLongKeys || isSlow || comparers > 0 ? 4 : 40;
    int folders = rng.chance(0.25) ? 1 + rng.below(most) : 0;
    return new HeavyLoad(
        comparers,
        rng.pick(List.of(20, 64, 128)),
        folders,
        rng.chance(0.5) ? 1 : folders,
        hasLongKeys ? 4_000 : SHORT_KEY_BYTES,
        comparers + folders == 0
            ? new CostModel.Rows(1_000, 5_000, 1)
            : new CostModel.Rows(20_000, rng.pick(List.of(100_000, 1_000_000)), 5));
  }

  public boolean isNone() {
    return comparers + folders == 0;
  }

  /** The time for one step of each heavy client. */
  long stepsNanos() {
    return nanosOf(Limits.TXN_RANGE_KEYS, STEP_KEYS);
  }

  /** The time for the longest entry of each. An entry applies whole, and so does a revision. */
  long entriesNanos() {
    return nanosOf(
        compares * CATALOG_FOLDERS * FOLDER_KEYS, STEP_KEYS + foldersAtOnce * FOLDER_KEYS);
  }

  private long nanosOf(int comparedKeys, int changedKeys) {
    int rows = folders == 0 ? 0 : ROWS_OF_A_CHANGE * changedKeys;
    int ofCatalog = comparers == 0 ? 0 : ROWS_OF_A_CHANGE * FOLDER_KEYS;
    long comparing = comparers * costs.of(comparedKeys, ROWS_OF_A_CHANGE, SHORT_KEY_BYTES);
    return Math.max(comparing, costs.of(ofCatalog, ofCatalog, SHORT_KEY_BYTES))
        + costs.of(rows, rows, keyBytes);
  }

  /** The steps for all changes of the catalog and of the job. A long key counts as several. */
  int steps() {
    return (CATALOG_FOLDERS + 2 * folders * Math.ceilDiv(keyBytes, 256)) * FOLDER_KEYS / STEP_KEYS;
  }
}
