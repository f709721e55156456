package dev.palisade.kv.state;

import dev.palisade.kv.state.command.Keys;
import dev.palisade.kv.state.keys.ChangeRow;
import dev.palisade.kv.state.keys.LatestVersionsCheck;
import dev.palisade.kv.state.keys.Quota;
import dev.palisade.kv.state.keys.Quotas;
import dev.palisade.kv.state.keys.Version;
import dev.palisade.kv.state.keys.Version.Digest;
import dev.palisade.kv.state.session.Sessions;
import dev.palisade.kv.state.store.AppliedPosition;
import dev.palisade.kv.state.store.Epochs;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.kv.state.store.RowDamage;
import dev.palisade.kv.state.store.StateDamagedException;
import dev.palisade.kv.state.store.StateHash;
import dev.palisade.kv.state.store.Store;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Recomputes the hash of a whole store, and checks that redundant tables agree. The table of latest
 * versions must have the last version of each live key and nothing else. The changes must list each
 * version that was not swept, and the one that it supersedes.
 *
 * <p>It reads each table in order, and compares them by sums of digests. Only if those differ does
 * it look up each row, to name the wrong one.
 */
public final class Scrub {
  private final Store store;
  private final long revision;
  private final long sweptRevision;
  private final Epochs epochs = new Epochs(new StateHash(0, 0));
  private final StateHash hash = new StateHash(0, 0);

  private final Quotas quotas = new Quotas(new StateHash(0, 0));

  /** The bytes of live keys below each prefix with a quota. */
  private final TreeMap<byte[], Quotas.Growth> quotaBytes = new TreeMap<>(Arrays::compareUnsigned);

  /** Versions of revisions that were not swept. */
  private long unswept;

  /** Live versions that one of these supersedes. */
  private long superseded;

  /** What the history says about the other tables, less what they have. */
  private final StateHash balance = new StateHash(0, 0);

  private final AppliedPosition position;
  private final boolean looksUp;

  Scrub(Store store, AppliedPosition position) {
    this(store, position, false);
  }

  private Scrub(Store store, AppliedPosition position, boolean looksUp) {
    this.position = position;
    this.looksUp = looksUp;
    this.store = store;
    this.revision = position.revision;
    this.sweptRevision = position.sweptRevision;
  }

  /**
   * What is wrong with the state in a store: its rows do not match its hash, or contradict each
   * other; null if it is intact. Reads all of it. The store may be a view.
   *
   * @throws StoreException if the disk fails
   */
  public static @Nullable String defectOf(Store store) {
    byte[] row = store.get(Layout.POSITION_KEY);
    if (row == null) {
      return null;
    }
    AppliedPosition position = new AppliedPosition();
    position.readRow(row);
    byte[] said = position.seal(AppliedPosition.hashOfRow(row));
    try {
      byte[] found = position.seal(new Scrub(store, position).run());
      return Arrays.equals(found, said)
          ? null
          : String.format(
              Locale.ROOT,
              "the rows of the state up to entry %d hash to %s, not to %s",
              position.appliedIndex,
              HexFormat.of().formatHex(found),
              HexFormat.of().formatHex(said));
    } catch (StateDamagedException damaged) {
      return damaged.getMessage();
    }
  }

  /**
   * The sum over all elements of the state.
   *
   * @throws StateDamagedException if the tables contradict each other
   */
  StateHash run() {
    epochs.load(store);
    quotas.load(store);
    if (looksUp) {
      addVersions();
    } else if (!addVersionsIfBalanced()) {
      return new Scrub(store, position, true).run();
    }
    for (byte[] key :
        List.of(
            Layout.MEMBERSHIP_KEY,
            Layout.CLUSTER_KEY,
            Layout.LAST_LEASE_KEY,
            Layout.BARRED_LEASE_KEY,
            Layout.CLOCK_FAULTS_KEY)) {
      byte[] row = store.get(key);
      if (row != null) {
        hash.add(Layout.META, key, row);
      }
    }
    addRows(Layout.EPOCHS);
    addRows(Layout.FENCES);
    addRows(Layout.PROTECTIONS);
    addRows(Layout.LEASES);
    addRows(Layout.LEASED_KEYS);
    addRows(Layout.PLACES);
    addRows(Layout.FENCE_HISTORY);
    addRows(Layout.QUOTAS);
    addRows(Layout.TERMS);
    addRows(Layout.ACCESS);
    Sessions.addRows(store, hash);
    return hash;
  }

