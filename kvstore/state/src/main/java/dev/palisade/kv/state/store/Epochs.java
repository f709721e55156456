package dev.palisade.kv.state.store;

import dev.palisade.raft.Invariant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The epochs of a state. Each begins with a jump of the revisions, above every one that a lost
 * history can have made. Tokens and session ids derive from revisions and jump too. The revisions
 * in between never exist. All epochs are in memory. Not thread-safe.
 *
 * <p>A <em>restore</em> also gives the cluster a new identity; see {@link Lineage}. A <em>gap</em>
 * changes nothing else. {@link RevisionJump} decides where either lands.
 */
public final class Epochs {
  private static final int RESTORE_ROW_BYTES = 2 * Long.BYTES;

  /** The row of a gap has one more byte. On disk: never change. */
  private static final byte GAP = 1;

  /**
   * One epoch.
   *
   * @param firstRevision the revision of the jump itself, which changes no key
   * @param lastBefore the revision of the state before the jump
   * @param hlc the time of the jump
   */
  public record Epoch(long firstRevision, long lastBefore, long hlc, boolean isRestore) {
    long skipped() {
      return firstRevision - lastBefore - 1;
    }

    private byte[] key() {
      return Layout.key(Layout.EPOCHS, firstRevision);
    }

    private byte[] row() {
      byte[] row = new byte[RESTORE_ROW_BYTES + (isRestore ? 0 : 1)];
      BigEndian.putLong(row, 0, lastBefore);
      BigEndian.putLong(row, Long.BYTES, hlc);
      if (!isRestore) {
        row[RESTORE_ROW_BYTES] = GAP;
      }
      return row;
    }
  }

  /**
   * @param skipped by this epoch and all before it
   */
  private record Counted(Epoch epoch, long skipped) {}

  private final StateHash hash;

  /** In order of their revisions. Immutable, since views share it. */
  private volatile List<Counted> epochs = List.of();

  private @Nullable Epoch lastRestore;

  /** The identity of the time before the first restore, if it had one. */
  private long firstIdentity = Lineage.NO_IDENTITY;

  private volatile Lineage lineage = Lineage.UNKNOWN;

  public Epochs(StateHash hash) {
    this.hash = hash;
  }

  /** Reads all epochs of the store. */
  public void load(Store store) {
    List<Epoch> found = new ArrayList<>();
    byte[] from = {Layout.EPOCHS};
    try (Store.Cursor rows =
        store.scan(from, Layout.endOf(Layout.EPOCHS), Store.Direction.ASCENDING)) {
      for (; rows.valid(); rows.next()) {
        byte[] row = rows.value();
        found.add(
            new Epoch(
                BigEndian.getLong(rows.key(), 1),
                BigEndian.getLong(row, 0),
                BigEndian.getLong(row, Long.BYTES),
                row.length == RESTORE_ROW_BYTES));
      }
    }
    byte[] identity = store.get(Layout.CLUSTER_KEY);
    if (identity != null) {
      RowDamage.requireLength("the identity", identity, Long.BYTES);
      firstIdentity = BigEndian.getLong(identity, 0);
    }
    set(found);
  }

  /** The same epochs for a view, which would otherwise search every file for them. */
  public Epochs copy(StateHash itsHash) {
    Epochs copy = new Epochs(itsHash);
    copy.epochs = epochs;
    copy.lastRestore = lastRestore;
    copy.firstIdentity = firstIdentity;
    copy.lineage = lineage;
    return copy;
  }

  /** Makes this timestamp the identity of the cluster, unless it has one. */
  public void identify(long hlc, Batch batch) {
    if (lineage.identity() != Lineage.NO_IDENTITY) {
      return;
    }
    firstIdentity = hlc;
    byte[] row = new byte[Long.BYTES];
    BigEndian.putLong(row, 0, hlc);
    batch.put(Layout.CLUSTER_KEY, row);
    hash.add(Layout.META, Layout.CLUSTER_KEY, row);
    set(all());
  }

  /** The identities before and after each restore. Any thread. */
  public Lineage lineage() {
    return lineage;
  }

  public void begin(Epoch epoch, Batch batch) {
    Invariant.check(
        epoch.firstRevision > epoch.lastBefore,
        "revisions rise: %d after %d",
        epoch.firstRevision,
        epoch.lastBefore);
    write(epoch, batch);
    List<Epoch> next = all();
    next.add(epoch);
    set(next);
  }

