package dev.palisade.kv.backup.restore;

import dev.palisade.kv.backup.archive.Archive;
import dev.palisade.kv.backup.archive.Base;
import dev.palisade.kv.backup.archive.Catalog;
import dev.palisade.kv.backup.archive.LogPiece;
import dev.palisade.kv.rocks.DurableFiles;
import dev.palisade.kv.rocks.RocksStore;
import dev.palisade.kv.rocks.SnapshotManifest;
import dev.palisade.kv.rocks.StateBuilder;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.StateSummary;
import dev.palisade.raft.Entry;
import dev.palisade.raft.FeatureLevel;
import dev.palisade.raft.log.format.EntryBatch;
import dev.palisade.raft.log.format.EntryCodec;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Builds the state of a moment: it fetches the last base before it, and applies the log. */
public final class ArchiveRestore {
  private static final int ENTRIES_AT_ONCE = 512;

  /** The archive cannot restore this moment. */
  public static final class OutOfReachException extends IOException {
    private static final long serialVersionUID = 1L;

    OutOfReachException(String why) {
      super(why);
    }
  }

  private final Archive archive;
  private final Catalog catalog;
  private final RestorePoint point;

  public ArchiveRestore(Archive archive, Catalog catalog, RestorePoint point) {
    this.archive = archive;
    this.catalog = catalog;
    this.point = point;
  }

  /**
   * Fills an empty state.
   *
   * @throws Archive.DamagedException if it needs an object that is missing or damaged
   */
  public StateSummary into(StateBuilder state) throws IOException {
    for (Base base : catalog.bases().reversed()) {
      if (base.hlc() > point.hlc()) {
        continue;
      }
      Base.Contents contents = base.read(archive);
      SnapshotManifest manifest = SnapshotManifest.decode(contents.description());
      if (manifest.state().revision() <= point.revision()) {
        Catalog.Span span = catalog.from(base);
        if (point.isTime() && span.lastHlc() < point.hlc()) {
          throw new OutOfReachException("the archive's log does not reach this time");
        }
        fetch(contents, state.database());
        state.check(manifest);
        try (RocksStore store = new RocksStore(state.database())) {
          replay(span, new KvStateMachine(store));
          return StateSummary.of(store);
        }
      }
    }
    throw new OutOfReachException("the archive has no usable snapshot before this moment");
  }

  private void fetch(Base.Contents contents, Path database) throws IOException {
    SnapshotManifest.check(contents.files().stream().map(Base.StoredFile::part).toList());
    DurableFiles.createFolder(database);
    for (Base.StoredFile file : contents.files()) {
      Path path = database.resolve(file.part().name());
      try (OutputStream out = Files.newOutputStream(path)) {
        for (String chunk : file.chunks()) {
          out.write(archive.get(chunk));
        }
      }
      DurableFiles.sync(path);
    }
    DurableFiles.sync(database);
  }

  private void replay(Catalog.Span span, KvStateMachine machine) throws IOException {
    long chain = 0;
    for (LogPiece piece : span.log()) {
      if (machine.lastHlc() >= point.hlc() || machine.revision() >= point.revision()) {
        break;
      }
      EntryBatch rest = piece.read(archive).range(machine.appliedIndex() + 1, piece.last() + 1);
      long before = EntryCodec.chainBefore(rest.records().getFirst(), 0);
      if (chain != 0 && before != 0 && before != chain) {
        throw new Archive.DamagedException(piece.name(), "does not continue the log before it");
      }
      chain = piece.chain();
      apply(
          EntryCodec.decodeAll(rest).stream()
              .takeWhile(entry -> entry.hlc() <= point.hlc())
              .toList(),
          machine);
      if (machine.appliedIndex() < piece.last()) {
        break;
      }
    }
    if (!point.isTime() && machine.revision() != point.revision()) {
      throw new OutOfReachException(
          machine.revision() < point.revision()
              ? "the archive's log reaches only revision " + machine.revision()
              : "one command made this revision and those up to %d; choose that one"
                  .formatted(machine.revision()));
    }
  }

  private void apply(List<Entry> entries, KvStateMachine machine) throws IOException {
    int most = point.isTime() ? ENTRIES_AT_ONCE : 1; // Only applying an entry shows its revisions.
    for (int at = 0; at < entries.size() && machine.revision() < point.revision(); ) {
      at += machine.apply(entries.subList(at, Math.min(entries.size(), at + most))).size();
      if (machine.featureLevel() > FeatureLevel.newest()) {
        throw new IOException(
            "the archive has feature level " + machine.featureLevel() + "; use a newer version");
      }
    }
  }
}
