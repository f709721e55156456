package dev.palisade.kv.backup.restore;

import dev.palisade.kv.backup.archive.Archive;
import dev.palisade.kv.backup.archive.Base;
import dev.palisade.kv.backup.archive.Chunks;
import dev.palisade.kv.backup.archive.OutOfReachException;
import dev.palisade.kv.backup.archive.Replay;
import dev.palisade.kv.backup.archive.RestorePoint;
import dev.palisade.kv.rocks.DurableFiles;
import dev.palisade.kv.rocks.SnapshotManifest;
import dev.palisade.kv.rocks.StateBuilder;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.StateSummary;
import dev.palisade.kv.state.store.Store;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Restores a moment of an archive into RocksDB; {@link Replay} chooses the objects. */
public final class ArchiveRestore implements Replay.Loader, AutoCloseable {
  private final Archive archive;
  private final StateBuilder state;
  private @Nullable Store store;

  private ArchiveRestore(Archive archive, StateBuilder state) {
    this.archive = archive;
    this.state = state;
  }

  /**
   * Fills an empty state.
   *
   * @param damaged is told of each damaged object that is met, even if others replace it
   * @throws OutOfReachException if no intact objects lead to this moment
   */
  public static StateSummary into(
      StateBuilder state,
      Archive archive,
      RestorePoint point,
      Consumer<Archive.DamagedException> damaged)
      throws IOException {
    try (ArchiveRestore loader = new ArchiveRestore(archive, state)) {
      new Replay(archive, loader, damaged).to(point);
      return StateSummary.of(Objects.requireNonNull(loader.store));
    }
  }

  @Override
  public long revisionOf(Base.Contents contents) throws IOException {
    return SnapshotManifest.decode(contents.description()).state().revision();
  }

  @Override
  public KvStateMachine load(Base.Contents contents) throws IOException {
    SnapshotManifest manifest = SnapshotManifest.decode(contents.description());
    close();
    state.drop();
    fetch(contents, state.database());
    state.check(manifest);
    store = state.open();
    return state.machineOn(store);
  }

  private void fetch(Base.Contents contents, Path database) throws IOException {
    SnapshotManifest.check(contents.files().stream().map(Base.StoredFile::part).toList());
    DurableFiles.createFolder(database);
    for (Base.StoredFile file : Chunks.oldestFirst(contents.files())) {
      Path path = database.resolve(file.part().name());
      try (OutputStream out = Files.newOutputStream(path)) {
        Chunks.copy(archive, file, out);
      }
      DurableFiles.sync(path);
    }
    DurableFiles.sync(database);
  }

  @Override
  public void close() {
    if (store != null) {
      store.close();
      store = null;
    }
  }
}
