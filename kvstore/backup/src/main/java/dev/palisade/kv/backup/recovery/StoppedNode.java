package dev.palisade.kv.backup.recovery;

import dev.palisade.kv.rocks.DataFolder;
import dev.palisade.kv.rocks.DurableFiles;
import dev.palisade.kv.rocks.LastMembership;
import dev.palisade.kv.rocks.RocksStore;
import dev.palisade.kv.rocks.StateBuilder;
import dev.palisade.kv.rocks.StateInspection;
import dev.palisade.kv.rocks.StoredFormat;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.StateSummary;
import dev.palisade.kv.state.command.Bounds;
import dev.palisade.kv.state.store.StateFormat;
import dev.palisade.kv.state.store.StoreException;
import dev.palisade.raft.EntryId;
import dev.palisade.raft.EntryIds;
import dev.palisade.raft.Membership;
import dev.palisade.raft.log.LogInspection;
import dev.palisade.raft.log.Wal;
import dev.palisade.raft.log.WalOptions;
import dev.palisade.raft.log.format.EntryBatch;
import dev.palisade.raft.log.format.EntryCodec;
import dev.palisade.raft.log.format.LogIdentity;
import dev.palisade.raft.log.format.MembershipCodec;
import dev.palisade.raft.runtime.FileDisk;
import dev.palisade.raft.runtime.ReadOnlyDisk;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The folder of a node that does not run, and cannot start while this is open. It changes nothing
 * in that folder: it works on copies. Not thread-safe.
 */
final class StoppedNode implements Closeable {
  private static final int BATCH_BYTES = 1 << 20;

  /**
   * How far a log goes.
   *
   * @param acknowledged its last entry, or a later one that it had and lost to damage
   * @param term the latest that the node has seen
   */
  record LogEnd(EntryId last, EntryId acknowledged, long term) {}

  /**
   * A state with the whole log applied.
   *
   * @param source the folder of the state that it began with, within the node's folder
   * @param replayed the number of log entries that were not in that state yet
   */
  record Rebuilt(String source, long replayed, StateSummary summary, LogEnd end) {}

  @FunctionalInterface
  private interface LogUse<T> {
    T of(Wal wal) throws IOException;
  }

  private final Path data;
  private final @Nullable FileChannel lock;
  private final LogIdentity identity;

  private StoppedNode(Path data, @Nullable FileChannel lock, LogIdentity identity) {
    this.data = data;
    this.lock = lock;
    this.identity = identity;
  }

  /**
   * @throws IllegalArgumentException if this is not the folder of a node
   * @throws IOException if the node is running, or its log is unreadable
   */
  static StoppedNode open(Path data) throws IOException {
    Path log = new DataFolder(data).log();
    if (!Files.isDirectory(log)) {
      throw new IllegalArgumentException(data + " is not the folder of a node: it has no log");
    }
    Path lockFile = log.resolve("lock");
    FileChannel lock =
        Files.exists(lockFile) ? FileChannel.open(lockFile, StandardOpenOption.READ) : null;
    try {
      if (lock != null && !tryLock(lock)) {
        throw new IOException("the node is running; stop it first (" + data + ")");
      }
      return new StoppedNode(data, lock, identity(log));
    } catch (IOException | RuntimeException e) {
      if (lock != null) {
        lock.close();
      }
      throw e;
    }
  }

  /** A running node holds this lock exclusively. A shared one needs no right to write. */
  private static boolean tryLock(FileChannel file) throws IOException {
    try {
      return file.tryLock(0, Long.MAX_VALUE, true) != null;
    } catch (OverlappingFileLockException heldByThisProcess) {
      return false;
    }
  }

  private static LogIdentity identity(Path log) throws IOException {
    return LogInspection.run(new ReadOnlyDisk(log), item -> {}).segments().stream()
        .map(LogInspection.SegmentReport::identity)
        .filter(Objects::nonNull)
        .findFirst()
        .orElseThrow(() -> new IOException(log + " holds no log that can be read"));
  }

  Path data() {
    return data;
  }

  LogIdentity identity() {
    return identity;
  }

  /** Reads how far the log goes, in a copy within the draft. */
  LogEnd logEnd(FolderDraft draft) throws IOException {
    return withLog(draft, StoppedNode::endOf);
  }

  /**
   * Builds the state after the last entry of the log, committed or not, in today's format. It
   * begins with the first usable state: the live one, the newest intact snapshot, or an empty one
   * if the log has all entries.
   *
   * @throws IOException if there is none; the message says why
   */
  Rebuilt rebuild(StateBuilder state, FolderDraft draft) throws IOException {
    return withLog(draft, wal -> rebuild(state, wal));
  }

