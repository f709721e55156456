package dev.palisade.kv.rocks;

import dev.palisade.kv.state.store.Batch;
import dev.palisade.kv.state.store.LargeBatch;
import dev.palisade.kv.state.store.Scratch;
import dev.palisade.kv.state.store.StateDamagedException;
import dev.palisade.kv.state.store.StateSize;
import dev.palisade.kv.state.store.Store;
import dev.palisade.kv.state.store.StoreException;
import dev.palisade.raft.jobs.Jobs;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Checkpoint;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/**
 * A store in one directory of RocksDB. Batches go to {@link Memtables}, without a write-ahead log.
 * They are lost with the process unless their memtable was written to a file, which {@link #flush}
 * does at once. After a restart, the store has the state after some complete batch, never a part of
 * one. One thread writes, any thread reads; a cursor must be closed before the store.
 */
public final class RocksStore implements Store {
  /** What a snapshot writes beside the memtables, with a margin. */
  private static final long SNAPSHOT_BYTES = 16 << 20;

  private final Path directory;
  private final RocksOptions options;
  private static final Pattern FILE =
      Pattern.compile("CURRENT|IDENTITY|LOCK|MANIFEST-.*|OPTIONS-.*|.*\\.(sst|blob|log)");

  private final RocksDB db;
  private final boolean isView;
  private final OpenSnapshots snapshots = new OpenSnapshots();
  private final TableFiles files;
  private final Memtables memtables;
  private final Moments moments;
  private final ScratchFiles scratch;
  private final SpaceReclaim reclaim;
  private final MergeTurns merges;
  private final BlobGarbage garbage;
  private final BatchReads batchReads;
  private final ParallelReads parallelReads = new ParallelReads();
  private final AbsentKeys absent;
  private final Jobs jobs;
  private final FileChecks checks = new FileChecks();
  private final AtomicLong drops = new AtomicLong();

  /** Readers that have ended after they kept dropped versions through a rewrite. */
  private final AtomicLong releases = new AtomicLong();

  private @Nullable StagedFiles staged;
  private @Nullable Runnable whileWaiting;
  private volatile Runnable onFailure = () -> {};

  /**
   * Opens the store in this directory, and creates the directory if it is missing.
   *
   * @throws StoreException if it cannot be opened, for example because another process uses it
   */
  public RocksStore(Path directory) {
    this(directory, StoreSizes.STANDARD, Jobs.withoutNode());
  }

  RocksStore(Path directory, StoreSizes sizes, Jobs jobs) {
    this(directory, RocksOptions.live(sizes), false, sizes.memtableBytes(), jobs);
  }

  /** With memtables of another size, for tests. */
  RocksStore(Path directory, int memtableBytes) {
    this(
        directory,
        RocksOptions.live(StoreSizes.STANDARD),
        false,
        memtableBytes,
        Jobs.withoutNode());
  }

  private RocksStore(
      Path directory, RocksOptions options, boolean isView, int memtableBytes, Jobs ofNode) {
    jobs = ofNode.group();
    this.directory = directory;
    this.options = options;
    this.isView = isView;
    try {
      db = isView ? view(directory, options) : live(directory, options);
    } catch (RocksDBException | IOException failure) {
      options.close();
      throw failed("open", failure);
    } catch (StateDamagedException damaged) {
      options.close();
      throw damaged;
    }
    files = new TableFiles(db);
    moments = new Moments(db, files, failure -> failed("write to", failure));
    scratch = new ScratchFiles(directory, ScratchFiles.MOST_BYTES);
    memtables =
        new Memtables(
            jobs,
            Memtables.tableBytesOn(directory.toFile().getTotalSpace(), memtableBytes),
            moments);
    garbage = new BlobGarbage(db, directory);
    batchReads = new BatchReads(db, key -> read(key, null));
    reclaim = new SpaceReclaim(db, files, garbage, options.forDatabase().writeBufferSize());
    merges = new MergeTurns(db);
    absent =
        new AbsentKeys(
            this::snapshot,
            Math.max(Long.BYTES, memtableBytes / 12),
            jobs.start(AbsentKeys.BUILDER));
  }

  /** Opens it with little memory, whatever the size of the node. */
  static RocksStore small(Path directory) {
    return new RocksStore(
        directory, RocksOptions.small(), false, Memtables.WORTH_A_FILE_BYTES, Jobs.withoutNode());
  }

