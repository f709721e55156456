package dev.palisade.kv.rocks;

import dev.palisade.kv.state.store.Batch;
import dev.palisade.kv.state.store.StoreException;
import dev.palisade.raft.jobs.ActorThread;
import dev.palisade.raft.jobs.Job;
import dev.palisade.raft.jobs.Jobs;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;

/**
 * The memtables of a store. The newest takes the changes. The others are full, and a thread writes
 * them to files, the oldest first. A batch is never in two of them, so the files have the state
 * after some complete batch at every moment. Thread-safe.
 */
final class Memtables {
  private static final Job WRITER = Job.actor("memtable-writer");

  /** How many full tables may wait to be written; beyond that, changes wait. */
  private static final int MOST_FULL = 1;

  /**
   * A start replays what the tables held. So a table with this much is written early, once it grows
   * by less than a sixteenth between two looks. Its memory is not reused then.
   */
  static final int WORTH_A_FILE_BYTES = 4 << 20;

  /**
   * The time of that replay depends on the number of changes, more than on their size. A put makes
   * two.
   */
  static final int MOST_CHANGES = 60_000;

  private static final long LOOK_NANOS = 1_000_000_000;

  /** What {@link #get} returns for a key that was deleted. */
  static final byte[] DELETED = {};

  /** Writes a full table to a file, and adds the file to the database. */
  @FunctionalInterface
  interface Files {
    void add(Memtable table) throws RocksDBException;

    /** No new view has the table, and the files have nothing newer yet. It must not block. */
    default void added(Memtable table) {}
  }

  private final int tableBytes;
  private final Files files;

  /** The newest first. The array is replaced, never changed. */
  private volatile Memtable[] tables;

  /** Written tables, whose memory the next ones take over unless somebody still reads them. */
  private final ArrayDeque<Memtable> spare = new ArrayDeque<>();

  /** What all tables had that were written to files. */
  private volatile long writtenBytes;

  private final Jobs jobs;
  private final ActorThread writer;
  private boolean isWriterStarted;
  private long nextLookNanos = System.nanoTime();
  private int bytesAtLook;
  private long bytesAtTurn;
  private long filled;
  private long written;
  private @Nullable Throwable failure;
  private boolean hasEnded;

  Memtables(Jobs ofStore, int tableBytes, Files files) {
    jobs =
        ofStore.group(
            (job, cause) -> {
              failed(cause);
              ofStore.halt(job, cause);
            });
    writer = new ActorThread(jobs, WRITER);
    this.tableBytes = tableBytes;
    this.files = files;
    tables = new Memtable[] {new Memtable(tableBytes)};
  }

  /** Full tables must fit into the little room that a node keeps free on a small disk. */
  static int tableBytesOn(long diskBytes, int wantedBytes) {
    return (int)
        Math.min(wantedBytes, Math.max(StoreSizes.STANDARD.memtableBytes(), diskBytes / 256));
  }

  /** Waits while too many tables are full. Returns whether the batch drops versions of keys. */
  synchronized boolean write(Batch batch) {
    requireWorking();
    long bytes = Memtable.bytesOf(batch);
    if (!tables[0].hasRoomFor(bytes)
        || (tables.length == 1 && tables[0].changes() >= MOST_CHANGES)) {
      begin(bytes);
    }
    boolean dropsVersions = tables[0].add(batch);
    if (tables[0].usedBytes() >= WORTH_A_FILE_BYTES) {
      startWriter();
    }
    return dropsVersions;
  }

  /** Runs this at short intervals while a {@link #write} of the batch would wait. */
  void awaitRoom(Batch batch, Runnable meanwhile) {
    while (tables.length > MOST_FULL && !awaitRoomBriefly(Memtable.bytesOf(batch))) {
      meanwhile.run();
    }
  }

  private synchronized boolean awaitRoomBriefly(long bytes) {
    requireWorking();
    if (tables.length <= MOST_FULL || tables[0].hasRoomFor(bytes)) {
      return true;
    }
    waitUninterruptibly(TableFiles.STEP_MILLIS);
    return false;
  }

  /** Returns once everything is in files. */
  synchronized void flush() {
    if (!tables[0].isEmpty()) {
      begin(0);
    }
    for (long last = filled; written < last; ) {
      await();
    }
  }

