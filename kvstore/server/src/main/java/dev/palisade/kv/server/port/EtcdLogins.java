package dev.palisade.kv.server.port;

import dev.palisade.kv.access.Credential;
import dev.palisade.kv.access.Policy;
import dev.palisade.kv.access.Proof;
import dev.palisade.kv.edge.admission.Connection;
import dev.palisade.kv.etcd.auth.LoginTokens;
import dev.palisade.kv.etcd.auth.LoginTokens.Login;
import dev.palisade.kv.etcd.auth.PasswordChecks;
import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds out what the passwords and tokens of etcd's clients prove.
 *
 * <p>Some clients never log in twice, because etcd keeps a token alive while it is used. So a node
 * accepts a token beyond its expiry while the pauses between its calls are shorter than its life.
 * Only for the thread that serves clients.
 */
final class EtcdLogins implements PasswordChecks {
  private static final int MOST_IN_USE = 4_096;

  private record Use(Proof proof, Instant at) {}

  private final Supplier<Policy> policy;
  private final Passwords passwords;
  private final ClientLoop clients;
  private final InstantSource clock;

  /** By the digest of the token; the one that was used last is at the end. */
  private final LinkedHashMap<String, Use> inUse = new LinkedHashMap<>();

  EtcdLogins(
      Supplier<Policy> policy, Passwords passwords, ClientLoop clients, InstantSource clock) {
    this.policy = policy;
    this.passwords = passwords;
    this.clients = clients;
    this.clock = clock;
  }

  /** What a header proves; null if that needs current roles or the check of a password. */
  @Nullable Proof known(String header) {
    if (!header.startsWith(AccessGuard.BASIC) && !LoginTokens.isOne(tokenIn(header))) {
      return new Proof.Token(AccessGuard.digest(tokenIn(header)));
    }
    String digest = AccessGuard.digest(tokenIn(header));
    Instant now = clock.instant();
    Use last = inUse.remove(digest);
    Proof proof;
    if (last != null && now.isBefore(last.at().plus(LoginTokens.LIFE))) {
      proof = last.proof();
    } else {
      Login login = loginIn(header);
      proof = login == null ? null : passwords.known(login.name(), login.password());
    }
    if (proof == null || !isValid(proof)) {
      return null;
    }
    inUse.putLast(digest, new Use(proof, now));
    if (inUse.size() > MOST_IN_USE) {
      inUse.pollFirstEntry();
    }
    return proof;
  }

  /** Finds out what a header proves; {@code then} gets null if too many passwords wait. */
  void identify(Connection from, String header, Consumer<@Nullable Proof> then) {
    Proof known = known(header);
    Login login = known == null ? loginIn(header) : null;
    if (login == null) {
      then.accept(known == null ? Proof.NOTHING : known);
    } else {
      // The second look notes that the token is in use.
      check(
          from,
          login.name(),
          login.password(),
          proof ->
              then.accept(
                  proof != null && isValid(proof)
                      ? Objects.requireNonNullElse(known(header), proof)
                      : proof));
    }
  }

  @Override
  public void check(Connection from, String name, String password, Consumer<@Nullable Proof> then) {
    Consumer<@Nullable Proof> checked =
        proof -> {
          if (proof != null
              && AccessGuard.isLogin(policy.get(), proof)
              && from instanceof ClientConnection client) {
            client.loggedIn();
          }
          then.accept(proof);
        };
    Proof known = passwords.known(name, password);
    if (known != null) {
      checked.accept(known);
    } else {
      passwords.check(
          new PasswordQueue.Check(
              networkOf(from), name, password, proof -> clients.run(() -> checked.accept(proof))));
    }
  }

  @Override
  public void hash(Connection from, String password, Consumer<Credential.@Nullable Password> then) {
    passwords.hashNew(networkOf(from), password, hashed -> clients.run(() -> then.accept(hashed)));
  }

  private boolean isValid(Proof proof) {
    Policy now = policy.get();
    return now.isKnown(now.callerOf(proof));
  }

  private @Nullable Login loginIn(String header) {
    String[] basic = AccessGuard.loginOf(header);
    return basic.length == 2
        ? new Login(basic[0], basic[1])
        : LoginTokens.open(tokenIn(header), policy.get(), clock.instant());
  }

  private static String tokenIn(String header) {
    boolean hasScheme = header.startsWith(AccessGuard.BEARER);
    return header.substring(hasScheme ? AccessGuard.BEARER.length() : 0).strip();
  }

  private static String networkOf(Connection connection) {
    return connection instanceof ClientConnection client ? client.network() : "";
  }
}
