package dev.palisade.kv.state.keys;

import dev.palisade.kv.state.store.AppliedPosition;
import dev.palisade.kv.state.store.Batch;
import dev.palisade.kv.state.store.Epochs;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.kv.state.store.PieceWriter;
import dev.palisade.kv.state.store.StateHash;
import dev.palisade.kv.state.store.Store;
import dev.palisade.raft.Invariant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Drops the versions that no read at or after the compacted revision can see: for each key, all
 * versions up to that revision except the last, and the last one too if it is a tombstone. It does
 * this in one call; splitting it into batches limits the memory, not the time. It reads the changes
 * since the last sweep, which name the versions that they supersede. So its cost depends only on
 * the number of changes, and it needs no lookups. Each batch includes the progress of the sweep and
 * the hash of the rest, so an interrupted sweep continues where it stopped.
 */
public final class Sweep {
  /** The approximate number of changes in one batch. */
  private static final int BATCH_CHANGES = 10_000;

  /** The approximate size of one batch, since keys may be long. */
  private static final int BATCH_BYTES = 1 << 20;

  private final Store store;
  private final AppliedPosition position;
  private final StateHash hash;
  private final Epochs epochs;
  private final PieceWriter pieces;
  private Batch batch = new Batch();

  /** The row of the changes with which the next sweep begins; null while it must be searched. */
  private byte @Nullable [] next;

  public Sweep(
      Store store, AppliedPosition position, StateHash hash, Epochs epochs, PieceWriter pieces) {
    this.pieces = pieces;
    this.store = store;
    this.position = position;
    this.hash = hash;
    this.epochs = epochs;
  }

  /**
   * Sweeps up to the compacted revision. The store must contain everything applied so far.
   *
   * @throws StateDamagedException if the changes of a revision are missing
   */
  public void run() {
    long expected = epochs.following(Math.max(position.sweptRevision, 1));
    byte[] from = next == null ? ChangeRow.keyFrom(store, expected) : next;
    byte[] toExclusive = Layout.key(Layout.CHANGES, position.compactedRevision + 1);
    try (Store.Cursor rows = store.scan(from, toExclusive, Store.Direction.ASCENDING)) {
      for (; rows.valid(); rows.next()) {
        ChangeRow row = ChangeRow.of(store, rows);
        if (expected < row.firstRevision() || row.lastRevision() < expected) {
          throw ChangeRow.missing(expected);
        }
        sweep(row);
        expected = epochs.following(row.lastRevision());
        boolean isSwept = row.lastRevision() <= position.compactedRevision;
        next = isSwept ? Layout.key(Layout.CHANGES, expected) : rows.key();
      }
    }
    if (expected <= position.compactedRevision) {
      throw ChangeRow.missing(expected);
    }
    Invariant.check(
        position.sweptRevision <= position.compactedRevision,
        "P3: only compacted revisions are swept: swept %d, compacted %d",
        position.sweptRevision,
        position.compactedRevision);
    position.sweptRevision = position.compactedRevision;
    writeOut();
  }

  private void sweep(ChangeRow row) {
    long last = Math.min(row.lastRevision(), position.compactedRevision);
    for (long revision = row.firstRevision(); revision <= last; revision++) {
      List<ChangeRow.Change> changes = row.nextChanges();
      if (revision <= position.sweptRevision) {
        continue;
      }
      if (changes.isEmpty()) {
        hash.subtract(
            Layout.TIMELINE,
            Layout.key(Layout.TIMELINE, revision),
            ChangeRow.timeline(row.hlcOf(revision)));
      }
      dropAll(changes, revision);
      position.sweptRevision = revision;
      if (revision == row.lastRevision()) {
        batch.delete(Layout.key(Layout.CHANGES, row.firstRevision()));
        batch.delete(Layout.key(Layout.TOKENS, row.firstRevision()));
      }
      if (pieces.hasPieces()
          || batch.changes().size() >= BATCH_CHANGES
          || batch.bytes() >= BATCH_BYTES) {
        writeOut();
      }
    }
  }

  private void dropAll(List<ChangeRow.Change> changes, long revision) {
    if (changes instanceof ChangeParts parts) {
      for (int sub = 0; sub < parts.size(); sub++) {
        drop(parts.get(sub), revision, sub, pieces.piece());
        pieces.passedKey();
      }
      parts.delete(pieces);
    } else {
      for (int sub = 0; sub < changes.size(); sub++) {
        drop(changes.get(sub), revision, sub, batch);
      }
    }
  }

  /**
   * Drops what a change made invisible: the version before it, and the change itself if it is a
   * tombstone.
   */
  private void drop(ChangeRow.Change change, long revision, int sub, Batch into) {
    ChangeRow.Superseded before = change.superseded();
    if (before != null) {
      drop(change.key(), before.revision(), before.sub(), before.digest(), into);
    }
    if (change.isTombstone()) {
      drop(change.key(), revision, sub, change.digest(), into);
    }
  }

  private void drop(byte[] key, long revision, int sub, Version.Digest digest, Batch into) {
    hash.subtractElement(digest.first(), digest.second());
    into.delete(Layout.historyKey(key, revision, sub));
  }

  private void writeOut() {
    batch.put(Layout.POSITION_KEY, position.row(hash));
    pieces.write(batch);
    batch = new Batch();
  }
}