  /** The same for the thread that writes, which runs this at short intervals while it waits. */
  void flush(Runnable meanwhile) {
    while (!flushBriefly()) {
      meanwhile.run();
    }
  }

  private synchronized boolean flushBriefly() {
    requireWorking();
    if (tables.length == 1) {
      if (tables[0].isEmpty()) {
        return true;
      }
      begin(0);
    }
    waitUninterruptibly(TableFiles.STEP_MILLIS);
    return false;
  }

  /** Has the newest table written if it cannot grow again as it did since the last call. */
  synchronized void flushIfSoonFull() {
    long all = writtenBytes + bytes();
    long growth = all - bytesAtTurn;
    bytesAtTurn = all;
    int used = tables[0].usedBytes();
    if (tables.length == 1 && used > tableBytes / 3 && used + growth > tableBytes) {
      begin(0);
    }
  }

  /** Begins a table with at least this much room. */
  private void begin(long bytes) {
    while (tables.length > MOST_FULL) {
      await();
    }
    requireWorking();
    startWriter();
    int full = tables[0].isEmpty() ? 0 : 1; // An empty one is too small, and is dropped.
    Memtable[] next = new Memtable[tables.length + full];
    next[0] = empty(Math.toIntExact(Math.max(bytes, tableBytes)));
    System.arraycopy(tables, 1 - full, next, 1, next.length - 1);
    tables = next;
    filled += full;
    writer.signal();
  }

  private void startWriter() {
    if (!isWriterStarted) {
      isWriterStarted = true;
      writer.start(this::writeFull, () -> nextLookNanos);
    }
  }

  /** Readers that begin now see that a spare table is no longer in use, and try again. */
  private Memtable empty(int bytes) {
    Memtable old = bytes == tableBytes ? spare.poll() : null;
    if (old == null || old.isRead()) {
      return new Memtable(bytes);
    }
    old.clear();
    return old;
  }

  private boolean writeFull() {
    Memtable oldest = nextFull();
    if (oldest == null) {
      return false;
    }
    try {
      files.add(oldest);
    } catch (RocksDBException | RuntimeException e) {
      failed(e);
      return true;
    }
    synchronized (this) {
      tables = Arrays.copyOf(tables, tables.length - 1);
      written++;
      writtenBytes += oldest.usedBytes();
      bytesAtLook = 0;
      files.added(oldest);
      if (oldest.capacity() == tableBytes && spare.size() < MOST_FULL) {
        spare.add(oldest);
      }
      notifyAll();
    }
    return true;
  }

  /** From now on, changes and flushes throw it. */
  private synchronized void failed(Throwable cause) {
    failure = cause;
    notifyAll();
  }

  /** The oldest full table; null if there is none to write. */
  private synchronized @Nullable Memtable nextFull() {
    boolean isWorking = !hasEnded && failure == null;
    if (System.nanoTime() - nextLookNanos >= 0) {
      nextLookNanos = System.nanoTime() + LOOK_NANOS;
      int used = tables[0].usedBytes();
      boolean isQuiet = used - bytesAtLook < Math.max(used, WORTH_A_FILE_BYTES) / 16;
      boolean isLarge =
          used >= WORTH_A_FILE_BYTES || tables[0].allocatedBytes() > 3 * WORTH_A_FILE_BYTES;
      bytesAtLook = used;
      if (isWorking && tables.length == 1 && isQuiet) {
        spare.clear();
        if (isLarge) {
          begin(0);
        }
      }
    }
    return isWorking && tables.length > 1 ? tables[tables.length - 1] : null;
  }

  private void await() {
    requireWorking();
    waitUninterruptibly(0);
    requireWorking();
  }

