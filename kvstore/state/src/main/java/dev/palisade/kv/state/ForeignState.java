package dev.palisade.kv.state;

import dev.palisade.kv.access.Policy;
import dev.palisade.kv.state.auth.Access;
import dev.palisade.kv.state.command.Bounds;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.kv.state.keys.ForeignHistory;
import dev.palisade.kv.state.keys.Quota;
import dev.palisade.kv.state.keys.Version;
import dev.palisade.kv.state.lease.LeasedKeys;
import dev.palisade.kv.state.lease.Leases;
import dev.palisade.kv.state.store.AppliedPosition;
import dev.palisade.kv.state.store.Batch;
import dev.palisade.kv.state.store.BigEndian;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.kv.state.store.MembershipRow;
import dev.palisade.kv.state.store.RowDamage;
import dev.palisade.kv.state.store.Rules;
import dev.palisade.kv.state.store.StateHash;
import dev.palisade.kv.state.store.Store;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Writes the data of another system into an empty store: keys with their history, leases, and
 * users. The result depends only on the arguments. A method throws {@link IllegalArgumentException}
 * for data that no state can have. Not thread-safe.
 */
public final class ForeignState {
  private static final int PAGE_KEYS = 1_000;
  private static final long TERM = 1;

  /** As a timestamp, it is in the year 1974. */
  static final long HIGHEST_REVISION = 1L << 53;

  /**
   * What is unusual about the newest versions.
   *
   * @param missingLeases that keys name, but that were not added; they got the longest time
   */
  public record Findings(List<Long> missingLeases, long largestPairBytes) {}

  private final Store store;
  private final AppliedPosition position = new AppliedPosition();
  private final StateHash hash = new StateHash(0, 0);
  private final Leases leases = new Leases(hash, Bounds.STANDARD.leases(), new MembershipRow(hash));

  private final ForeignHistory history;
  private Batch batch = new Batch();
  private long importedRevision;

  /**
   * @param oldestRevision the first that stays readable; 1 for the whole history
   */
  public ForeignState(Store empty, long oldestRevision, long revision) {
    require(
        revision <= HIGHEST_REVISION, "its revision " + revision + " exceeds " + HIGHEST_REVISION);
    store = empty;
    history = new ForeignHistory(store, hash, oldestRevision);
    position.appliedIndex = 1;
    position.appliedTerm = TERM;
    position.revision = revision;
    if (oldestRevision > 1) {
      importedRevision = oldestRevision;
      position.compactedRevision = oldestRevision;
      position.sweptRevision = oldestRevision;
      position.compactedHlc = ForeignHistory.hlcOf(oldestRevision);
    }
  }

  /**
   * For a history whose oldest revision has changed nothing. A watch may then start at it, as after
   * a compaction through etcd's API.
   */
  public static ForeignState afterBump(Store empty, long oldestRevision, long revision) {
    ForeignState state = new ForeignState(empty, oldestRevision - 1, revision);
    state.importedRevision = 0;
    return state;
  }

  /** Adds a lease, once. */
  public void lease(long id, long ttlMillis) {
    leases.grant(id, ttlMillis, TERM, "");
  }

  /** See {@link ForeignHistory#add}. */
  public void add(Version change) {
    history.add(change);
  }

  /** Sets the roles and principals, once. */
  public void access(Policy policy) {
    new Access(hash, () -> Rules.IMPORTED, () -> 0).inherit(policy, batch);
  }

  /** Writes the rest; the caller flushes the store. */
  public Findings finish() {
    history.finish(position.revision);
    position.lastHlc = ForeignHistory.hlcOf(position.revision);
    Findings findings = countNewestVersions();
    leases.write(batch);
    byte[] imported = new byte[Long.BYTES];
    BigEndian.putLong(imported, 0, importedRevision);
    batch.put(Layout.IMPORTED_KEY, imported);
    new MembershipRow(hash).inherit(Rules.IMPORTED, batch);
    batch.put(Layout.POSITION_KEY, position.row(hash));
    writeOut();
    return findings;
  }

  /** Only these are attached: the leases of older versions may have ended. */
  private Findings countNewestVersions() {
    LeasedKeys leased = new LeasedKeys(store, hash, leases);
    List<Long> missing = new ArrayList<>();
    long largest = 0;
    for (List<Version> page = newestAfter(new byte[0]);
        !page.isEmpty();
        page = newestAfter(page.getLast().key())) {
      for (Version newest : page) {
        if (newest.lease() != 0 && leases.find(newest.lease()) == null) {
          require(
              leases.count() < Bounds.STANDARD.leases(),
              "its keys name more than "
                  + Bounds.STANDARD.leases()
                  + " leases; delete some in etcd");
          lease(newest.lease(), Limits.LONGEST_LEASE_MILLIS);
          missing.add(newest.lease());
        }
        leased.moved(batch, newest.key(), 0, newest.lease());
        largest = Math.max(largest, Quota.bytesOf(newest));
      }
      writeOut();
    }
    return new Findings(missing, largest);
  }

  /** One page, because an open cursor would hold the memory that writes wait for. */
  private List<Version> newestAfter(byte[] key) {
    List<Version> page = new ArrayList<>();
    byte[] from = Layout.key(Layout.LATEST, Arrays.copyOf(key, key.length + 1));
    try (Store.Cursor rows =
        store.scan(from, Layout.endOf(Layout.LATEST), Store.Direction.ASCENDING)) {
      for (; rows.valid() && page.size() < PAGE_KEYS; rows.next()) {
        page.add(Version.ofLatestRow(Layout.rest(rows.key()), rows.value()));
      }
    }
    return page;
  }

  private void writeOut() {
    store.write(batch);
    batch = new Batch();
  }

  private static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new IllegalArgumentException(otherwise);
    }
  }

  /** The compacted revision with which such a state began; 0 for any other state. */
  static long revisionOf(Store store) {
    byte[] row = store.get(Layout.IMPORTED_KEY);
    if (row == null) {
      return 0;
    }
    RowDamage.requireLength("the imported revision", row, Long.BYTES);
    return BigEndian.getLong(row, 0);
  }
}
