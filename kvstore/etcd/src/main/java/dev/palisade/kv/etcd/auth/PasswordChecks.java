package dev.palisade.kv.etcd.auth;

import dev.palisade.kv.access.Credential;
import dev.palisade.kv.access.Proof;
import dev.palisade.kv.edge.admission.Connection;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The thread of a node that hashes passwords. Results arrive on the thread that serves clients, and
 * are null if too many passwords wait.
 */
public interface PasswordChecks {
  /** Finds out what a password proves; a wrong one proves nothing. */
  void check(Connection from, String name, String password, Consumer<@Nullable Proof> then);

  /** Makes the credential for a new password. */
  void hash(Connection from, String password, Consumer<Credential.@Nullable Password> then);
}