  /** The configuration in the result of {@link #rebuild}, or else that of the newest snapshot. */
  Optional<Membership> membership(StateSummary rebuilt) {
    ByteBuffer logged = rebuilt.membership();
    return logged != null
        ? Optional.of(MembershipCodec.decode(logged))
        : LastMembership.in(new DataFolder(data).state());
  }

  /** Opening a log repairs its end, so this opens a copy. */
  private <T> T withLog(FolderDraft draft, LogUse<T> use) throws IOException {
    Path copy = Files.createDirectories(draft.path().resolve("old-log"));
    try {
      Path log = new DataFolder(data).log();
      for (String name : new ReadOnlyDisk(log).list()) {
        if (name.endsWith(".log")) {
          try (var bytes = Files.newInputStream(log.resolve(name))) {
            Files.copy(bytes, copy.resolve(name)); // Writable, even if the original is not.
          }
        }
      }
      try (FileDisk disk = FileDisk.open(copy);
          Wal wal = Wal.open(disk, WalOptions.ofDefaults(identity, 1).forExistingLog())) {
        return use.of(wal);
      }
    } finally {
      DurableFiles.delete(copy);
    }
  }

  private static LogEnd endOf(Wal wal) {
    EntryIds ids = wal.entryIds();
    EntryId last = ids.isEmpty() ? wal.base() : ids.idAt(ids.lastIndex());
    return new LogEnd(
        last, Objects.requireNonNullElse(wal.lostUpTo(), last), wal.hardState().term());
  }

  private Rebuilt rebuild(StateBuilder state, Wal wal) throws IOException {
    List<String> problems = new ArrayList<>();
    for (Path source : sources(problems)) {
      try {
        state.copy(source);
        Bounds bounds = state.convertIfOld() ? Bounds.FORMAT_2 : Bounds.STANDARD;
        state.checkRows();
        return replay(state, bounds, source, wal);
      } catch (IOException | StoreException | IllegalStateException e) {
        problems.add(source + ": " + e.getMessage());
        state.drop();
      }
    }
    DataFolder folder = new DataFolder(data);
    int format = StoredFormat.ofState(folder.state()).orElse(StateFormat.NEWEST);
    if (wal.base().index() == 0 && !wal.entryIds().isEmpty() && StateFormat.isReadable(format)) {
      return replay(state, Bounds.STANDARD, folder.log(), wal);
    }
    throw new IOException(
        "there is no usable state in "
            + data
            + "; 'palisade inspect state' and 'palisade inspect snapshot' show details: "
            + String.join("; ", problems));
  }

  private List<Path> sources(List<String> problems) {
    List<Path> sources = new ArrayList<>();
    try {
      sources.add(StateInspection.database(data));
    } catch (IOException e) {
      problems.add(String.valueOf(e.getMessage()));
    }
    try {
      StateInspection.snapshots(data).stream()
          .filter(snapshot -> snapshot.problems().isEmpty() && snapshot.manifest() != null)
          .sorted(
              Comparator.comparingLong(
                  snapshot -> -Objects.requireNonNull(snapshot.manifest()).snapshot().index()))
          .forEach(snapshot -> sources.add(snapshot.path()));
    } catch (IOException e) {
      problems.add(String.valueOf(e.getMessage()));
    }
    return sources;
  }

  private Rebuilt replay(StateBuilder state, Bounds bounds, Path source, Wal wal)
      throws IOException {
    try (RocksStore store = new RocksStore(state.database())) {
      KvStateMachine machine = new KvStateMachine(store, bounds);
      long from = machine.appliedIndex() + 1;
      if (wal.holds(machine.applied())) {
        while (machine.appliedIndex() < wal.entryIds().lastIndex()) {
          EntryBatch batch =
              wal.read(machine.appliedIndex() + 1, Long.MAX_VALUE, BATCH_BYTES)
                  .orElseThrow(() -> new IOException("the log has a gap"));
          machine.apply(EntryCodec.decodeAll(batch));
        }
      } else if (machine.appliedIndex() < wal.base().index()) {
        throw new IOException(
            "it holds entries up to %s, but the log starts after %s"
                .formatted(machine.applied(), wal.base()));
      }
      return new Rebuilt(
          data.relativize(source).toString(),
          machine.appliedIndex() + 1 - from,
          StateSummary.of(store),
          endOf(wal));
    }
  }

  @Override
  public void close() throws IOException {
    if (lock != null) {
      lock.close();
    }
  }
}
