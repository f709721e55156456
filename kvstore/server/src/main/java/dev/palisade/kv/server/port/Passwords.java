package dev.palisade.kv.server.port;

import static dev.palisade.raft.jobs.Job.OnFailure.REPORT;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import dev.palisade.kv.access.Credential;
import dev.palisade.kv.access.Policy;
import dev.palisade.kv.access.Principal;
import dev.palisade.kv.access.Proof;
import dev.palisade.kv.edge.admission.Connection;
import dev.palisade.kv.etcd.auth.LoginTokens;
import dev.palisade.kv.etcd.auth.LoginTokens.Login;
import dev.palisade.kv.etcd.auth.PasswordChecks;
import dev.palisade.kv.server.port.PasswordQueue.Check;
import dev.palisade.raft.jobs.Job;
import dev.palisade.raft.jobs.Job.Stop;
import dev.palisade.raft.jobs.Jobs;
import dev.palisade.raft.jobs.Worker;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Checks passwords. Hashing is slow on purpose. So one thread does it for all, in the order of
 * {@link PasswordQueue}, and the node remembers the results: equal logins cost one hash, however
 * many wait at once. Thread-safe.
 */
public final class Passwords implements PasswordChecks {
  /** A task empties the queue of passwords, so one more is enough. */
  private static final Job JOB = Job.queue("passwords", 1, REPORT).atStop(Stop.interrupt(0));

  private static final int MOST_REMEMBERED = 4_096;
  private static final SecureRandom RANDOM = new SecureRandom();

  /** Stands for the password of an unknown name. */
  private static final Credential.Password NOBODY =
      new Credential.Password(0, 210_000, new byte[16], new byte[64]);

  private final Supplier<Policy> policy;
  private final Executor clients;
  private final int bcryptCost;
  private final byte[] key = randomBytes(32);
  private final PasswordQueue waiting = new PasswordQueue();
  private final Worker thread;

  // Digests of checked logins, the last used at the end. Guesses never displace a right one.
  private final LinkedHashSet<String> right = new LinkedHashSet<>();
  private final LinkedHashSet<String> wrong = new LinkedHashSet<>();

  /**
   * @param clients the thread that gets the results
   * @param bcryptCost if it is not 0, new passwords are hashed by bcrypt
   */
  public Passwords(Jobs jobs, Supplier<Policy> policy, Executor clients, int bcryptCost) {
    this.bcryptCost = bcryptCost;
    this.policy = policy;
    this.clients = clients;
    thread = jobs.start(JOB);
    jobs.measure(() -> List.of(waiting.use()));
  }

  /**
   * What this proves, if it was checked against the same stored password before; otherwise null.
   */
  public synchronized @Nullable Proof known(Login login) {
    Credential.Hashed stored = storedOf(policy.get(), login.name());
    String digest = digest(login, stored);
    if (right.contains(digest)) {
      right.addLast(digest);
      return new Proof.Password(login.name(), stored.id());
    }
    return wrong.contains(digest) ? Proof.NOTHING : null;
  }

  @Override
  public Runnable check(Connection from, Login login, Consumer<@Nullable Proof> then) {
    Proof known = known(login);
    if (known != null) {
      deliver(from, known, then);
      return () -> {};
    }
    Runnable work =
        () -> {
          Proof proof = Objects.requireNonNullElseGet(known(login), () -> compute(login));
          if (proof.equals(Proof.NOTHING)) {
            waiting.failed(from.network(), login.name(), System.nanoTime());
          }
          clients.execute(() -> deliver(from, proof, then));
        };
    if (from instanceof ClientConnection client) {
      client.sentPassword();
    }
    return enqueue(new Check(from.network(), login.name(), work, () -> then.accept(null)));
  }

  /** The result is remembered, so the first login at this node needs no second hash. */
  @Override
  public void hash(Connection from, Login login, Consumer<Credential.@Nullable Hashed> then) {
    Runnable work =
        () -> {
          Credential.Hashed stored = hashOf(login.password());
          remember(right, digest(login, stored));
          clients.execute(() -> then.accept(stored));
        };
    var _ = enqueue(new Check(from.network(), "", work, () -> then.accept(null)));
  }

