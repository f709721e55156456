package dev.palisade.kv.migration.database;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import dev.palisade.kv.access.Policy;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.command.Outcome.KeyValue;
import dev.palisade.kv.state.keys.StoredKeys;
import dev.palisade.kv.state.store.Store;

/**
 * What a converted state holds.
 *
 * @param sha256 of all keys with their values and numbers
 */
public record KeyCensus(
    long revision, long keys, int leases, int users, boolean isProtected, String sha256) {
  public static KeyCensus of(Store store) {
    Hasher hasher = Hashing.sha256().newHasher();
    long keys = 0;
    try (StoredKeys stored = new StoredKeys(store, new byte[0])) {
      for (; stored.hasNext(); keys++) {
        KeyValue pair = stored.next();
        hasher.putInt(pair.key().length).putBytes(pair.key());
        hasher.putInt(pair.value().length).putBytes(pair.value());
        hasher.putLong(pair.createRevision()).putLong(pair.modRevision());
        hasher.putLong(pair.version()).putLong(pair.lease());
      }
    }
    KvStateMachine state = KvStateMachine.withSmallCaches(store);
    Policy policy = state.policy();
    return new KeyCensus(
        state.revision(),
        keys,
        state.ownership().leases().count(),
        policy.principals().size(),
        policy.isEnforced(),
        hasher.hash().toString());
  }

  /** One line, and another if there are users. */
  public String text() {
    return "revision %d, %,d keys, %,d leases, SHA-256 %s%n"
            .formatted(revision, keys, leases, sha256)
        + (users == 0
            ? ""
            : "users: %,d, with their roles; authentication is %s%n"
                .formatted(users, isProtected ? "enabled" : "disabled"));
  }
}
