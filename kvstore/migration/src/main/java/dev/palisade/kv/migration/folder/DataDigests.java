package dev.palisade.kv.migration.folder;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import dev.palisade.kv.etcd.auth.EtcdUsers;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.kv.state.keys.Version;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.kv.state.store.Store;
import dev.palisade.proto.etcd.takeover.DataDigest;
import java.util.Objects;

/** Digests what all sound members of etcd have in common, however their data was converted. */
public final class DataDigests {
  private DataDigests() {}

  /** With the keys as of this revision, if the state has it. */
  public static DataDigest of(Store store, long revision) {
    KvStateMachine state = KvStateMachine.withSmallCaches(store);
    DataDigest.Builder digest =
        DataDigest.newBuilder().setRevision(state.revision()).setKeylessHash(keylessHash(state));
    if (revision >= state.compactedRevision() && revision <= state.revision()) {
      addKeys(store, revision, digest);
    }
    return digest.build();
  }

  private static void addKeys(Store store, long revision, DataDigest.Builder digest) {
    Hasher hasher = Hashing.murmur3_128().newHasher();
    try (Store.Cursor rows =
        store.scan(
            new byte[] {Layout.HISTORY},
            Layout.endOf(Layout.HISTORY),
            Store.Direction.DESCENDING)) {
      byte[] last = null;
      for (; rows.valid(); rows.next()) {
        byte[] key = rows.key();
        if (Layout.revisionOfHistory(key) > revision
            || (last != null && Layout.isSameKey(key, last))) {
          continue;
        }
        last = key;
        Version version = Version.ofHistoryRow(key, rows.value());
        if (!version.isTombstone()) {
          digest.setKeys(digest.getKeys() + 1);
          hasher.putInt(version.key().length).putBytes(version.key());
          hasher.putInt(version.valueBytes()).putBytes(Objects.requireNonNull(version.value()));
          hasher.putLong(version.createRevision()).putLong(version.modRevision());
          hasher.putLong(version.version()).putLong(version.lease());
        }
      }
    }
    digest.setKeysHash(hasher.hash().toString());
  }

  /**
   * Without passwords, which each member of etcd 3.4 salts itself, and stand-ins for lost leases.
   */
  private static String keylessHash(KvStateMachine state) {
    Hasher hasher = Hashing.murmur3_128().newHasher().putBoolean(state.policy().isEnforced());
    state
        .policy()
        .principals()
        .forEach(user -> hasher.putUnencodedChars(user.name() + user.roles()));
    EtcdUsers.of(state.policy(), null).users().roles().forEach(hasher::putBytes);
    state.ownership().leasesAfter(0, Integer.MAX_VALUE).stream()
        .filter(lease -> lease.ttlMillis() < Limits.LONGEST_LEASE_MILLIS)
        .forEach(lease -> hasher.putLong(lease.id()));
    return hasher.hash().toString();
  }
}
