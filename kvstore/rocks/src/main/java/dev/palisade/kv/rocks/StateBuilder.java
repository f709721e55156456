package dev.palisade.kv.rocks;

import dev.palisade.kv.state.Format2State;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.Scrub;
import dev.palisade.kv.state.StateSummary;
import dev.palisade.kv.state.store.Continuation;
import dev.palisade.kv.state.store.StateDamagedException;
import dev.palisade.kv.state.store.StateFormatException;
import dev.palisade.kv.state.store.Store;
import dev.palisade.kv.state.store.StoreException;
import dev.palisade.raft.FeatureLevel;
import dev.palisade.raft.Membership;
import dev.palisade.raft.Snapshot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * Creates the folder of a state for a new cluster, from a backup or from the database of a
 * surviving node. It drops the configuration, and keeps keys, their history and the names of
 * fences. The caller chooses how tokens, sessions and revisions continue.
 */
public final class StateBuilder {
  /** The rows of a state do not match their hash, or contradict each other. */
  public static final class WrongStateException extends IOException {
    private static final long serialVersionUID = 1L;

    WrongStateException(String why, @Nullable Throwable cause) {
      super("the backup is damaged: " + why, cause);
    }
  }

  private final Path folder;
  private final Path database;

  /** Null if it may use the whole process. */
  private final @Nullable Runnable pause;

  /** Whether the rows of the database were found to match their hash. */
  private boolean isChecked;

  private StateBuilder(Path folder, @Nullable Runnable pause) {
    this.pause = pause;
    this.folder = folder;
    database = folder.resolve(StatePointer.database(1));
  }

  /** Begins a state in a folder that does not exist yet. */
  public static StateBuilder in(Path folder) throws IOException {
    DurableFiles.createFolder(folder);
    return new StateBuilder(folder, null);
  }

  /**
   * The same within a running node, with little memory.
   *
   * @param pause is called between rows; it may wait, or throw to end the work
   */
  public static StateBuilder inBackground(Path folder, Runnable pause) throws IOException {
    DurableFiles.createFolder(folder);
    return new StateBuilder(folder, pause);
  }

  /** Opens the {@link #database} to apply entries. The caller closes it. */
  public Store open() {
    return paused(pause == null ? new RocksStore(database) : RocksStore.small(database));
  }

  /** The state machine for the result of {@link #open}. */
  public KvStateMachine machineOn(Store store) {
    return pause == null ? new KvStateMachine(store) : KvStateMachine.withSmallCaches(store);
  }

  private Store paused(Store store) {
    return pause == null ? store : new PausingStore(store, pause);
  }

  /**
   * Checks the files of a snapshot in the {@link #database}, and converts a state of format 2.
   *
   * @return a summary of it; its hash was recomputed from every row
   * @throws IOException if the disk fails, or the state is damaged or has an unknown format
   */
  public StateSummary check(SnapshotManifest manifest) throws IOException {
    try {
      Optional<String> oldHash = isOld() ? Optional.of(convert()) : Optional.empty();
      StateSummary found = checkRows();
      requireSame("entry", manifest.snapshot().lastIncluded(), found.applied());
      requireSame("state hash", manifest.state().hash(), oldHash.orElse(found.stateHash()));
      return found;
    } catch (StateFormatException e) {
      throw new IOException("the backup is intact, but " + e.getMessage(), e);
    } catch (StoreException | IllegalStateException e) {
      throw new WrongStateException(String.valueOf(e.getMessage()), e);
    }
  }

  /**
   * A summary of the closed {@link #database}, whose hash was recomputed from every row.
   *
   * @throws WrongStateException if the rows give another hash than the one that it keeps
   */
  public StateSummary checkRows() throws IOException {
    try (Store view = paused(RocksStore.view(database))) {
      StateSummary found = StateSummary.of(view);
      requireSame("state hash", found.stateHash(), StateSummary.recomputedHash(view));
      isChecked = true;
      return found;
    } catch (StateDamagedException e) {
      throw new WrongStateException(String.valueOf(e.getMessage()), e);
    }
  }

  /**
   * Converts the result of {@link #copy} if it has format 2, and checks every converted row.
   *
   * @return whether it had that format
   * @throws StoreException if it is damaged
   */
  public boolean convertIfOld() throws IOException {
    if (!isOld()) {
      return false;
    }
    convert();
    try (RocksStore view = RocksStore.view(database)) {
      String defect = Scrub.defectOf(view);
      if (defect != null) {
        throw new StateDamagedException(defect, null);
      }
    }
    return true;
  }

  private boolean isOld() {
    return StoredFormat.ofDatabase(database).equals(OptionalInt.of(Format2State.FORMAT));
  }

  /** Replaces the database; returns the state hash that it had. */
  private String convert() throws IOException {
    Path before = folder.resolve("format-2.tmp");
    DurableFiles.rename(database, before);
    try (RocksStore view = RocksStore.view(before);
        RocksStore store = new RocksStore(database)) {
      Format2State old = Format2State.open(view);
      old.convertInto(store);
      return old.stateHash();
    } finally {
      DurableFiles.delete(before);
    }
  }

  private static void requireSame(String what, Object said, Object found) throws IOException {
    if (!said.equals(found)) {
      throw new WrongStateException(
          "it says %s %s, but its rows say %s".formatted(what, said, found), null);
    }
  }

  /** Copies a database that no process has open. */
  public void copy(Path otherDatabase) throws IOException {
    Files.createDirectory(database);
    for (String name : DurableFiles.names(otherDatabase)) {
      Path file = otherDatabase.resolve(name);
      if (Files.isRegularFile(file) && !name.startsWith("LOG") && !name.equals("LOCK")) {
        DurableFiles.copy(file, database.resolve(name));
      }
    }
    DurableFiles.sync(database);
  }

  /** Removes the result of {@link #copy}. */
  public void drop() throws IOException {
    isChecked = false;
    DurableFiles.delete(database);
  }

  /** The folder of the database, to open with {@link RocksStore}. */
  public Path database() {
    return database;
  }

  /**
   * Turns the folder into that of a member of a new cluster.
   *
   * @param continuation the same for all members
   * @return the snapshot of the state, which this also creates
   */
  public Snapshot finish(Membership members, Continuation continuation) throws IOException {
    DurableFiles.sync(folder);
    new StatePointer(folder).write(StatePointer.database(1));
    if (isChecked) {
      CheckedMark mark = new CheckedMark(folder);
      mark.set(mark.removals());
    }
    try (RocksState state = RocksState.open(folder)) {
      KvStateMachine machine = new KvStateMachine(state.store());
      if (FeatureLevel.isTooNew(machine.featureLevel())) {
        throw new IOException(
            "the data has feature level %d, and this program supports %d; use a newer version"
                .formatted(machine.featureLevel(), FeatureLevel.newest()));
      }
      machine.forgetMembership();
      machine.continueIn(continuation);
      return state.take(members, () -> pause == null ? () -> {} : pause);
    } catch (StoreException e) {
      throw new IOException(e.getMessage(), e);
    }
  }
}
