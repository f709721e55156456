package dev.palisade.kv.state;

import dev.palisade.kv.state.command.Bounds;
import dev.palisade.kv.state.command.Outcome.KeyValue;
import dev.palisade.kv.state.keys.Version;
import dev.palisade.kv.state.lease.LeasedKeys;
import dev.palisade.kv.state.lease.Leases;
import dev.palisade.kv.state.store.AppliedPosition;
import dev.palisade.kv.state.store.Batch;
import dev.palisade.kv.state.store.BigEndian;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.kv.state.store.MembershipRow;
import dev.palisade.kv.state.store.RowDamage;
import dev.palisade.kv.state.store.StateHash;
import dev.palisade.kv.state.store.Store;
import dev.palisade.raft.FeatureLevel;

/**
 * Writes the keys and leases of another system into an empty store. Each key keeps its revisions,
 * its version and its lease; the state has no history before its revision. Not thread-safe.
 */
public final class ForeignState {
  private static final int BATCH_BYTES = 1 << 20;
  private static final long TERM = 1;

  private final Store store;
  private final AppliedPosition position = new AppliedPosition();
  private final StateHash hash = new StateHash(0, 0);
  private final Leases leases = new Leases(hash, Bounds.STANDARD.leases(), new MembershipRow(hash));
  private final LeasedKeys leased;
  private Batch batch = new Batch();

  /**
   * @param hlc the timestamp of the state, and of every key
   */
  public ForeignState(Store empty, long revision, long hlc) {
    store = empty;
    leased = new LeasedKeys(store, hash, leases);
    position.appliedIndex = 1;
    position.appliedTerm = TERM;
    position.lastHlc = hlc;
    position.revision = revision;
    if (revision > 1) {
      position.compactedRevision = revision;
      position.sweptRevision = revision;
      position.compactedHlc = hlc;
    }
  }

  /** Adds a lease, before its keys. */
  public void lease(long id, long ttlMillis) {
    leases.grant(id, ttlMillis, TERM, "");
  }

  /** Adds a key, once. */
  public void key(KeyValue pair) {
    Version version =
        new Version(
            pair.key(),
            null,
            pair.value().length,
            pair.modRevision(),
            0,
            pair.createRevision(),
            pair.version(),
            position.lastHlc,
            pair.lease(),
            Version.Digest.NONE);
    byte[] historyKey = Layout.historyKey(pair.key(), pair.modRevision(), 0);
    byte[] row = version.historyRow(pair.value(), 0);
    batch.put(historyKey, row);
    hash.add(Layout.HISTORY, historyKey, row);
    Version.Digest digest = new Version.Digest(hash.lastElement1(), hash.lastElement2());
    batch.put(Layout.key(Layout.LATEST, pair.key()), version.head(digest).latestRow());
    leased.moved(batch, pair.key(), 0, pair.lease());
    if (batch.bytes() >= BATCH_BYTES) {
      store.write(batch);
      batch = new Batch();
    }
  }

  /** Writes the rest; the caller flushes the store. */
  public void finish() {
    leases.write(batch);
    byte[] imported = new byte[Long.BYTES];
    BigEndian.putLong(imported, 0, position.compactedRevision);
    batch.put(Layout.IMPORTED_KEY, imported);
    // Its long values, its leases and a small jump of its revisions need this level.
    new MembershipRow(hash).inherit(FeatureLevel.ANY_SIZE, batch);
    batch.put(Layout.POSITION_KEY, position.row(hash));
    store.write(batch);
  }

  /** The revision with which such a state began; 0 for any other state. */
  static long revisionOf(Store store) {
    byte[] row = store.get(Layout.IMPORTED_KEY);
    if (row == null) {
      return 0;
    }
    RowDamage.requireLength("the imported revision", row, Long.BYTES);
    return BigEndian.getLong(row, 0);
  }
}