  private static RocksDB live(Path directory, RocksOptions options)
      throws RocksDBException, IOException {
    Files.createDirectories(directory);
    requireFiles(directory);
    RocksDB db = RocksDB.open(options.forDatabase(), directory.toString());
    try {
      DurableFiles.delete(
          directory.resolve(StagedFiles.FOLDER)); // Only now is no other process here.
      return db;
    } catch (IOException e) {
      db.close();
      throw e;
    }
  }

  /**
   * Checks that no file was replaced by a folder. RocksDB would report that like a failing disk.
   */
  private static void requireFiles(Path directory) throws IOException {
    for (String name : DurableFiles.names(directory)) {
      if (FILE.matcher(name).matches() && Files.isDirectory(directory.resolve(name))) {
        throw new StateDamagedException(
            "cannot open the store in " + directory + ": " + name + " is a folder", null);
      }
    }
  }

  private static RocksDB view(Path directory, RocksOptions options) throws RocksDBException {
    return RocksDB.openReadOnly(options.forDatabase(), directory.toString());
  }

  /**
   * Opens the last flushed content for reading. It changes no file, and another process may have
   * the store open.
   *
   * @throws StoreException if there is no store, or it is damaged
   */
  public static RocksStore view(Path directory) {
    return new RocksStore(directory, RocksOptions.view(), true, 0, Jobs.withoutNode());
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    byte[] recent = inMemory(key);
    return recent == null ? searched(key, read(key, null)) : valueOf(recent);
  }

  /** As {@link Memtables#get}. */
  private byte @Nullable [] inMemory(byte[] key) {
    byte[] recent = memtables.get(key);
    return recent == null && absent.isAbsent(key) ? Memtables.DELETED : recent;
  }

  private byte @Nullable [] searched(byte[] key, byte @Nullable [] found) {
    if (found == null) {
      absent.missed(key);
    }
    return found;
  }

  private static byte @Nullable [] valueOf(byte[] recent) {
    return recent == Memtables.DELETED ? null : recent;
  }

  private byte @Nullable [] read(byte[] key, @Nullable ReadOptions asOf) {
    try {
      return asOf == null ? db.get(key) : db.get(asOf, key);
    } catch (RocksDBException failure) {
      throw failed("read", failure);
    }
  }

  @Override
  public List<byte @Nullable []> getAll(List<byte[]> keys) {
    List<byte @Nullable []> values = new ArrayList<>(keys.size());
    List<byte[]> others = new ArrayList<>();
    for (byte[] key : keys) {
      byte[] recent = inMemory(key);
      values.add(recent);
      if (recent == null) {
        others.add(key);
      }
    }
    Iterator<byte @Nullable []> found = readAll(others).iterator();
    for (int i = 0; i < values.size(); i++) {
      byte[] recent = values.get(i);
      values.set(i, recent == null ? searched(keys.get(i), found.next()) : valueOf(recent));
    }
    return values;
  }

  private List<byte @Nullable []> readAll(List<byte[]> keys) {
    try {
      return batchReads.read(keys);
    } catch (RocksDBException failure) {
      throw failed("read", failure);
    }
  }

  @Override
  public Cursor scan(byte[] from, byte[] toExclusive, Direction direction) {
    RowSource.Bounds bounds = boundsOf(from, toExclusive, direction);
    while (true) {
      Memtables.View recent = memtables.view();
      FileRows rows = new FileRows(db, bounds, null, false, failure -> failed("scan", failure));
      if (recent.fitsFiles()) {
        return merged(rows, recent, bounds, () -> {}, recent::close);
      }
      rows.close();
      recent.close();
    }
  }

  private static RowSource.Bounds boundsOf(byte[] from, byte[] toExclusive, Direction direction) {
    return new RowSource.Bounds(from, toExclusive, direction == Direction.ASCENDING);
  }

  private static Cursor merged(
      FileRows files,
      Memtables.View recent,
      RowSource.Bounds bounds,
      Runnable whileOpen,
      Runnable whenClosed) {
    List<RowSource> sources = new ArrayList<>();
    sources.add(files);
    recent.addSources(bounds, sources);
    files.start();
    return new MergedCursor(sources, bounds.ascending(), whileOpen, whenClosed);
  }

  @Override
  public Store snapshot() {
    snapshots.begin();
    return new RocksSnapshot(moments.now(memtables));
  }

  @Override
  public void write(Batch batch) {
    if (whileWaiting != null) {
      memtables.awaitRoom(batch, whileWaiting);
    }
    if (memtables.write(batch)) {
      drops.incrementAndGet();
    }
    absent.written(batch);
  }

  @Override
  public void whileWaiting(Runnable work) {
    whileWaiting = work;
  }

