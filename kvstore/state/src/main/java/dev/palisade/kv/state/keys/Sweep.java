package dev.palisade.kv.state.keys;

import dev.palisade.kv.state.store.AppliedPosition;
import dev.palisade.kv.state.store.Batch;
import dev.palisade.kv.state.store.Epochs;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.kv.state.store.PieceWriter;
import dev.palisade.kv.state.store.StateHash;
import dev.palisade.kv.state.store.Store;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Drops the versions that no read at or after the compacted revision can see: for each key, all
 * versions up to that revision except the last, and the last one too if it is a tombstone. It reads
 * the changes since the last sweep, which name the versions that they supersede. So its cost
 * depends only on the number of changes, and it needs no lookups. Each batch includes the progress
 * of the sweep and the hash of the rest, so an interrupted sweep continues where it stopped.
 */
public final class Sweep {

  /** A change counts as the bytes of its key, and at least as these. Part of the feature level. */
  private static final int LEAST_CHANGE_BYTES = 256;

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

  // Where the last step has stopped, so that the next need not decode the row again.
  private @Nullable ChangeRow row;
  private long decodedRevision;
  private List<ChangeRow.Change> changes = List.of();

  /** Whether it sweeps all in one call, and so writes its own batches. */
  private boolean isWhole;

  private long leftBytes;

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
    isWhole = true;
    advance(new Batch(), Long.MAX_VALUE);
    writeOut();
  }

  /**
   * Like {@link #run}, for the next few changes; they are the same on every replica. The caller
   * writes the batch, together with the position.
   */
  public void step(Batch into, int mostChanges) {
    isWhole = false;
    advance(into, (long) mostChanges * LEAST_CHANGE_BYTES);
    batch = new Batch();
  }

  private void advance(Batch into, long mostBytes) {
    batch = into;
    leftBytes = mostBytes;
    if (row != null) {
      sweep(row);
    }
    if (goesOn()) {
      sweepNextRows();
    }
    if (expected() > position.compactedRevision) {
      position.sweptRevision = position.compactedRevision;
      row = null;
      changes = List.of();
    }
  }

  private void sweepNextRows() {
    byte[] from = next == null ? ChangeRow.keyFrom(store, expected()) : next;
    byte[] toExclusive = Layout.key(Layout.CHANGES, position.compactedRevision + 1);
    try (Store.Cursor rows = store.scan(from, toExclusive, Store.Direction.ASCENDING)) {
      for (; goesOn(); rows.next()) {
        ChangeRow found = rows.valid() ? ChangeRow.of(store, rows) : null;
        if (found == null
            || expected() < found.firstRevision()
            || found.lastRevision() < expected()) {
          throw ChangeRow.missing(expected());
        }
        row = found;
        next = rows.key();
        decodedRevision = found.firstRevision() - 1;
        sweep(found);
      }
    }
  }

  /** The first revision that is not swept completely. */
  private long expected() {
    return epochs.following(Math.max(position.sweptRevision, 1));
  }

  private boolean goesOn() {
    return leftBytes > 0 && expected() <= position.compactedRevision;
  }

  private void sweep(ChangeRow current) {
    while (goesOn() && expected() <= current.lastRevision()) {
      long revision = expected();
      for (; decodedRevision < revision; decodedRevision++) {
        changes = current.nextChanges();
      }
      dropChanges(revision);
      if (position.sweptChanges >= changes.size()) {
        finish(current, revision);
      }
    }
  }

  private void dropChanges(long revision) {
    while (position.sweptChanges < changes.size() && leftBytes > 0) {
      int sub = position.sweptChanges++;
      ChangeRow.Change change = changes.get(sub);
      Batch into = batch;
      if (changes instanceof ChangeParts parts) {
        into = isWhole ? pieces.piece() : batch;
        parts.deletePartEndingAt(sub, into);
      }
      drop(change, revision, sub, into);
      spend(change.key().length);
    }
  }

  private void finish(ChangeRow current, long revision) {
    if (changes.isEmpty()) {
      hash.subtract(
          Layout.TIMELINE,
          Layout.key(Layout.TIMELINE, revision),
          ChangeRow.timeline(current.hlcOf(revision)));
      spend(0);
    }
    position.sweptRevision = revision;
    position.sweptChanges = 0;
    if (revision == current.lastRevision()) {
      batch.delete(Layout.key(Layout.CHANGES, current.firstRevision()));
      batch.delete(Layout.key(Layout.TOKENS, current.firstRevision()));
      next = Layout.key(Layout.CHANGES, expected());
    }
    if (isWhole
        && (pieces.hasPieces()
            || batch.changes().size() >= BATCH_CHANGES
            || batch.bytes() >= BATCH_BYTES)) {
      writeOut();
    }
  }

  private void spend(int keyBytes) {
    leftBytes -= Math.max(keyBytes, LEAST_CHANGE_BYTES);
    pieces.passedKey();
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
