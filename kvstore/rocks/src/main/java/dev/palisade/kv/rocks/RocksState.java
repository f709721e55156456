package dev.palisade.kv.rocks;

import dev.palisade.kv.state.Scrub;
import dev.palisade.kv.state.StateSummary;
import dev.palisade.kv.state.store.StateDamagedException;
import dev.palisade.kv.state.store.StateSize;
import dev.palisade.kv.state.store.StateStorage;
import dev.palisade.kv.state.store.Store;
import dev.palisade.kv.state.store.StoreException;
import dev.palisade.raft.DurationCounts;
import dev.palisade.raft.Membership;
import dev.palisade.raft.Snapshot;
import dev.palisade.raft.jobs.Jobs;
import dev.palisade.raft.replica.spi.SnapshotStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the state of a replica in one folder: the live database, its snapshots, and a pointer to
 * the live database that is replaced in one step.
 *
 * <pre>
 * CURRENT-STATE            names db-4
 * db-4/                    the live database
 * snapshots/8200-7/        the snapshot of entry 8200@7: checkpoint files and their manifest
 * receiving/               a snapshot that is being fetched
 * quarantined/             an earlier state that was damaged; kept until the next snapshot
 * CONDEMNED                says that the state is wrong and must not be used again
 * CHECKED.tmp              says that a start need not check all rows
 * </pre>
 *
 * {@link #open} removes what a crash left unfinished.
 *
 * <p>Thread-safe, with two exceptions: only one thread at a time may call the methods of {@link
 * SnapshotStore} other than {@link #read}, and only the applying thread may call {@link #restore}.
 */
public final class RocksState implements StateStorage, SnapshotStore, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("palisade.state");
  private static final String RECEIVING = "receiving";

  /** The time between two checks of all rows. */
  private static final Duration SCRUB_EVERY = Duration.ofHours(1);

  /**
   * Called after each step of {@link #restore} is durable. For tests, which simulate a crash there.
   */
  @FunctionalInterface
  interface Steps {
    void done(String step) throws IOException;
  }

  private final Path folder;
  private final StatePointer pointer;
  private final CheckedMark checked;
  private final SnapshotFolder snapshots;
  private final StoreSizes sizes;
  private final Steps steps;
  private final Jobs jobs;

  /** Held while the store is replaced, or while another thread than the applying one reads it. */
  private final Object replacing = new Object();

  /** Held while a store is closed, so that nobody measures it then. */
  private final Object closing = new Object();

  private final DurationCounts snapshotTimes = new DurationCounts();
  private boolean isClosed;
  private final Duration scrubEvery;
  private volatile long scrubbedNanos = System.nanoTime();
  private volatile RocksStore store;
  private Path database;

  private RocksState(
      Path folder,
      SnapshotFolder snapshots,
      Path database,
      RocksStore store,
      StoreSizes sizes,
      Steps steps,
      Duration scrubEvery,
      Jobs jobs) {
    this.folder = folder;
    this.pointer = new StatePointer(folder);
    this.snapshots = snapshots;
    this.database = database;
    this.store = store;
    this.sizes = sizes;
    this.steps = steps;
    this.jobs = jobs;
    this.scrubEvery = scrubEvery;
    checked = new CheckedMark(folder);
    store.onFailure(checked::remove);
  }

  /**
   * Opens the state in this folder, and creates the folder if it is missing.
   *
   * @throws dev.palisade.kv.state.store.StateDamagedException if it is damaged: {@link #quarantine}
   *     it if other nodes can restore it
   * @throws StoreException if it cannot be opened, for example because another process uses it; the
   *     message says what to do
   */
  public static RocksState open(Path folder) {
    return open(folder, StoreSizes.STANDARD, Jobs.withoutNode());
  }

  /** The same for a node, with the sizes of its memory plan. */
  public static RocksState open(Path folder, StoreSizes sizes, Jobs jobs) {
    return open(folder, sizes, step -> {}, SCRUB_EVERY, jobs);
  }

  /**
   * Moves everything in this folder to the quarantine, so that {@link #open} starts with an empty
   * state. No process may have it open. The old content is kept for inspection until the next
   * snapshot.
   *
   * @throws IOException if the disk fails; the next {@link #open} then completes the move
   */
  public static void quarantine(Path folder) throws IOException {
    Quarantine.moveAll(folder);
  }

  static RocksState open(
      Path folder, StoreSizes sizes, Steps steps, Duration scrubEvery, Jobs jobs) {
    try {
      DurableFiles.createFolder(folder);
      Quarantine.complete(folder);
      Condemned.check(folder);
      Path database = LiveDatabase.find(folder, new StatePointer(folder));
      // This comes first: its lock excludes other processes.
      return opened(
          folder, database, new RocksStore(database, sizes, jobs), sizes, steps, scrubEvery, jobs);
    } catch (IOException e) {
      throw new StoreException("cannot open the state in " + folder + ": " + e.getMessage(), e);
    }
  }

  private static RocksState opened(
      Path folder,
      Path database,
      RocksStore store,
      StoreSizes sizes,
      Steps steps,
      Duration scrubEvery,
      Jobs jobs)
      throws IOException {
    try {
      removeOthers(folder, database);
      SnapshotFolder snapshots = SnapshotFolder.open(folder.resolve("snapshots"));
      IncomingSnapshot.dropUnlessNewer(folder.resolve(RECEIVING), snapshots.newest());
      return new RocksState(folder, snapshots, database, store, sizes, steps, scrubEvery, jobs);
    } catch (IOException e) {
      store.abandon();
      throw e;
    }
  }

  /** Removes databases that are not yet, or no longer, the live one, and unfinished files. */
  private static void removeOthers(Path folder, Path database) throws IOException {
    for (String name : DurableFiles.names(folder)) {
      Path path = folder.resolve(name);
      boolean isDatabase = StatePointer.numberOf(name) > 0;
      boolean isDraft = name.endsWith(".tmp") && !name.equals(CheckedMark.NAME);
      if ((isDatabase && !path.equals(database)) || isDraft) {
        DurableFiles.delete(path);
      }
    }
  }

  /**
   * Checks all rows, unless they were checked after the last error of the store, the last installed
   * snapshot and the last run of an older release. The hash that replicas compare is stored with
   * the position, so it does not show missing rows. Call it before anything writes.
   *
   * @throws StateDamagedException if the rows do not match that hash
   * @throws StoreException if the disk fails
   */
  public void checkRowsIfInDoubt() {
    if (checked.exists()) {
      return;
    }
    long removals = checked.removals();
    long bytes = store.figures().fileBytes();
    if (bytes > 0) {
      LOG.info("checking all rows of the state, {} MiB", Math.ceilDiv(bytes, 1 << 20));
    }
    requireWhole(store);
    checked.set(removals);
  }

  @Override
  public Store store() {
    return store;
  }

  /** The figures of the live database; null once it is closed. */
  public @Nullable RocksFigures figures() {
    synchronized (closing) {
      return isClosed ? null : store.figures();
    }
  }

  @Override
  public StateSize size() {
    long snapshotBytes = snapshots.fileBytes();
    synchronized (closing) {
      return isClosed ? StateSize.NONE : store.size(snapshotBytes);
    }
  }

  @Override
  public boolean hasRoomForSnapshot() {
    return store.hasRoomForSnapshot();
  }

  @Override
  public boolean isCheckDue() {
    return isScrubDue() && store.hasRoomForSnapshot();
  }

  private boolean isScrubDue() {
    return scrubEvery.toNanos() <= System.nanoTime() - scrubbedNanos;
  }

  @Override
  public void mergeInTurn(boolean isInTurn) {
    store.mergeInTurn(isInTurn);
  }

  @Override
  public void flushIfSoonFull() {
    store.flushIfSoonFull();
  }

  @Override
  public void reclaimSpace() {
    store.reclaim().wish();
  }

  @Override
  public void stopReclaiming() {
    store.reclaim().cancel();
  }

  @Override
  public boolean isReclaiming() {
    return store.reclaim().isUnderWay();
  }

  /** How long it took to take snapshots, checks included. */
  public DurationCounts snapshotTimes() {
    return snapshotTimes;
  }

  @Override
  public @Nullable Snapshot newest() {
    return snapshots.newest();
  }

  @Override
  public Snapshot take(Membership initial) throws IOException {
    return take(initial, () -> new BackgroundThrottle()::rest);
  }

  /** The same with these pauses between the files, for each of its passes. */
  Snapshot take(Membership initial, Supplier<Runnable> pauses) throws IOException {
    long began = System.nanoTime();
    Path draft = snapshots.draft("taking");
    long removals = checked.removals();
    try {
      synchronized (replacing) {
        store.checkpoint(draft);
      }
      Map<String, Part> known = snapshots.knownIn(draft);
      boolean isScrubDue = isScrubDue();
      if (isScrubDue) {
        scrubbedNanos = System.nanoTime();
      }
      store.verify(draft, isScrubDue ? Set.of() : known.keySet(), pauses.get());
      if (isScrubDue) {
        scrub(draft);
        checked.set(removals);
      }
      Snapshot taken =
          snapshots.add(SnapshotFolder.survey(draft, known, initial, pauses.get()), draft, false);
      snapshots.deleteUnreadable();
      DurableFiles.delete(Quarantine.in(folder));
      snapshotTimes.record(System.nanoTime() - began);
      return taken;
    } catch (StateDamagedException e) {
      throw e;
    } catch (StoreException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /**
   * Finds damage that RocksDB cannot detect, because it happened before RocksDB computed the
   * checksums.
   */
  private void scrub(Path checkpoint) {
    try (RocksStore view = RocksStore.view(checkpoint)) {
      requireWhole(view);
    }
  }

  private void requireWhole(Store rows) {
    String defect = Scrub.defectOf(rows);
    if (defect != null) {
      throw new StateDamagedException("the store in " + database + ": " + defect, null);
    }
  }

  @Override
  public Optional<List<Part>> parts(String reference) throws IOException {
    return snapshots.isWhole(reference) ? snapshots.parts(reference) : Optional.empty();
  }

  @Override
  public Optional<ByteBuffer> manifest(String reference) {
    return snapshots.manifest(reference).map(SnapshotManifest::encode);
  }

  @Override
  public Optional<ByteBuffer> read(String reference, String part, long offset, int maxBytes)
      throws IOException {
    Path file = snapshots.file(reference, part);
    if (file == null || offset < 0) {
      return Optional.empty();
    }
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
      long there = Math.max(0, channel.size() - offset);
      ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(maxBytes, there));
      while (bytes.hasRemaining() && channel.read(bytes, offset + bytes.position()) >= 0) {}
      return snapshots.maySend(reference, part, offset, bytes.flip())
          ? Optional.of(bytes)
          : Optional.empty();
    } catch (NoSuchFileException e) {
      snapshots.doubt(reference);
      return Optional.empty();
    }
  }

  @Override
  public Incoming receive(Snapshot snapshot, List<Part> parts) throws IOException {
    return IncomingSnapshot.begin(snapshots, folder.resolve(RECEIVING), snapshot, parts);
  }

  @Override
  public void deleteOld(Set<String> lent) throws IOException {
    snapshots.deleteOld(lent);
    synchronized (replacing) {
      try {
        store.collectGarbage();
      } catch (StoreException e) {
        throw new IOException(e.getMessage(), e);
      }
    }
  }

  @Override
  public void drop(String reference) throws IOException {
    snapshots.drop(reference);
  }

  @Override
  public @Nullable Membership remembered() {
    return LastMembership.in(Quarantine.in(folder)).orElse(null);
  }

  @Override
  public void condemn(String reason) {
    Condemned.mark(folder, reason);
  }

  @Override
  public Store restore(Snapshot snapshot) throws IOException {
    String name = SnapshotManifest.nameOf(snapshot.lastIncluded());
    SnapshotManifest manifest =
        snapshots
            .manifest(name)
            .orElseThrow(
                () -> new IOException("the snapshot " + name + " no longer exists on this node"));
    if (!snapshots.mayRestore(name)) {
      throw new IOException("the snapshot " + name + " is damaged, and was deleted; start again");
    }
    synchronized (replacing) {
      int number = Math.max(1, StatePointer.numberOf(nameOf(database)));
      String next = StatePointer.database(number + 1);
      Path fresh = folder.resolve(next);
      copy(manifest, fresh);
      steps.done("copied");
      RocksStore opened = openChecked(fresh, manifest);
      steps.done("opened");
      opened.onFailure(checked::remove);
      checked.remove(); // An older release may have taken the snapshot.
      try {
        pointer.write(next);
      } catch (IOException e) {
        opened.abandon(); // The pointer may name it, and the next start needs its lock.
        throw e;
      }
      steps.done("pointed");
      synchronized (closing) {
        store.abandon();
        store = opened;
      }
      Path old = database;
      database = fresh;
      removeOthers(folder, fresh);
      steps.done("removed " + nameOf(old));
      return opened;
    }
  }

  private void copy(SnapshotManifest manifest, Path fresh) throws IOException {
    Path source = snapshots.folder(manifest);
    DurableFiles.delete(fresh);
    Files.createDirectory(fresh);
    steps.done("created " + nameOf(fresh));
    for (Part part : manifest.parts()) {

      if (FileChecks.neverChanges(part.name())) {
        DurableFiles.linkOrCopy(source.resolve(part.name()), fresh.resolve(part.name()));
      } else {
        DurableFiles.copy(source.resolve(part.name()), fresh.resolve(part.name()));
      }
      steps.done("copied " + part.name());
    }
    DurableFiles.sync(fresh);
    DurableFiles.sync(folder);
  }

  private RocksStore openChecked(Path fresh, SnapshotManifest manifest) throws IOException {
    RocksStore opened = null;
    try {
      opened = new RocksStore(fresh, sizes, jobs);
      StateSummary summary = StateSummary.of(opened);
      if (summary.applied().equals(manifest.snapshot().lastIncluded())) {
        return opened;
      }
      opened.abandon();
      throw new IOException(
          "the snapshot " + manifest.snapshot().reference() + " holds " + summary.applied());
    } catch (StoreException | IllegalStateException e) {
      if (opened != null) {
        opened.abandon();
      }
      throw new IOException(e.getMessage(), e);
    }
  }

  @Override
  public Pin pin(String reference) {
    boolean isPinned = snapshots.pin(reference);
    AtomicBoolean closed = new AtomicBoolean(!isPinned);
    return () -> {
      if (closed.compareAndSet(false, true)) {
        snapshots.unpin(reference);
      }
    };
  }

  /** Flushes the state and closes it. */
  @Override
  public void close() {
    synchronized (replacing) {
      synchronized (closing) {
        isClosed = true;
        store.close();
      }
    }
  }

  /** Closes as a crash does: what was not flushed is lost, and is applied again from the log. */
  public void abandon() {
    synchronized (closing) {
      isClosed = true;
      store.abandon();
    }
  }

  private static String nameOf(Path path) {
    return String.valueOf(path.getFileName());
  }
}