  /**
   * Joins adjacent gaps up to this revision, below which nothing can be read. The last one then
   * skips as many revisions as all did, so later ordinals and ids stay the same.
   */
  public void joinGapsUpTo(long revision, Batch batch) {
    List<Epoch> next = new ArrayList<>();
    for (Epoch epoch : all()) {
      if (epoch.firstRevision > revision
          || epoch.isRestore
          || next.isEmpty()
          || next.getLast().isRestore) {
        next.add(epoch);
        continue;
      }
      Epoch before = next.removeLast();
      hash.subtract(Layout.EPOCHS, before.key(), before.row());
      hash.subtract(Layout.EPOCHS, epoch.key(), epoch.row());
      batch.delete(before.key());
      next.add(
          new Epoch(epoch.firstRevision, epoch.lastBefore - before.skipped(), epoch.hlc, false));
      write(next.getLast(), batch);
    }
    set(next);
  }

  /** The epoch whose jump skipped this revision; null if none did. */
  public @Nullable Epoch skipping(long revision) {
    return lastWith(each -> each.epoch.lastBefore < revision) instanceof Counted(var epoch, _)
            && revision < epoch.firstRevision
        ? epoch
        : null;
  }

  /** The epoch that begins with this revision; null for none. */
  public @Nullable Epoch beginningAt(long revision) {
    return lastWith(each -> each.epoch.firstRevision <= revision) instanceof Counted(var epoch, _)
            && epoch.firstRevision == revision
        ? epoch
        : null;
  }

  /** The next revision after this one that was neither skipped nor begins an epoch. */
  public long following(long revision) {
    long next = revision + 1;
    while (true) {
      long candidate = next;
      Counted last = lastWith(each -> each.epoch.lastBefore < candidate);
      if (last == null || last.epoch.firstRevision < next) {
        return next;
      }
      next = last.epoch.firstRevision + 1;
    }
  }

  /** This revision, or the last existing one before it. */
  public long lastUpTo(long revision) {
    Epoch epoch = skipping(revision);
    return epoch == null ? revision : epoch.lastBefore;
  }

  /** The last revision before the restore that follows this one; {@code newest} if none does. */
  public long lastBeforeRestore(long revision, long newest) {
    return epochs.stream()
        .map(Counted::epoch)
        .filter(epoch -> epoch.isRestore && epoch.firstRevision > revision)
        .mapToLong(Epoch::lastBefore)
        .findFirst()
        .orElse(newest);
  }

  /** Null if there was none. */
  public @Nullable Epoch lastRestore() {
    return lastRestore;
  }

  /** The revision of the last restore; 0 if there was none. */
  public long restoredAt() {
    return lastRestore == null ? 0 : lastRestore.firstRevision;
  }

  /** The revision of the last restore or gap; 0 if there was none. */
  public long jumpedAt() {
    return epochs.isEmpty() ? 0 : epochs.getLast().epoch.firstRevision;
  }

  /** The number of all skipped revisions. */
  public long skipped() {
    return epochs.isEmpty() ? 0 : epochs.getLast().skipped;
  }

  /** The number of existing revisions up to this one. Any thread. */
  public long ordinalOf(long revision) {
    Counted last = lastWith(each -> each.epoch.firstRevision <= revision);
    return revision - (last == null ? 0 : last.skipped);
  }

  /** The revision with this {@link #ordinalOf}. */
  public long revisionOf(long ordinal) {
    Counted last = lastWith(each -> each.epoch.firstRevision - each.skipped <= ordinal);
    return ordinal + (last == null ? 0 : last.skipped);
  }

  /** A binary search: the test must hold for all epochs up to some, and for no later one. */
  private @Nullable Counted lastWith(Predicate<Counted> test) {
    List<Counted> all = epochs;
    int low = 0;
    int high = all.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (test.test(all.get(middle))) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low == 0 ? null : all.get(low - 1);
  }

  private void write(Epoch epoch, Batch batch) {
    batch.put(epoch.key(), epoch.row());
    hash.add(Layout.EPOCHS, epoch.key(), epoch.row());
  }

  private List<Epoch> all() {
    return new ArrayList<>(epochs.stream().map(Counted::epoch).toList());
  }

  private void set(List<Epoch> all) {
    List<Counted> counted = new ArrayList<>();
    List<Lineage.Ancestor> ancestors = new ArrayList<>();
    long skipped = 0;
    long identity = firstIdentity;
    for (Epoch epoch : all) {
      skipped += epoch.skipped();
      counted.add(new Counted(epoch, skipped));
      if (epoch.isRestore) {
        if (identity != Lineage.NO_IDENTITY) {
          ancestors.add(new Lineage.Ancestor(identity, epoch.lastBefore));
        }
        identity = epoch.hlc;
        lastRestore = epoch;
      }
    }
    epochs = List.copyOf(counted);
    lineage = new Lineage(identity, ancestors);
  }
}
