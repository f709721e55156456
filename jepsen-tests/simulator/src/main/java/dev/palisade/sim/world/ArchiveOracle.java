package dev.palisade.sim.world;

import dev.palisade.kv.backup.archive.Archive;
import dev.palisade.kv.backup.archive.Base;
import dev.palisade.kv.backup.archive.LogPiece;
import dev.palisade.kv.backup.archive.Replay;
import dev.palisade.kv.backup.archive.RestorePoint;
import dev.palisade.kv.backup.ship.Restorable;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.raft.Entry;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.log.format.EntryCodec;
import dev.palisade.sim.oracle.AppliedLog;
import dev.palisade.sim.oracle.Oracle;
import dev.palisade.sim.oracle.Violation;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.TreeSet;

/**
 * Checks an archive against the log that the cluster applied: after each change while its target
 * has damaged nothing, and whenever a node says what it can restore.
 */
final class ArchiveOracle {

  private final World world;
  private final Archive archive;
  private final long keepMillis;
  private final TreeSet<String> checked = new TreeSet<>();
  private List<Catalog.Span> before = List.of();

  /** Of the first base that arrived; no leader knew of an older one. */
  private long firstIndex;

  /** The last applied index at the last damage; -1 before any. */
  private long damagedIndex = -1;

  private boolean wasFlipped;
  private long reachedIndex;

  /** The entries that were restored since the last damage. */
  private final TreeSet<Long> restored = new TreeSet<>();

  ArchiveOracle(World world, Archive archive, long keepMillis) {
    this.keepMillis = keepMillis;
    this.world = world;
    this.archive = archive;
  }

  long reachedIndex() {
    return reachedIndex;
  }

  /**
   * @param isFlip whether only reading the object shows it
   */
  void damaged(boolean isFlip) {
    damagedIndex = world.oracles().applied().lastIndex();
    wasFlipped |= isFlip;
    reachedIndex = 0;
    restored.clear();
  }

  /**
   * After a full check, all reported moments must restore. After a listing, the newest one must.
   *
   * @param scrubbedIndex the applied index when the last full check began
   */
  void reported(NodeId node, Restorable moments, long scrubbedIndex, boolean hasListed) {
    long horizon = world.oracles().applied().lastHlc() - (keepMillis << 16);
    boolean isChecked = scrubbedIndex > damagedIndex;
    if (moments.hlc() < horizon
        || moments.index() == 0
        || !(isChecked || (hasListed && !wasFlipped))) {
      return;
    }
    long from = isChecked ? Math.max(moments.fromHlc(), horizon) : moments.hlc();
    try {
      // What restores the last moment before a base also restores those since the one before it.
      for (Base base : Base.list(archive)) {
        if (base.hlc() > from
            && base.index() <= moments.index()
            && restored.add(base.index() - 1)) {
          requireRestored(RestorePoint.atIndex(base.index() - 1));
        }
      }
      requireRestored(RestorePoint.atIndex(moments.index()));
      require(
          Base.list(archive).getFirst().hlc() <= from,
          node + " reports moments before any base: " + moments);
    } catch (IOException e) {
      require(false, node + " reports " + moments + ", but " + e.getMessage());
    }
    if (isChecked) {
      reachedIndex = Math.max(reachedIndex, moments.index());
    }
  }

  /** Restores as a command does. */
  private void requireRestored(RestorePoint point) throws IOException {
    Replay.Loader loader =
        new Replay.Loader() {
          @Override
          public long revisionOf(Base.Contents contents) throws IOException {
            return load(contents).revision();
          }

          @Override
          public KvStateMachine load(Base.Contents contents) throws IOException {
            return new KvStateMachine(StoreImage.restore(imageOf(contents)));
          }
        };
    KvStateMachine state = new Replay(archive, loader, _ -> {}).to(point);
    require(
        !world.oracles().applied().isOtherHash(state.appliedIndex(), state.stateHash()),
        "it restores another state at " + state.applied());
  }

  void check() {
    if (damagedIndex >= 0) {
      return;
    }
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
      long horizon = world.oracles().applied().lastHlc() - (keepMillis << 16);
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

  private byte[] imageOf(Base.Contents contents) throws IOException {
    ByteArrayOutputStream image = new ByteArrayOutputStream();
    for (Base.StoredFile file : contents.files()) {
      for (String chunk : file.chunks()) {
        image.write(archive.get(chunk));
      }
    }
    return image.toByteArray();
  }

  private void requireWhole(Base base) throws IOException {
    byte[] image = imageOf(base.read(archive));
    if (checked.add(base.name())) {
      KvStateMachine state = new KvStateMachine(StoreImage.restore(image));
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
