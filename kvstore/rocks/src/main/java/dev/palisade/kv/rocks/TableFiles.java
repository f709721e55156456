package dev.palisade.kv.rocks;

import com.google.common.util.concurrent.Uninterruptibles;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.rocksdb.FlushOptions;
import org.rocksdb.IngestExternalFileOptions;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteOptions;

/**
 * Writes memtables to files of a database: it adds their rows to RocksDB's own memtable, in the
 * order of their keys, which is cheap, and has that one flushed. While RocksDB has too many files
 * to merge, this waits. Thread-safe.
 *
 * <p>T1: each write to RocksDB leads from the state after one batch to the state after a later one.
 * RocksDB keeps a write whole, so it may flush at any moment, as it does after an error.
 */
final class TableFiles implements AutoCloseable {
  /** With so many new files, the next one waits for a merge, or reads would get slow. */
  static final int MOST_NEW_FILES = 40;

  /** A wide deletion answers renewals this often while it waits for the files. */
  static final long STEP_MILLIS = 20;

  private final ReentrantLock turn = new ReentrantLock(true);
  private final RocksDB db;
  private final WriteOptions unlogged = new WriteOptions().setDisableWAL(true);
  private final FlushOptions whole = new FlushOptions().setWaitForFlush(true);
  private volatile boolean awaitsMerge;

  private volatile boolean mayWriteBlobs;
  private boolean writesBlobs;

  TableFiles(RocksDB db) {
    this.db = db;
  }

  /** From the next memtable on, long values go to blob files, also in merges. */
  void allowBlobs() {
    mayWriteBlobs = true;
  }

  /** Adds the newest change of each key, deletions included. */
  void add(Memtable table) throws RocksDBException {
    add(table, new int[0], _ -> {});
  }

  /**
   * The same, and the database passes through the state at each of these limits.
   *
   * @param limits ends of batches before the end of the table
   * @param reached gets each of these limits, and maybe others, while the database has exactly the
   *     changes below it
   */
  void add(Memtable table, int[] limits, IntConsumer reached) throws RocksDBException {
    int[] all = IntStream.concat(Arrays.stream(limits), table.cuts()).distinct().sorted().toArray();
    between(() -> addInStages(table, all, reached));
  }

  private void addInStages(Memtable table, int[] limits, IntConsumer reached)
      throws RocksDBException {
    if (mayWriteBlobs && !writesBlobs) {
      db.setOptions(MutableColumnFamilyOptions.builder().setEnableBlobFiles(true).build());
      writesBlobs = true;
    }
    List<IntStream.Builder> stages = stagesOf(table, limits);
    int from = Memtable.FIRST;
    for (int i = 0; i < limits.length; i++) {
      try (NativeBatch rows = new NativeBatch(limits[i] - from)) {
        copy(table, stages.get(i).build().toArray(), from, rows);
        rows.writeTo(db, unlogged); // Keeps T1.
      }
      from = limits[i];
      reached.accept(from);
    }
    try (NativeBatch rows = new NativeBatch(table.end() - from)) {
      for (int code = 0; code < Memtable.TABLES; code++) {
        copy(table, table.allSorted(code), from, rows);
      }
      rows.writeTo(db, unlogged); // Keeps T1.
    }
    awaitMerge();
    db.flush(whole);
  }

  /** For each limit, the last change of each key since the limit before, in the order of keys. */
  private static List<IntStream.Builder> stagesOf(Memtable table, int[] limits) {
    List<IntStream.Builder> stages =
        Stream.generate(IntStream::builder).limit(limits.length).toList();
    for (int code = 0; limits.length > 0 && code < Memtable.TABLES; code++) {
      for (int newest : table.allSorted(code)) {
        int entry = table.asOf(newest, limits[limits.length - 1]);
        while (entry != Memtable.NONE) {
          int stage = Math.abs(Arrays.binarySearch(limits, entry) + 1); // The first limit above it.
          stages.get(stage).add(entry);
          entry = stage == 0 ? Memtable.NONE : table.asOf(entry, limits[stage - 1]);
        }
      }
    }
    return stages;
  }

  private void copy(Memtable table, int[] entries, int fromEntry, NativeBatch rows)
      throws RocksDBException {
    for (int entry : entries) {
      if (entry >= fromEntry) {
        table.copyTo(entry, rows);
      }
    }
  }

  /**
   * Waits only for a merge that runs, and only until one fails. RocksDB's own limits would wait for
   * ever if merges keep finding no space, and so would the deletions that free some.
   */
  private void awaitMerge() throws RocksDBException {
    long failures = db.getLongProperty("rocksdb.background-errors");
    try {
      while (MergeTurns.newFiles(db) >= MOST_NEW_FILES
          && db.getLongProperty("rocksdb.num-running-compactions") > 0
          && db.getLongProperty("rocksdb.background-errors") == failures) {
        awaitsMerge = true;
        Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(STEP_MILLIS));
      }
    } finally {
      awaitsMerge = false;
    }
  }

  /** Whether a memtable waits because there are too many new files. */
  boolean awaitsMerge() {
    return awaitsMerge;
  }

  /**
   * Moves table files into the database, all or none. Rows of later files override those of earlier
   * ones.
   *
   * @param meanwhile runs at short intervals while other work has the database
   */
  void ingest(List<String> paths, Runnable meanwhile) throws RocksDBException {
    awaitTurn(meanwhile);
    try (IngestExternalFileOptions options = new IngestExternalFileOptions()) {
      db.ingestExternalFile(paths, options.setMoveFiles(true).setWriteGlobalSeqno(false));
    } finally {
      turn.unlock();
    }
  }

  private void awaitTurn(Runnable meanwhile) {
    boolean wasInterrupted = false;
    for (boolean hasTurn = false; !hasTurn; ) {
      meanwhile.run();
      try {
        hasTurn = turn.tryLock(STEP_MILLIS, TimeUnit.MILLISECONDS);
      } catch (InterruptedException e) {
        wasInterrupted = true;
      }
    }
    if (wasInterrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /** Runs this while no memtable is half written. */
  void between(Work work) throws RocksDBException {
    turn.lock();
    try {
      work.run();
    } finally {
      turn.unlock();
    }
  }

  /** Something to do with the database. */
  @FunctionalInterface
  interface Work {
    void run() throws RocksDBException;
  }

  @Override
  public void close() {
    whole.close();
    unlogged.close();
  }
}
