package dev.palisade.kv.rocks;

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
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * Writes memtables to files of a database: it adds their rows to RocksDB's own memtable, in the
 * order of their keys, which is cheap, and has that one flushed. Until then, a crash loses all of
 * them. While RocksDB has too many files to merge, this waits. Thread-safe.
 */
final class TableFiles implements AutoCloseable {
  /** From 128 KiB on, malloc maps fresh pages each time. */
  static final int CHUNK_BYTES = 96 << 10;

  /** More than any memtable, so that RocksDB never writes a part of one by itself. */
  static final long RESERVED_BYTES = 1L << 30;

  /** A wide deletion answers renewals this often while it waits for the files. */
  static final long STEP_MILLIS = 20;

  private final ReentrantLock turn = new ReentrantLock(true);
  private final RocksDB db;
  private final WriteOptions unlogged = new WriteOptions().setDisableWAL(true);
  private final FlushOptions whole =
      new FlushOptions().setWaitForFlush(true).setAllowWriteStall(false);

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
   * The same in stages: the database passes through the state at each of these limits.
   *
   * @param limits ascending
   * @param reached gets each limit while the database has exactly the changes below it
   */
  void add(Memtable table, int[] limits, IntConsumer reached) throws RocksDBException {
    between(() -> addInStages(table, limits, reached));
  }

  private void addInStages(Memtable table, int[] limits, IntConsumer reached)
      throws RocksDBException {
    if (mayWriteBlobs && !writesBlobs) {
      db.setOptions(MutableColumnFamilyOptions.builder().setEnableBlobFiles(true).build());
      writesBlobs = true;
    }
    BatchRep rows = new BatchRep(CHUNK_BYTES);
    List<IntStream.Builder> stages = stagesOf(table, limits);
    for (int i = 0; i < limits.length; i++) {
      copy(table, stages.get(i).build().toArray(), Memtable.NONE, rows);
      write(rows);
      reached.accept(limits[i]);
    }
    int rest = limits.length == 0 ? Memtable.NONE : limits[limits.length - 1];
    for (int code = 0; code < Memtable.TABLES; code++) {
      copy(table, table.allSorted(code), rest, rows);
    }
    write(rows);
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

  private void copy(Memtable table, int[] entries, int fromEntry, BatchRep rows)
      throws RocksDBException {
    for (int entry : entries) {
      if (entry >= fromEntry && !table.copyTo(entry, rows)) {
        write(rows);
        table.copyTo(entry, rows);
      }
    }
  }

  private void write(BatchRep rows) throws RocksDBException {
    if (!rows.isEmpty()) {
      try (WriteBatch batch = new WriteBatch(rows.toBytes())) {
        db.write(unlogged, batch);
      }
      rows.clear();
    }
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

  /**
   * A batch in RocksDB's own serialized form (rocksdb/db/write_batch.cc), so that one call passes
   * many rows to native code: sequence (8 bytes, zero until it is written), count (4 bytes,
   * little-endian), then for each row its type and its lengths as variable-length numbers, each
   * before its bytes.
   */
  static final class BatchRep {
    private static final int HEADER_BYTES = 12;
    private static final int COUNT = 8;
    private static final byte DELETION = 0;
    private static final byte VALUE = 1;

    /** The type and two lengths. */
    private static final int MOST_OVERHEAD = 1 + 2 * 5;

    private byte[] bytes;
    private int length = HEADER_BYTES;
    private int count;

    BatchRep(int firstBytes) {
      bytes = new byte[firstBytes];
    }

    boolean isEmpty() {
      return count == 0;
    }

    /** Makes room for a row; false if it should go to the next batch. */
    boolean hasRoomFor(long rowBytes) {
      long needed = length + MOST_OVERHEAD + rowBytes;
      if (needed <= bytes.length) {
        return true;
      }
      if (count == 0) {
        bytes = Arrays.copyOf(bytes, Math.toIntExact(needed));
      }
      return count == 0;
    }

    void put(byte[] from, int key, int keyBytes, int value, int valueBytes) {
      bytes[length++] = VALUE;
      add(from, key, keyBytes);
      add(from, value, valueBytes);
      count++;
    }

    void delete(byte[] from, int key, int keyBytes) {
      bytes[length++] = DELETION;
      add(from, key, keyBytes);
      count++;
    }

    private void add(byte[] from, int start, int size) {
      int rest = size;
      while (rest >= 0x80) {
        bytes[length++] = (byte) (rest | 0x80);
        rest >>>= 7;
      }
      bytes[length++] = (byte) rest;
      System.arraycopy(from, start, bytes, length, size);
      length += size;
    }

    byte[] toBytes() {
      for (int i = 0; i < Integer.BYTES; i++) {
        bytes[COUNT + i] = (byte) (count >>> (8 * i));
      }
      return Arrays.copyOf(bytes, length);
    }

    void clear() {
      length = HEADER_BYTES;
      count = 0;
    }
  }
}