  private void addVersions() {
    addHistory();
    checkQuotas();
    addChanges();
  }

  private boolean addVersionsIfBalanced() {
    try {
      addVersions();
      return balance.sum1() == 0 && balance.sum2() == 0;
    } catch (StateDamagedException vague) {
      return false;
    }
  }

  /** All that a change says about its version. */
  private static byte[] claimOf(
      long hlc, @Nullable Digest ofTombstone, ChangeRow.@Nullable Superseded before) {
    ByteBuffer claim = ByteBuffer.allocate(7 * Long.BYTES + 1).putLong(hlc);
    claim.put((byte) ((ofTombstone == null ? 0 : 1) + (before == null ? 0 : 2)));
    if (ofTombstone != null) {
      claim.putLong(ofTombstone.first()).putLong(ofTombstone.second());
    }
    if (before != null) {
      claim.putLong(before.revision()).putLong(before.sub());
      claim.putLong(before.digest().first()).putLong(before.digest().second());
    }
    return claim.array();
  }

  private void addRows(byte table) {
    try (Store.Cursor rows = scan(table)) {
      for (; rows.valid(); rows.next()) {
        hash.add(table, rows.key(), rows.value());
      }
    }
  }

  /** Reads the versions and, in parallel, the latest one of each key. */
  private void addHistory() {
    long live = 0;
    try (Store.Cursor history = scan(Layout.HISTORY)) {
      byte[] before = null;
      Version last = null;
      for (; history.valid(); history.next()) {
        byte[] key = history.key();
        byte[] row = history.value();
        boolean isUnswept =
            Layout.subOfHistory(key) >= firstUnsweptOf(Layout.revisionOfHistory(key));
        unswept += isUnswept ? 1 : 0;
        ChangeRow.Superseded replaced = null;
        if (before != null && !Layout.isSameKey(before, key)) {
          live += checkLatest(last);
        } else if (last != null && isUnswept && !last.isTombstone()) {
          superseded++;
          replaced = new ChangeRow.Superseded(last.modRevision(), last.sub(), last.digest());
        }
        hash.add(Layout.HISTORY, key, row);
        last = Version.ofHistoryRow(key, row).head(lastDigest(hash));
        if (isUnswept) {
          balance.add(
              Layout.CHANGES,
              key,
              claimOf(last.hlc(), last.isTombstone() ? last.digest() : null, replaced));
        }
        before = key;
      }
      live += checkLatest(last);
    }
    long latest = subtractLatest();
    if (latest != live) {
      throw RowDamage.contradiction(
          String.format(
              Locale.ROOT, "%d keys have a latest version, and %d are live", latest, live));
    }
  }

  /** The lowest sub-number of a revision that was not swept. */
  private long firstUnsweptOf(long at) {
    if (at <= sweptRevision) {
      return Long.MAX_VALUE;
    }
    return position.sweptChanges > 0 && at == epochs.following(Math.max(sweptRevision, 1))
        ? position.sweptChanges
        : 0;
  }

  /** 1 if this version, the last of its key, is live. */
  private int checkLatest(@Nullable Version last) {
    if (last == null) {
      return 0;
    }
    byte[] key = Layout.key(Layout.LATEST, last.key());
    byte[] expected = last.isTombstone() ? null : last.latestRow();
    if (expected != null) {
      balance.add(Layout.LATEST, key, expected);
    }
    if (looksUp && !Arrays.equals(store.get(key), expected)) {
      throw LatestVersionsCheck.differ(last.key());
    }
    quotas.add(last.key(), Quota.bytesOf(last), quotaBytes);
    return last.isTombstone() ? 0 : 1;
  }

  private void checkQuotas() {
    for (Quota quota : quotas.all()) {
      Quotas.Growth counted = quotaBytes.get(quota.prefix());
      long live = counted == null ? 0 : counted.bytes();
      if (live != quota.usedBytes()) {
        throw RowDamage.contradiction(
            String.format(
                Locale.ROOT,
                "the quota of %s counts %d bytes, but its keys have %d",
                Keys.show(quota.prefix()),
                quota.usedBytes(),
                live));
      }
    }
  }

