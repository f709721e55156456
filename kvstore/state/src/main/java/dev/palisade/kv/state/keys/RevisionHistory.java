package dev.palisade.kv.state.keys;

import dev.palisade.kv.state.command.Command.Guard;
import dev.palisade.kv.state.command.Command.KeyRange;
import dev.palisade.kv.state.command.FenceHistory;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Outcome.Refused;
import dev.palisade.kv.state.command.Query.At;
import dev.palisade.kv.state.fence.FenceHistoryRow;
import dev.palisade.kv.state.store.AppliedPosition;
import dev.palisade.kv.state.store.Epochs;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.kv.state.store.Store;
import dev.palisade.raft.Invariant;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The revisions that can still be read, and their timestamps. It reads the store, which must
 * contain everything applied so far. Not thread-safe.
 */
public final class RevisionHistory {
  private final Store store;
  private final AppliedPosition position;
  private final Epochs epochs;

  public RevisionHistory(Store store, AppliedPosition position, Epochs epochs) {
    this.store = store;
    this.position = position;
    this.epochs = epochs;
  }

  /** A revision, or why it cannot be read. */
  public sealed interface Resolved {
    record At(long revision) implements Resolved {}

    record Unreadable(Refused reason) implements Resolved {}
  }

  /** Which revision to read. */
  public Resolved resolve(At at) {
    return switch (at) {
      case At.Newest() -> new Resolved.At(position.revision);
      case At.Revision(var revision) -> {
        if (revision > position.revision) {
          yield new Resolved.Unreadable(
              new Outcome.Impossible(
                  Outcome.Impossible.Reason.FUTURE_REVISION,
                  "revision "
                      + revision
                      + " does not exist yet: the newest is "
                      + position.revision));
        }
        if (revision < position.compactedRevision) {
          yield compacted();
        }
        if (epochs.skipping(revision) instanceof Epochs.Epoch gap && !gap.isRestore()) {
          // The reader may come from a lost history, and must read again.
          yield new Resolved.Unreadable(new Outcome.RevisionCompacted(gap.firstRevision()));
        }
        Outcome.Invalid never = refusalIfSkipped(revision);
        yield never == null ? new Resolved.At(revision) : new Resolved.Unreadable(never);
      }
      case At.Watchable(var revision) -> watchable(revision);
      case At.Hlc(var hlc) -> lastNotLaterThan(hlc);
      case At.Token(var token) -> lastOf(token);
    };
  }

  /** A refusal names the next revision that can be read in this way. */
  private Resolved watchable(long revision) {
    long oldest = Math.min(position.compactedRevision + 1, position.revision);
    Epochs.Epoch skipping = epochs.skipping(Math.max(revision, oldest));
    long next = skipping == null ? oldest : skipping.firstRevision();
    return revision < next
        ? new Resolved.Unreadable(new Outcome.RevisionCompacted(next))
        : resolve(new At.Revision(revision));
  }

  /** The newest revision that is complete. */
  long newest() {
    return position.revision;
  }

  /** The compacted revision. */
  long oldest() {
    return position.compactedRevision;
  }

  /** Whether the changes after this revision are still there, if it has any. */
  boolean reaches(long revision) {
    return position.compactedRevision <= revision && revision <= position.revision;
  }

  /** The rows of the changes, from the one with this revision on. */
  Store.Cursor changesFrom(long revision) {
    return store.scan(
        ChangeRow.keyFrom(store, revision),
        Layout.endOf(Layout.CHANGES),
        Store.Direction.ASCENDING);
  }

  ChangeRow changesAt(Store.Cursor rows) {
    return ChangeRow.of(store, rows);
  }

  /** The version of a key at a revision that can be read, with its value; null if it was absent. */
  @Nullable Version find(byte[] key, long atRevision, int beforeSub) {
    return PastScan.find(store, key, atRevision, beforeSub);
  }

  /**
   * The tombstone of a key that was absent at a revision; null if it has none, or it is compacted.
   */
  Outcome.@Nullable KeyValue deletion(byte[] key, long atRevision) {
    if (atRevision <= oldest()) {
      return null;
    }
    byte[] from = Layout.historyKey(key, oldest() + 1, 0);
    byte[] toExclusive = Layout.historyKey(key, atRevision + 1, 0);
    try (Store.Cursor rows = store.scan(from, toExclusive, Store.Direction.DESCENDING)) {
      return rows.valid() && Version.isTombstoneRow(rows.value())
          ? Version.ofHistoryRow(rows.key(), rows.value()).pair(Version.NO_VALUE)
          : null;
    }
  }

