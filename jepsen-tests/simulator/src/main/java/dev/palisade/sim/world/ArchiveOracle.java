package dev.palisade.sim.world;

import dev.palisade.kv.backup.archive.Archive;
import dev.palisade.kv.backup.archive.Base;
import dev.palisade.kv.backup.archive.Catalog;
import dev.palisade.kv.backup.archive.LogPiece;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.raft.Entry;
import dev.palisade.raft.log.format.EntryCodec;
import dev.palisade.sim.oracle.AppliedLog;
import dev.palisade.sim.oracle.Oracle;
import dev.palisade.sim.oracle.Violation;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.TreeSet;

/** Checks an archive after each change, against the log that the cluster applied. */
final class ArchiveOracle {
  static final long KEEP_MILLIS = 6_000;

  private final World world;
  private final Archive archive;
  private final TreeSet<String> checked = new TreeSet<>();
  private List<Catalog.Span> before = List.of();

  /** Of the first base that arrived; no leader knew of an older one. */
  private long firstIndex;

  ArchiveOracle(World world, Archive archive) {
    this.world = world;
    this.archive = archive;
  }

  long reachedIndex() {
    return before.isEmpty() ? 0 : before.getLast().lastIndex();
  }

  void check() {
    try {
      Catalog all = Catalog.of(archive);
      for (LogPiece piece : all.pieces()) {
        if (checked.add(piece.name())) {
          requireCommitted(piece);
        }
      }
      if (all.bases().isEmpty() && before.isEmpty()) {
        return;
      }
      require(!all.bases().isEmpty(), "its last base is gone");
      long horizon = all.spans().getLast().lastHlc() - (KEEP_MILLIS << 16);
      // A late request may bring back a base that has expired, without its files.
      int expired = (int) all.bases().stream().filter(base -> base.hlc() <= horizon).count();
      Catalog kept =
          new Catalog(
              all.bases().subList(Math.max(0, expired - 1), all.bases().size()), all.pieces());
      for (Base base : kept.bases()) {
        requireWhole(base);
      }
      requireNothingLost(kept.spans(), horizon);
      // A node that installs a snapshot has no log for it, and a small backlog overflows.
      Setting backlog = Setting.BACKUP_BACKLOG_BYTES;
      boolean mayHaveGap =
          world.server().get(backlog) < backlog.standard()
              || world.counts().snapshotsInstalled() > 0;
      require(
          mayHaveGap
              || kept.spans().size() == 1
              || before.isEmpty()
              || kept.bases().getFirst().index() < firstIndex,
          "it has a gap: " + kept.gaps());
      firstIndex = before.isEmpty() ? kept.bases().getFirst().index() : firstIndex;
      before = kept.spans();
    } catch (IOException e) {
      require(false, String.valueOf(e.getMessage()));
    }
  }

  private void requireCommitted(LogPiece piece) throws IOException {
    AppliedLog truth = world.oracles().applied();
    for (Entry entry : EntryCodec.decodeAll(piece.read(archive))) {
      long index = entry.id().index();
      require(
          index <= truth.lastIndex() && truth.idAt(index).equals(entry.id()),
          "no node has applied its entry " + entry.id());
    }
  }

  private void requireWhole(Base base) throws IOException {
    ByteArrayOutputStream image = new ByteArrayOutputStream();
    for (Base.StoredFile file : base.read(archive).files()) {
      for (String chunk : file.chunks()) {
        image.write(archive.get(chunk));
      }
    }
    if (checked.add(base.name())) {
      KvStateMachine state = new KvStateMachine(StoreImage.restore(image.toByteArray()));
      require(
          state.appliedIndex() == base.index()
              && !world.oracles().applied().isOtherHash(base.index(), state.stateHash()),
          base.name() + " has another state");
    }
  }

  private void requireNothingLost(List<Catalog.Span> now, long horizon) {
    for (Catalog.Span old : before) {
      long from = Math.max(horizon, old.base().hlc());
      require(
          old.lastHlc() < horizon
              || now.stream()
                  .anyMatch(span -> span.base().hlc() <= from && span.lastHlc() >= old.lastHlc()),
          "it has lost a moment between the entries "
              + old.base().index()
              + " and "
              + old.lastIndex());
    }
  }

  private static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new Violation(Oracle.ARCHIVE, "the archive is wrong: " + otherwise);
    }
  }
}
