package dev.palisade.kv.state.keys;

/** Measures the work of a read in rows, and lets it pause at regular intervals. Not thread-safe. */
final class ReadPace {
  static final int ROWS_BETWEEN_PAUSES = 1_024;

  /** So many bytes of values cost about as much as a row. */
  private static final int BYTES_A_ROW = 4_096;

  private Runnable pause = () -> {};
  private long rows;
  private long rowsAtPause;
  private long keys;

  void pauseWith(Runnable newPause) {
    pause = newPause;
  }

  /** Begins a row. The pause may throw, so the caller must be able to continue from here later. */
  void nextRow() {
    if (rows - rowsAtPause >= ROWS_BETWEEN_PAUSES) {
      rowsAtPause = rows;
      pause.run();
    }
    rows++;
  }

  /** The same for the row of a key. */
  void nextKey() {
    nextRow();
    keys++;
  }

  /** How many keys it has read; for observers. */
  long keys() {
    return keys;
  }

  void addRows(int more) {
    rows += more;
  }

  void addBytes(int bytes) {
    rows += bytes / BYTES_A_ROW;
  }

  long rows() {
    return rows;
  }
}