  @Override
  public void allowBlobFiles() {
    files.allowBlobs();
  }

  @Override
  public LargeBatch largeBatch() {
    try {
      staged = new StagedFiles(directory.resolve(StagedFiles.FOLDER), options.forDatabase());
      LargeBatch batch = new Ingestion(staged);
      return whileWaiting == null ? batch : new AwaitedBatch(batch, whileWaiting);
    } catch (IOException failure) {
      throw failed("write to", failure);
    }
  }

  @Override
  public void flush() {
    memtables.flush();
  }

  /**
   * Flushes everything, and creates a copy of the state in a new folder: hard links for files that
   * never change, and copies of the few others. Any thread may call this while another one writes.
   * The copy may contain batches written in the meantime, in order and each completely or not at
   * all. It runs a round of {@link #reclaim} before it copies.
   *
   * @throws StoreException if the disk fails, or the folder exists
   */
  public void checkpoint(Path target) {
    flush();
    try (Checkpoint checkpoint = Checkpoint.create(db)) {
      reclaim.round(directory.toFile()::getUsableSpace);
      files.between(() -> checkpoint.createCheckpoint(target.toString()));
    } catch (RocksDBException failure) {
      throw failed("take a checkpoint of", failure);
    }
  }

  /**
   * Begins to free the space of dropped values, if there are many; returns whether that is under
   * way. Call it when a snapshot has let go of old files.
   */
  boolean collectGarbage() {
    snapshots.begin();
    try {
      return garbage.collect(BlobGarbage.Need.USUAL, directory.toFile().getUsableSpace());
    } catch (RocksDBException failure) {
      throw failed("free the space of", failure);
    } finally {
      snapshots.ended();
    }
  }

  /** See {@link MergeTurns#look}. Any one thread; closing the store waits for it. */
  void mergeInTurn(boolean isInTurn) {
    snapshots.begin();
    try {
      merges.look(isInTurn);
      garbage.look();
    } catch (RocksDBException failure) {
      throw failed("schedule the merges of", failure);
    } finally {
      snapshots.ended();
    }
  }

  /** See {@link Memtables#flushIfSoonFull}. */
  void flushIfSoonFull() {
    memtables.flushIfSoonFull();
  }

  /** What writes its memtables, for tests. */
  TableFiles files() {
    return files;
  }

  /** For tests. */
  AbsentKeys absentKeys() {
    return absent;
  }

  /** What frees the space of deleted rows. */
  SpaceReclaim reclaim() {
    return reclaim;
  }

  /** Its figures, for observers. The store must be open. */
  RocksFigures figures() {
    return new RocksFigures(
        figure("total-sst-files-size") + figure("total-blob-file-size"),
        figure("estimate-live-data-size"),
        memtables.bytes(),
        figure("block-cache-usage"),
        figure("estimate-pending-compaction-bytes"),
        figure("num-running-compactions"),
        files.awaitsMerge());
  }

  /**
   * Its size. The store must be open.
   *
   * @param snapshotBytes of the tables and blob files of all snapshots
   */
  StateSize size(long snapshotBytes) {
    RocksFigures now = figures();
    try {
      return new StateSize(
          now.fileBytes() + now.memoryTableBytes(),
          VersionBytes.in(db, now.fileBytes()) + memtables.versionBytes(),
          garbage.bytesWorth(BlobGarbage.Need.URGENT)
              + Math.max(0, snapshotBytes - now.fileBytes()),
          drops.get() + releases.get(),
          hasRoomForSnapshot());
    } catch (RocksDBException failure) {
      throw failed("measure", failure);
    }
  }

  /** A node that cannot write its memtables stops. */
  boolean hasRoomForSnapshot() {
    File disk = directory.toFile();
    return disk.getUsableSpace() >= memtables.bytes() + SNAPSHOT_BYTES || disk.getTotalSpace() == 0;
  }

  long figure(String name) {
    try {
      return db.getLongProperty("rocksdb." + name);
    } catch (RocksDBException failure) {
      throw failed("measure", failure);
    }
  }

  /** Flushes, then closes. */
  @Override
  public void close() {
    try {
      if (!isView) {
        flush();
      }
    } finally {
      abandon();
    }
  }

  /** Closes without flushing, as a crash does: what was not flushed is lost. */
  public void abandon() {
    if (staged != null) {
      staged.close();
      staged = null;
    }
    snapshots.end();
    memtables.end();
    jobs.close();
    moments.closeAll();
    files.close();
    db.close();
    options.close();
  }

