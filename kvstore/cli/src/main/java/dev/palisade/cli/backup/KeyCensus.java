package dev.palisade.cli.backup;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import dev.palisade.cli.output.Json;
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
record KeyCensus(
    long revision, long keys, int leases, int users, boolean isProtected, String sha256) {
  static KeyCensus of(Store store) {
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

  Json json() {
    return Json.object()
        .put("revision", revision)
        .put("keys", keys)
        .put("leases", leases)
        .put("sha256", sha256)
        .put("users", users)
        .put("auth_enabled", isProtected);
  }

  /** One line, and another if there are users. */
  String text() {
    return "revision %d, %,d keys, %,d leases, SHA-256 %s%n"
            .formatted(revision, keys, leases, sha256)
        + (users == 0
            ? ""
            : "users: %,d, with their roles; authentication is %s%n"
                .formatted(users, isProtected ? "enabled" : "disabled"));
  }
}