  /** With 0, there is no time limit. */
  private void waitUninterruptibly(long millis) {
    boolean wasInterrupted = false;
    for (boolean waited = false; !waited; ) {
      try {
        wait(millis);
        waited = true;
      } catch (InterruptedException e) {
        wasInterrupted = true;
      }
    }
    if (wasInterrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private void requireWorking() {
    if (failure != null) {
      throw new StoreException(
          "cannot write a memtable to a file: " + failure.getMessage(), failure);
    }
    if (hasEnded) {
      throw new StoreException("the store is closed", null);
    }
  }

  /** Ends the thread that writes. What is not in files is lost. */
  void end() {
    synchronized (this) {
      hasEnded = true;
      notifyAll();
    }
    jobs.close();
  }

  /** The size of everything that is not in files. */
  long bytes() {
    long bytes = 0;
    for (Memtable table : tables) {
      bytes += table.usedBytes();
    }
    return bytes;
  }

  /** See {@link Memtable#versionBytes}. */
  long versionBytes() {
    return Arrays.stream(tables).mapToLong(Memtable::versionBytes).sum();
  }

  /** The newest value of a key, {@link #DELETED}, or null if the files decide. */
  byte @Nullable [] get(byte[] key) {
    try (View now = view()) {
      return now.get(key);
    }
  }

  /** All changes up to now. The caller must close it. */
  View view() {
    while (true) {
      Memtable[] now = tables;
      for (Memtable table : now) {
        table.beginRead();
      }
      // A table that was written in the meantime may have been cleared.
      if (isCurrent(now)) {
        return new View(now, now[0].end());
      }
      endReads(now);
    }
  }

  private boolean isCurrent(Memtable[] newestFirst) {
    return tables == newestFirst;
  }

  private static void endReads(Memtable[] newestFirst) {
    for (Memtable table : newestFirst) {
      table.endRead();
    }
  }

  /**
   * What the memtables had at one moment. Together with the files of the same moment this is the
   * whole store.
   */
  final class View implements AutoCloseable {
    private final Memtable[] newestFirst;

    /** Later changes in the newest table begin here. */
    private final int limit;

    private View(Memtable[] newestFirst, int limit) {
      this.newestFirst = newestFirst;
      this.limit = limit;
    }

    /**
     * Whether no table was begun or written to a file since. If this holds after somebody took a
     * snapshot of the files, the snapshot has nothing newer than this view.
     */
    boolean fitsFiles() {
      return isCurrent(newestFirst);
    }

    private int limitOf(int table) {
      return table == 0 ? limit : newestFirst[table].end();
    }

    /** Where its changes in this table end; {@link Memtable#NONE} if it does not read the table. */
    int limitIn(Memtable table) {
      int at = Arrays.asList(newestFirst).indexOf(table);
      return at < 0 ? Memtable.NONE : limitOf(at);
    }

    /**
     * Replaces this view, which nobody has read yet, by one without a table that tells it nothing.
     */
    View withoutEmpty() {
      if (limit != Memtable.FIRST) {
        return this;
      }
      newestFirst[0].endRead();
      Memtable[] full = Arrays.copyOfRange(newestFirst, 1, newestFirst.length);
      return new View(full, full.length == 0 ? limit : full[0].end());
    }

    /** Replaces this view. A cursor may still read the dropped table, so that is never reused. */
    View withoutOldest() {
      return new View(Arrays.copyOf(newestFirst, newestFirst.length - 1), limit);
    }

    /** As {@link Memtables#get}, at the moment of this view. */
    byte @Nullable [] get(byte[] key) {
      int hash = Memtable.hashOf(key);
      for (int i = 0; i < newestFirst.length; i++) {
        Memtable table = newestFirst[i];
        int entry = table.find(key, hash, limitOf(i));
        if (entry != Memtable.NONE) {
          return table.isDeletion(entry) ? DELETED : table.value(entry);
        }
      }
      return null;
    }

    /** Adds sources with all rows within the bounds; their age is at least 1. */
    void addSources(RowSource.Bounds bounds, List<RowSource> to) {
      int first = bounds.from().length == 0 ? 0 : Byte.toUnsignedInt(bounds.from()[0]);
      byte[] end = bounds.toExclusive();
      int last = end.length == 0 ? -1 : Byte.toUnsignedInt(end[0]);
      for (int i = 0; i < newestFirst.length; i++) {
        Memtable table = newestFirst[i];
        int age = newestFirst.length - i;
        for (int code = first; code <= last; code++) {
          int[][] parts = table.sorted(code);
          for (int part = 0; part < parts.length; part++) {
            // The parts of a table are at most 32, because each is twice as long as the next.
            int partAge = age * 64 - part;
            to.add(new RowSource.OfMemtable(partAge, table, limitOf(i), parts[part], bounds));
          }
        }
      }
    }

    @Override
    public void close() {
      endReads(newestFirst);
    }
  }
}