  /** Reads the changes of the revisions that were not swept. */
  private void addChanges() {
    long expected = epochs.following(Math.max(sweptRevision, 1));
    long changed = 0;
    long named = 0;
    try (Store.Cursor rows = scan(Layout.CHANGES)) {
      for (; rows.valid(); rows.next()) {
        ChangeRow row = ChangeRow.of(store, rows);
        for (long at = row.firstRevision(); at <= row.lastRevision(); at++) {
          List<ChangeRow.Change> changes = row.nextChanges();
          if (at <= sweptRevision) {
            continue;
          }
          if (at != expected) {
            throw ChangeRow.missing(expected);
          }
          expected = epochs.following(at);
          int from = (int) Math.min(firstUnsweptOf(at), changes.size());
          changed += changes.size() - from;
          named +=
              changes.subList(from, changes.size()).stream()
                  .filter(change -> change.superseded() != null)
                  .count();
          addRevision(row, at, changes, from);
        }
      }
    }
    if (expected <= revision) {
      throw ChangeRow.missing(expected);
    }
    if (changed != unswept || named != superseded) {
      throw RowDamage.contradiction(
          String.format(
              Locale.ROOT,
              "the changes list %d versions that supersede %d, but the history has %d that"
                  + " supersede %d",
              changed,
              named,
              unswept,
              superseded));
    }
  }

  private void addRevision(ChangeRow row, long at, List<ChangeRow.Change> changes, int from) {
    if (changes.isEmpty()) {
      byte[] hlc = ChangeRow.timeline(row.hlcOf(at));
      hash.add(Layout.TIMELINE, Layout.key(Layout.TIMELINE, at), hlc);
    }
    for (int sub = from; sub < changes.size(); sub++) {
      ChangeRow.Change change = changes.get(sub);
      byte[] key = Layout.historyKey(change.key(), at, sub);
      if (!looksUp) {
        Digest ofTombstone = change.isTombstone() ? change.digest() : null;
        balance.subtract(
            Layout.CHANGES, key, claimOf(row.hlcOf(at), ofTombstone, change.superseded()));
        continue;
      }
      byte[] version = versionOf(key, change.key(), at, sub);
      if (change.isTombstone() != Version.isTombstoneRow(version)
          || row.hlcOf(at) != Version.hlcOfHistoryRow(version)) {
        throw disagree(change.key(), at, sub);
      }
      if (change.isTombstone()) {
        check(key, version, change.digest());
      }
      ChangeRow.Superseded before = change.superseded();
      if (before != null) {
        byte[] its = Layout.historyKey(change.key(), before.revision(), before.sub());
        check(its, versionOf(its, change.key(), before.revision(), before.sub()), before.digest());
      }
    }
  }

  private byte[] versionOf(byte[] historyKey, byte[] key, long at, int sub) {
    byte[] row = store.get(historyKey);
    if (row == null) {
      throw RowDamage.missing(
          String.format(Locale.ROOT, "version %d.%d of key %s", at, sub, Keys.show(key)),
          "the changes name it");
    }
    return row;
  }

  /** Checks what the changes say about a version that a sweep will drop. */
  private static void check(byte[] historyKey, byte[] row, Digest said) {
    StateHash alone = new StateHash(0, 0);
    alone.add(Layout.HISTORY, historyKey, row);
    if (!lastDigest(alone).equals(said)) {
      throw disagree(
          Layout.userKeyOfHistory(historyKey),
          Layout.revisionOfHistory(historyKey),
          Layout.subOfHistory(historyKey));
    }
  }

  private static StateDamagedException disagree(byte[] key, long at, int sub) {
    return RowDamage.contradiction(
        String.format(
            Locale.ROOT,
            "the changes and version %d.%d of key %s differ",
            at,
            sub,
            Keys.show(key)));
  }

  private static Digest lastDigest(StateHash hash) {
    return new Digest(hash.lastElement1(), hash.lastElement2());
  }

  /** Returns their number. */
  private long subtractLatest() {
    long count = 0;
    try (Store.Cursor rows = scan(Layout.LATEST)) {
      for (; rows.valid(); rows.next()) {
        balance.subtract(Layout.LATEST, rows.key(), rows.value());
        count++;
      }
    }
    return count;
  }

  private Store.Cursor scan(byte table) {
    return store.scan(new byte[] {table}, Layout.endOf(table), Store.Direction.ASCENDING);
  }
}
