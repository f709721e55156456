package dev.palisade.kv.state.keys;

import dev.palisade.kv.state.command.Keys;
import dev.palisade.kv.state.store.Batch;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.kv.state.store.PieceWriter;
import dev.palisade.kv.state.store.StateHash;
import dev.palisade.kv.state.store.StateSizes;
import dev.palisade.kv.state.store.Store;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Turns the changes of another system into rows of versions and of changes. Each keeps its numbers.
 * Up to the oldest revision, it keeps only what a compaction would leave. Not thread-safe.
 */
public final class ForeignHistory {
  private static final int BATCH_BYTES = 1 << 20;

  /** A read of one revision loads the whole row. */
  private static final int ROW_REVISIONS = 256;

  private static final int ROW_CHANGES = 1_000;

  private record Change(Version version, @Nullable Version superseded) {}

  private final Store store;
  private final StateHash hash;
  private final long oldestRevision;
  private final PieceWriter pieces;
  private final LatestVersionCache written =
      new LatestVersionCache(StateSizes.STANDARD.versionCacheBytes());

  /** The newest versions in the batch, without their values. */
  private final TreeMap<byte[], Version> pending = new TreeMap<>(Arrays::compareUnsigned);

  private Batch batch = new Batch();
  private ChangeRow.Writer row;
  private long changesInRow;

  // Of the revision that the row takes next.
  private final List<Change> changes = new ArrayList<>();
  private ChangeParts.@Nullable Writer parts;
  private int nextSub;
  private long keyBytes;

  public ForeignHistory(Store store, StateHash hash, long oldestRevision) {
    this.store = store;
    this.hash = hash;
    this.oldestRevision = oldestRevision;
    pieces = new PieceWriter(store, StateSizes.STANDARD.pieceKeys(), () -> true);
    row = new ChangeRow.Writer(oldestRevision + 1);
  }

  /**
   * Such revisions have no time. Their number stands for it, so it rises and precedes all clocks.
   */
  public static long hlcOf(long revision) {
    return revision;
  }

  /**
   * Adds the next change, with its value and the timestamp of {@link #hlcOf}.
   *
   * @throws IllegalArgumentException if it shows that an earlier one is missing
   */
  public void add(Version change) {
    Version before = find(change.key());
    if (change.modRevision() <= oldestRevision) {
      if (before != null) {
        hash.subtractElement(before.digest().first(), before.digest().second());
        batch.delete(historyKeyOf(before));
      }
      if (before != null || !change.isTombstone()) {
        pending.put(change.key(), change.isTombstone() ? change : put(change, 0));
      }
    } else {
      endRevisionsBefore(change.modRevision());
      long number = before == null ? 0 : before.version();
      if (change.sub() != nextSub
          || (change.isTombstone() ? before == null : change.version() != number + 1)) {
        throw new IllegalArgumentException(
            String.format(
                Locale.ROOT,
                "its history lacks a change before that of key %s at revision %d; use another copy, or compact etcd at its newest revision first",
                Keys.show(change.key()),
                change.modRevision()));
      }
      Version head = put(change, number);
      pending.put(head.key(), head);
      list(new Change(head, before));
    }
    if (batch.bytes() >= BATCH_BYTES) {
      writeOut();
    }
  }

  /** Writes everything up to this revision, which may have no change. */
  public void finish(long revision) {
    endRevisionsBefore(revision + 1);
    endRow();
  }

  private @Nullable Version find(byte[] key) {
    Version newest = pending.get(key);
    newest = newest == null ? written.get(key) : newest;
    if (newest != null) {
      return newest.isTombstone() ? null : newest;
    }
    // Most keys are new, and this call finds that out faster than a single read.
    byte[] latest = store.getAll(List.of(Layout.key(Layout.LATEST, key))).getFirst();
    return latest == null ? null : Version.ofLatestRow(key, latest);
  }

  private Version put(Version version, long numberBefore) {
    byte[] key = historyKeyOf(version);
    byte[] value = version.historyRow(Objects.requireNonNull(version.value()), numberBefore);
    batch.put(key, value);
    hash.add(Layout.HISTORY, key, value);
    return version.head(new Version.Digest(hash.lastElement1(), hash.lastElement2()));
  }

  private static byte[] historyKeyOf(Version version) {
    return Layout.historyKey(version.key(), version.modRevision(), version.sub());
  }

  private void list(Change change) {
    changes.add(change);
    nextSub++;
    keyBytes += change.version.key().length;
    if (pieces.isWide(nextSub, keyBytes)) {
      ChangeParts.Writer wide = parts == null ? new ChangeParts.Writer(pieces, row.next()) : parts;
      changes.forEach(each -> wide.change(each.version, each.superseded));
      changes.clear();
      parts = wide;
    }
  }

  private void endRevisionsBefore(long later) {
    for (long revision = row.next(); revision < later; revision++) {
      row.begin(hlcOf(revision));
      if (parts != null) {
        row.inParts(parts);
        pieces.write(new Batch());
      } else if (changes.isEmpty()) {
        hash.add(
            Layout.TIMELINE,
            Layout.key(Layout.TIMELINE, revision),
            ChangeRow.timeline(hlcOf(revision)));
      }
      changes.forEach(each -> row.change(each.version, each.superseded));
      changesInRow += changes.size();
      changes.clear();
      parts = null;
      nextSub = 0;
      keyBytes = 0;
      if (row.next() - row.first() >= ROW_REVISIONS || changesInRow >= ROW_CHANGES) {
        endRow();
      }
    }
  }

  private void endRow() {
    if (row.next() > row.first()) {
      row.put(batch);
      row = new ChangeRow.Writer(row.next());
      changesInRow = 0;
    }
    writeOut();
  }

  private void writeOut() {
    for (Version newest : pending.values()) {
      written.put(newest);
      byte[] key = Layout.key(Layout.LATEST, newest.key());
      if (newest.isTombstone()) {
        batch.delete(key);
      } else {
        batch.put(key, newest.latestRow());
      }
    }
    store.write(batch);
    batch = new Batch();
    pending.clear();
  }
}
