package dev.palisade.kv.etcd.auth;

import dev.palisade.kv.access.Credential;
import dev.palisade.kv.access.Proof;
import dev.palisade.kv.edge.admission.Connection;
import dev.palisade.kv.etcd.auth.LoginTokens.Login;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The thread of a node that hashes passwords. Results arrive on the thread that serves clients, and
 * are null if too many passwords wait.
 */
public interface PasswordChecks {
  String TOO_MANY = "too many passwords are being checked; try again later, or use a token";

  /**
   * Finds out what a password proves; a wrong one proves nothing.
   *
   * @return withdraws the check if it still waits
   */
  Runnable check(Connection from, Login login, Consumer<@Nullable Proof> then);

  /** Makes the credential for a new password. */
  void hash(Connection from, Login login, Consumer<Credential.@Nullable Hashed> then);
}