  /**
   * Reads all tables and blob files in a checkpoint of this store, with pauses; the files are the
   * same as the store's. Of the files that were checked before, it reads only a few. One thread at
   * a time.
   *
   * @throws StateDamagedException if a block differs from what was written
   * @throws StoreException if the disk fails
   */
  void verify(Path checkpoint, Set<String> checkedBefore, Runnable pause) throws IOException {
    try {
      checks.run(checkpoint, checkedBefore, pause);
    } catch (RocksDBException failure) {
      throw failed("verify", failure);
    }
  }

  /** Sets what runs before an error of the disk or of RocksDB is thrown, on any thread. */
  void onFailure(Runnable listener) {
    onFailure = listener;
  }

  private StoreException failed(String doing, Exception failure) {
    onFailure.run();
    String message = "cannot " + doing + " the store in " + directory + ": " + failure.getMessage();
    return isDamage(failure)
        ? new StateDamagedException(message, failure)
        : new StoreException(message, failure);
  }

  /** RocksDB found a wrong checksum, or files that do not match its list of files. */
  private static boolean isDamage(Exception failure) {
    Status status = failure instanceof RocksDBException rocks ? rocks.getStatus() : null;
    return status != null
        && (status.getCode() == Status.Code.Corruption || SystemErrors.isMissingFile(status));
  }

  /** A batch that enters the database as files, in one change of its manifest. */
  private final class Ingestion implements LargeBatch {
    private final StagedFiles rows;

    Ingestion(StagedFiles rows) {
      this.rows = rows;
    }

    @Override
    public void add(Batch piece) {
      try {
        rows.add(piece);
      } catch (RocksDBException failure) {
        throw failed("write to", failure);
      }
    }

    @Override
    public void commit(Runnable meanwhile) {
      try {
        List<String> paths = rows.finish(meanwhile);
        rows.close();
        staged = null;
        memtables.flush(meanwhile); // Their rows are older, but would hide those of the files.
        files.ingest(paths, meanwhile);
        absent.forget();
        drops.incrementAndGet();
        DurableFiles.delete(directory.resolve(StagedFiles.FOLDER));
      } catch (RocksDBException | IOException failure) {
        throw failed("write to", failure);
      }
    }
  }

  /** The store as it was at some moment. Its reads fail once the store is being closed. */
  private final class RocksSnapshot implements Store {
    private final Moments.Moment moment;
    private final long dropsBefore = drops.get();
    private final long piecesBefore = reclaim.pieces();

    /** Whether closing the store waits for it. */
    private boolean isReading = true;

    RocksSnapshot(Moments.Moment moment) {
      this.moment = moment;
    }

    private Moments.Rows toRead() {
      if (isReading) {
        snapshots.requireOpen();
      } else {
        snapshots.begin();
        isReading = true;
      }
      return moment.rows();
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
      Moments.Rows then = toRead();
      byte[] changed = then.recent().get(key);
      return changed == null ? read(key, then.asOf()) : valueOf(changed);
    }

    @Override
    public Cursor scan(byte[] from, byte[] toExclusive, Direction direction) {
      return open(boundsOf(from, toExclusive, direction), false);
    }

    @Override
    public Cursor skim(byte[] from, byte[] toExclusive, Direction direction) {
      return open(boundsOf(from, toExclusive, direction), true);
    }

    @Override
    public <T, R> List<R> inParts(List<T> items, Function<List<T>, List<R>> read) {
      var _ = toRead(); // From here on, a read changes no field.
      return parallelReads.run(items, read);
    }

    private Cursor open(RowSource.Bounds bounds, boolean skims) {
      Moments.Rows then = toRead();
      FileRows rows =
          new FileRows(db, bounds, then.ofFiles(), skims, failure -> failed("scan", failure));
      return merged(rows, then.recent(), bounds, snapshots::requireOpen, () -> {});
    }

    @Override
    public void idle() {
      if (isReading) {
        isReading = false;
        snapshots.ended();
      }
    }

    @Override
    public Scratch scratch() {
      return scratch.open();
    }

    @Override
    public Store snapshot() {
      throw new StoreException("cannot take a snapshot of a snapshot", null);
    }

    @Override
    public void write(Batch batch) {
      throw new StoreException("cannot write to a snapshot", null);
    }

    @Override
    public void flush() {}

    @Override
    public void close() {
      moment.close();
      if (drops.get() != dropsBefore && reclaim.pieces() != piecesBefore) {
        releases.incrementAndGet();
      }
      idle();
    }
  }
}
