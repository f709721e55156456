package dev.palisade.kv.server.port;

import dev.palisade.kv.access.Credential;
import java.nio.charset.StandardCharsets;
import org.springframework.security.crypto.bcrypt.BCrypt;

/** Hashes passwords as etcd does. Stateless. */
public final class Bcrypt {
  /** The function ignores the rest of a longer password. */
  public static final int MOST_BYTES = 72;

  private Bcrypt() {}

  /**
   * The text to store, with a new salt.
   *
   * @throws IllegalArgumentException if the password has more than {@link #MOST_BYTES}
   */
  public static String hash(String password, int cost) {
    return BCrypt.hashpw(password, BCrypt.gensalt(cost));
  }

  static boolean takes(String password) {
    return password.getBytes(StandardCharsets.UTF_8).length <= MOST_BYTES;
  }

  /**
   * Takes as long as one hash of {@code mostCost}, whatever is stored, so that nobody can find out
   * which names exist.
   */
  static boolean matches(String password, Credential.Hashed stored, int mostCost) {
    if (!(stored instanceof Credential.Bcrypt own)) {
      var _ = hash("", mostCost);
      return false;
    }
    for (int cost = own.cost(); cost < mostCost; cost++) {
      var _ = hash("", cost); // Each doubles the work so far.
    }
    return BCrypt.checkpw(password, own.text());
  }
}