  private Credential.Hashed hashOf(String password) {
    if (bcryptCost != 0 && Bcrypt.takes(password)) {
      return new Credential.Bcrypt(0, Bcrypt.hash(password, bcryptCost));
    }
    byte[] salt = randomBytes(NOBODY.salt().length);
    return new Credential.Password(
        0, NOBODY.iterations(), salt, pbkdf2(password, salt, NOBODY.iterations()));
  }

  private static byte[] pbkdf2(String password, byte[] salt, int iterations) {
    PBEKeySpec key =
        new PBEKeySpec(password.toCharArray(), salt, iterations, 8 * NOBODY.hash().length);
    try {
      return SecretKeyFactory.getInstance("PBKDF2WithHmacSHA512").generateSecret(key).getEncoded();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JDK has no PBKDF2 with SHA-512", e);
    }
  }

  private void deliver(Connection to, Proof proof, Consumer<@Nullable Proof> then) {
    if (to instanceof ClientConnection client && AccessGuard.isLogin(policy.get(), proof)) {
      client.loggedIn();
    }
    then.accept(proof);
  }

  private Runnable enqueue(Check check) {
    Check refused = waiting.add(check, System.nanoTime());
    if (refused != null) {
      clients.execute(refused.refusal());
    }
    thread.execute(this::drain);
    return () -> waiting.remove(check);
  }

  private void drain() {
    while (!thread.isStopping() && waiting.next(System.nanoTime()) instanceof Check next) {
      try {
        next.work().run();
      } catch (RuntimeException e) {
        thread.failed(e);
        clients.execute(next.refusal());
      }
    }
  }

  private Proof compute(Login login) {
    Policy now = policy.get();
    Credential.Hashed stored = storedOf(now, login.name());
    // Every name goes through each function that any name needs.
    int mostCost =
        all(now, Credential.Bcrypt.class).mapToInt(Credential.Bcrypt::cost).max().orElse(0);
    boolean isRight = mostCost > 0 && Bcrypt.matches(login.password(), stored, mostCost);
    if (mostCost == 0 || all(now, Credential.Password.class).findAny().isPresent()) {
      Credential.Password own = pbkdf2Of(now, login.name());
      byte[] hash = pbkdf2(login.password(), own.salt(), own.iterations());
      var _ = pbkdf2(login.password(), own.salt(), 1 + fillerIterations(now, login.name()));
      isRight |= MessageDigest.isEqual(hash, own.hash()) && !own.equals(NOBODY);
    }
    remember(isRight ? right : wrong, digest(login, stored));
    return isRight ? new Proof.Password(login.name(), stored.id()) : Proof.NOTHING;
  }

  /**
   * How many iterations make this name as slow as the slowest, so nobody can find out which names
   * exist.
   */
  static int fillerIterations(Policy policy, String name) {
    int most = NOBODY.iterations();
    for (Principal principal : policy.principals()) {
      most = Math.max(most, pbkdf2Of(policy, principal.name()).iterations());
    }
    return most - pbkdf2Of(policy, name).iterations();
  }

  private static <T> Stream<T> all(Policy policy, Class<T> kind) {
    return policy.principals().stream()
        .flatMap(each -> each.credentials().stream())
        .filter(kind::isInstance)
        .map(kind::cast);
  }

  private static Credential.Password pbkdf2Of(Policy policy, String name) {
    return storedOf(policy, name) instanceof Credential.Password own ? own : NOBODY;
  }

  private static Credential.Hashed storedOf(Policy policy, String name) {
    return Objects.requireNonNullElse(LoginTokens.passwordOf(name, policy), NOBODY);
  }

  private synchronized void remember(LinkedHashSet<String> digests, String digest) {
    digests.addLast(digest);
    if (digests.size() > MOST_REMEMBERED) {
      digests.removeFirst();
    }
  }

  private String digest(Login login, Credential.Hashed stored) {
    // A name may contain any separator.
    String text = login.name().length() + ":" + login.name() + login.password();
    Hasher mac = Hashing.hmacSha256(key).newHasher();
    return mac.putBytes(stored.hash()).putString(text, StandardCharsets.UTF_8).hash().toString();
  }

  private static byte[] randomBytes(int count) {
    byte[] bytes = new byte[count];
    RANDOM.nextBytes(bytes);
    return bytes;
  }
}
