package dev.palisade.kv.state.keys;

import dev.palisade.kv.state.command.Outcome.KeyValue;
import dev.palisade.kv.state.lease.LeasedKeys;
import dev.palisade.kv.state.store.Batch;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.kv.state.store.PieceWriter;
import dev.palisade.kv.state.store.StateHash;
import dev.palisade.raft.Invariant;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Turns the changes of one revision into rows, in the order of their sub-numbers. */
final class VersionWriter {
  private final Keyspace keyspace;
  private final StateHash hash;
  private final RevisionLog log;
  private final LeasedKeys leased;
  private final Batch batch;

  /**
   * All but those of wide deletions. Once one is written, it has its digest instead of its value.
   */
  private final List<Version> changes;

  private int nextSub;

  VersionWriter(
      Keyspace keyspace,
      StateHash hash,
      RevisionLog log,
      LeasedKeys leased,
      Batch batch,
      List<Version> changes) {
    this.changes = changes;
    this.keyspace = keyspace;
    this.hash = hash;
    this.log = log;
    this.leased = leased;
    this.batch = batch;
  }

  /**
   * Writes one of the changes, which supersedes a live version or none; returns it with its digest.
   */
  Version write(int change, @Nullable Version was) {
    changes.set(change, writeTo(batch, changes.get(change), was));
    return changes.get(change);
  }

  void write(WideDeletion deletion, long revision, long hlc) {
    PieceWriter pieces = keyspace.pieces();
    TreeMap<byte[], Quotas.Growth> growth = new TreeMap<>(Arrays::compareUnsigned);
    deletion
        .versions()
        .get()
        .drain(
            was -> {
              // Pieces take effect before the batch, so they cannot delete its rows.
              Batch rows = deletion.wasPending().containsKey(was.key()) ? batch : pieces.piece();
              writeTo(rows, was.deletedAt(revision, nextSub, hlc), was);
              keyspace.quotas().add(was.key(), -Quota.bytesOf(was), growth);
              pieces.passedKey();
            });
    Invariant.check(
        nextSub == deletion.firstSub() + deletion.keys(),
        "a deletion finds the keys that it has counted: %d of %d",
        nextSub - deletion.firstSub(),
        deletion.keys());
    keyspace.quotas().count(growth);
  }

  private Version writeTo(Batch rows, Version version, @Nullable Version was) {
    nextSub++;
    Version before = was;
    if (was != null && was.modRevision() == version.modRevision()) {
      // Its digest is known now.
      before =
          changes.get(
              Collections.binarySearch(changes, was, Comparator.comparingInt(Version::sub)));
    }
    byte[] value = keyspace.valueOf(version);
    byte[] key = Layout.historyKey(version.key(), version.modRevision(), version.sub());
    byte[] row = version.historyRow(value, before == null ? 0 : before.version());
    rows.put(key, row);
    hash.add(Layout.HISTORY, key, row);
    Version head = version.head(new Version.Digest(hash.lastElement1(), hash.lastElement2()));
    byte[] latest = Layout.key(Layout.LATEST, version.key());
    if (head.isTombstone()) {
      rows.delete(latest);
    } else {
      rows.put(latest, head.latestRow());
    }
    long leaseBefore = before == null ? 0 : before.lease();
    if (leaseBefore != head.lease()) {
      leased.moved(rows, head.key(), leaseBefore, head.lease());
    }

    // Unlike a written one, it has a value of this batch.
    KeyValue forWatches =
        was != null && log.recent().wantsPrevious(was) ? keyspace.pairOf(was) : null;
    log.change(head, value, before, forWatches);
    return head;
  }
}
