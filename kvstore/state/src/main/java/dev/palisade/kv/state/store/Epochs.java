package dev.palisade.kv.state.store;

import dev.palisade.raft.Invariant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The epochs of a state. Each restore begins one: the revisions jump above every one that the old
 * cluster can have made since the backup. Tokens and session ids derive from revisions and jump
 * too. The revisions in between never exist. All epochs are in memory; a state has one row for each
 * restore. Each epoch has an identity of its own; see {@link Lineage}. Not thread-safe.
 *
 * <p>{@link RevisionJump} decides where an epoch begins.
 */
public final class Epochs {

  /**
   * One epoch.
   *
   * @param firstRevision the revision of the restore itself, which changes no key
   * @param lastBefore the revision of the state before the restore
   * @param hlc the time of the restore
   */
  public record Epoch(long firstRevision, long lastBefore, long hlc) {
    boolean skips(long revision) {
      return lastBefore < revision && revision < firstRevision;
    }

    long skipped() {
      return firstRevision - lastBefore - 1;
    }
  }

  private final StateHash hash;

  /** In order of their revisions. */
  private final List<Epoch> epochs = new ArrayList<>();

  /** The identity of the time before the first restore, if it had one. */
  private long firstIdentity = Lineage.NO_IDENTITY;

  private volatile Lineage lineage = Lineage.UNKNOWN;

  public Epochs(StateHash hash) {
    this.hash = hash;
  }

  /** Reads all epochs of the store. */
  public void load(Store store) {
    byte[] from = {Layout.EPOCHS};
    try (Store.Cursor rows =
        store.scan(from, Layout.endOf(Layout.EPOCHS), Store.Direction.ASCENDING)) {
      for (; rows.valid(); rows.next()) {
        byte[] row = rows.value();
        epochs.add(
            new Epoch(
                BigEndian.getLong(rows.key(), 1),
                BigEndian.getLong(row, 0),
                BigEndian.getLong(row, Long.BYTES)));
      }
    }
    byte[] identity = store.get(Layout.CLUSTER_KEY);
    if (identity != null) {
      RowDamage.requireLength("the identity", identity, Long.BYTES);
      firstIdentity = BigEndian.getLong(identity, 0);
    }
    publishLineage();
  }

  /** The same epochs for a view, which would otherwise search every file for them. */
  public Epochs copy(StateHash itsHash) {
    Epochs copy = new Epochs(itsHash);
    copy.epochs.addAll(epochs);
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
    publishLineage();
  }

  /** The identities of all epochs. Any thread. */
  public Lineage lineage() {
    return lineage;
  }

  private void publishLineage() {
    List<Lineage.Ancestor> ancestors = new ArrayList<>();
    long identity = firstIdentity;
    for (Epoch epoch : epochs) {
      if (identity != Lineage.NO_IDENTITY) {
        ancestors.add(new Lineage.Ancestor(identity, epoch.lastBefore));
      }
      identity = epoch.hlc;
    }
    lineage = new Lineage(identity, ancestors);
  }

  /** Begins an epoch with this revision, at this time. */
  public Epoch begin(long firstRevision, long lastBefore, long hlc, Batch batch) {
    Epoch epoch = new Epoch(firstRevision, lastBefore, hlc);
    Invariant.check(
        epoch.firstRevision > lastBefore,
        "revisions rise: %d after %d",
        epoch.firstRevision,
        lastBefore);
    byte[] key = Layout.key(Layout.EPOCHS, epoch.firstRevision);
    byte[] row = new byte[2 * Long.BYTES];
    BigEndian.putLong(row, 0, lastBefore);
    BigEndian.putLong(row, Long.BYTES, hlc);
    batch.put(key, row);
    hash.add(Layout.EPOCHS, key, row);
    epochs.add(epoch);
    publishLineage();
    return epoch;
  }

  /** The epoch whose jump skipped this revision; null if none did. */
  public @Nullable Epoch skipping(long revision) {
    return epochs.stream().filter(epoch -> epoch.skips(revision)).findFirst().orElse(null);
  }

  /** The next revision after this one that was neither skipped nor begins an epoch. */
  public long following(long revision) {
    long next = revision + 1;
    for (Epoch epoch : epochs) {
      if (epoch.lastBefore < next && next <= epoch.firstRevision) {
        next = epoch.firstRevision + 1;
      }
    }
    return next;
  }

  /** The epoch that begins with this revision; null for none. */
  public @Nullable Epoch beginningAt(long revision) {
    return epochs.stream()
        .filter(epoch -> epoch.firstRevision == revision)
        .findFirst()
        .orElse(null);
  }

  /** This revision, or the last existing one before it. */
  public long lastUpTo(long revision) {
    Epoch epoch = skipping(revision);
    return epoch == null ? revision : epoch.lastBefore;
  }

  /** The last revision of the epoch with this one; {@code newest} if none followed. */
  public long lastOfEpoch(long revision, long newest) {
    return epochs.stream()
        .filter(epoch -> epoch.firstRevision > revision)
        .mapToLong(Epoch::lastBefore)
        .findFirst()
        .orElse(newest);
  }

  /** The revision of the last restore; 0 if there was none. */
  public long restoredAt() {
    return epochs.isEmpty() ? 0 : epochs.getLast().firstRevision;
  }

  /** The number of all skipped revisions. */
  public long skipped() {
    return epochs.stream().mapToLong(Epoch::skipped).sum();
  }

  /** The number of existing revisions up to this one. */
  public long ordinalOf(long revision) {
    long skipped = 0;
    for (Epoch epoch : epochs) {
      skipped += epoch.firstRevision <= revision ? epoch.skipped() : 0;
    }
    return revision - skipped;
  }

  /** The revision with this {@link #ordinalOf}. */
  public long revisionOf(long ordinal) {
    long revision = ordinal;
    for (Epoch epoch : epochs) {
      revision += revision > epoch.lastBefore ? epoch.skipped() : 0;
    }
    return revision;
  }
}
