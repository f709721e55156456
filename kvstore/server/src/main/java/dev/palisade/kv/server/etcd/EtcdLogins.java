package dev.palisade.kv.server.etcd;

import dev.palisade.kv.access.Policy;
import dev.palisade.kv.access.Proof;
import dev.palisade.kv.edge.admission.Connection;
import dev.palisade.kv.etcd.auth.LoginLife;
import dev.palisade.kv.etcd.auth.LoginTokens;
import dev.palisade.kv.etcd.auth.LoginTokens.Login;
import dev.palisade.kv.server.port.AuthorizationHeader;
import dev.palisade.kv.server.port.Passwords;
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
 * accepts a token beyond its expiry while the pauses between its calls are shorter than its life,
 * unless that life is fixed. Only for the thread that serves clients.
 */
final class EtcdLogins {
  private static final int MOST_IN_USE = 4_096;

  private record Use(Proof proof, Instant at) {}

  private final Supplier<Policy> policy;
  private final Passwords passwords;

  private final LoginLife life;
  private final InstantSource clock;

  /** By the digest of the token; the one that was used last is at the end. */
  private final LinkedHashMap<Proof.Token, Use> inUse = new LinkedHashMap<>();

  EtcdLogins(Supplier<Policy> policy, Passwords passwords, LoginLife life, InstantSource clock) {
    this.policy = policy;
    this.passwords = passwords;

    this.life = life;
    this.clock = clock;
  }

  /** What a header proves; null if that needs current roles or the check of a password. */
  @Nullable Proof known(String header) {
    Proof.Token digest = AuthorizationHeader.proofOf(header);
    if (!header.startsWith(AuthorizationHeader.BASIC)
        && !LoginTokens.isOne(AuthorizationHeader.tokenIn(header))) {
      return digest;
    }
    Instant now = clock.instant();
    Use last = inUse.remove(digest);
    Proof proof;
    if (last != null && now.isBefore(life.afterUseAt(last.at()))) {
      proof = last.proof();
    } else {
      Login login = loginIn(header);
      proof = login == null ? null : passwords.known(login);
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

  /** Finds out what a header proves, as {@link Passwords#check} does. */
  Runnable identify(Connection from, String header, Consumer<@Nullable Proof> then) {
    Proof known = known(header);
    Login login = known == null ? loginIn(header) : null;
    if (login == null) {
      then.accept(known == null ? Proof.NOTHING : known);
      return () -> {};
    }
    // The second look notes that the token is in use.
    return passwords.check(
        from,
        login,
        proof ->
            then.accept(proof == null ? null : Objects.requireNonNullElse(known(header), proof)));
  }

  private boolean isValid(Proof proof) {
    Policy now = policy.get();
    return now.isKnown(now.callerOf(proof));
  }

  private @Nullable Login loginIn(String header) {
    Login basic = AuthorizationHeader.loginIn(header);
    return basic != null
        ? basic
        : LoginTokens.open(AuthorizationHeader.tokenIn(header), policy.get(), clock.instant());
  }
}