  /** The versions of a range at a revision that can be read. */
  VersionScan scan(KeyRange range, long atRevision, int beforeSub, Store.Direction direction) {
    return new PastScan(store, range, atRevision, beforeSub, direction);
  }

  /**
   * Counts what {@link #scan} may have to read of this range, which is every version that is not
   * compacted. All replicas have the same ones. Returns false if they exceed the budget.
   */
  boolean takeHistory(KeyRange range, AnswerBudget budget) {
    byte[] end = VersionScan.historyEnd(range);
    try (Store.Cursor rows =
        store.scan(Layout.historyFrom(range.from()), end, Store.Direction.ASCENDING)) {
      for (; rows.valid(); rows.next()) {
        if (!budget.takeKey() || !budget.skim(rows.value().length)) {
          return false;
        }
      }
    }
    return true;
  }

  /** The last revision at which a token and all of its parents were live. */
  private Resolved lastOf(Guard token) {
    long last = position.revision;
    for (Guard at = token; at != null; ) {
      FenceHistory.Tenure tenure = FenceHistoryRow.read(store, at.fence()).find(at.token());
      if (tenure == null) {
        return new Resolved.Unreadable(
            new Outcome.Invalid(
                String.format(
                    Locale.ROOT,
                    "token %d of fence '%s' was never minted, is not among its newest %d, or its fence was forgotten; read"
                        + " at a revision or a time instead",
                    at.token(),
                    at.fence(),
                    FenceHistory.KEPT)));
      }
      last = Math.min(last, tenure.hasEnded() ? tenure.lastRevision() : last);
      last =
          Math.min(
              last, epochs.lastBeforeRestore(at.token(), last)); // No token outlives a restore.
      at = tenure.parent();
    }
    return last < position.compactedRevision ? compacted() : new Resolved.At(last);
  }

  /** The refusal if a restore has skipped this revision; otherwise null. */
  public Outcome.@Nullable Invalid refusalIfSkipped(long revision) {
    Epochs.Epoch epoch = epochs.skipping(revision);
    return epoch == null || !epoch.isRestore()
        ? null
        : new Outcome.Invalid(
            "revision "
                + revision
                + " does not exist here: the cluster was restored from a backup of revision "
                + epoch.lastBefore()
                + " and continued at revision "
                + epoch.firstRevision());
  }

  /** Timestamps rise with revisions, so a binary search finds the last one that is not later. */
  private Resolved lastNotLaterThan(long hlc) {
    long low = Math.max(position.compactedRevision, 1);
    if (Long.compareUnsigned(hlcOf(low), hlc) > 0) {
      return compacted();
    }
    long high = position.revision;
    while (low < high) {
      long middle = low + (high - low + 1) / 2;
      if (Long.compareUnsigned(hlcOf(epochs.lastUpTo(middle)), hlc) <= 0) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return new Resolved.At(epochs.lastUpTo(low));
  }

  private Resolved compacted() {
    return new Resolved.Unreadable(new Outcome.RevisionCompacted(position.compactedRevision));
  }

  /** The timestamp of a revision; 0 for the first one, the empty store. */
  private long hlcOf(long revision) {
    if (revision == 1) {
      return 0;
    }
    if (revision == position.compactedRevision) {
      return position.compactedHlc;
    }
    Epochs.Epoch epoch = epochs.beginningAt(revision);
    return epoch == null ? ChangeRow.at(store, revision).hlcOf(revision) : epoch.hlc();
  }

  /** The revision of the last restore; 0 if there was none. */
  public long restoredAt() {
    return epochs.restoredAt();
  }

  /** The number of revisions that all restores and gaps of this state skipped. */
  public long skippedRevisions() {
    return epochs.skipped();
  }

  /**
   * Decides a compaction; once the decision is stored, {@link Sweep} drops the versions. A revision
   * in a gap stands for the last one before it.
   */
  public void compact(long wantedRevision) {
    Invariant.check(
        wantedRevision > position.compactedRevision,
        "P4: the compacted revision rises: %d after %d",
        wantedRevision,
        position.compactedRevision);
    long revision = epochs.lastUpTo(wantedRevision);
    Invariant.check(
        revision <= position.revision,
        "P1: only existing revisions are compacted: %d of %d",
        revision,
        position.revision);
    position.compactedHlc = hlcOf(revision);
    position.compactedRevision = revision;
  }
}
