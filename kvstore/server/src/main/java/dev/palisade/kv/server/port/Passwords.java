package dev.palisade.kv.server.port;

import dev.palisade.kv.access.Credential;
import dev.palisade.kv.access.Policy;
import dev.palisade.kv.access.Principal;
import dev.palisade.kv.access.Proof;
import dev.palisade.raft.QueueUse;
import java.lang.ref.WeakReference;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.crypto.Mac;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Checks passwords. Hashing is slow on purpose: it takes a good part of a second. So one thread
 * does it for all, in the order of {@link PasswordQueue}, and the node remembers the results.
 * Thread-safe.
 */
public final class Passwords implements AutoCloseable {
  private static final int MOST_REMEMBERED = 1_024;

  /** Stands for the password of an unknown name. */
  private static final Credential.Password NOBODY =
      new Credential.Password(0, 210_000, new byte[16], new byte[64]);

  private final Supplier<Policy> policy;
  private final SecretKeySpec key;
  private final ThreadPoolExecutor thread =
      new ThreadPoolExecutor(
          1,
          1,
          1,
          TimeUnit.MINUTES,
          new LinkedBlockingQueue<>(), // As many tasks as the other queue has checks.
          Thread.ofPlatform().daemon().name("passwords").priority(Thread.MIN_PRIORITY).factory());

  private final PasswordQueue waiting = new PasswordQueue();

  /** What right passwords prove, by a keyed hash of name and password. Guarded by itself. */
  private final Map<String, Proof> remembered = recentlyUsed();

  /**
   * The policy under which a password was wrong. A client that loses patience with a slow check
   * asks again; without this it would never hear the answer, and fill the queue. Guarded by itself.
   */
  private final Map<String, WeakReference<Policy>> wrong = recentlyUsed();

  public Passwords(Supplier<Policy> policy) {
    this.policy = policy;
    byte[] random = new byte[32];
    new SecureRandom().nextBytes(random);
    key = new SecretKeySpec(random, "HmacSHA256");
  }

  private static <V> Map<String, V> recentlyUsed() {
    return new LinkedHashMap<>(16, 0.75f, true) {
      private static final long serialVersionUID = 1L;

      @Override
      protected boolean removeEldestEntry(Map.Entry<String, V> eldest) {
        return size() > MOST_REMEMBERED;
      }
    };
  }

  /** What this proves, if the same was checked before; otherwise null. */
  @Nullable Proof known(String name, String password) {
    String digest = digest(name, password);
    synchronized (wrong) {
      WeakReference<Policy> under = wrong.get(digest);
      if (under != null && under.refersTo(policy.get())) {
        return Proof.NOTHING;
      }
    }
    Proof proof;
    synchronized (remembered) {
      proof = remembered.get(digest);
    }
    return proof != null && policy.get().isKnown(policy.get().callerOf(proof)) ? proof : null;
  }

  /** Checks a password on another thread; a wrong one proves nothing. */
  void check(PasswordQueue.Check check) {
    PasswordQueue.Check refused = waiting.add(check, System.nanoTime());
    if (refused == null) {
      thread.execute(this::checkNext);
    } else {
      refused.then().accept(null);
    }
  }

  /** Makes the credential for a new password on the same thread; null if too many others wait. */
  void hashNew(String network, String password, Consumer<Credential.@Nullable Password> then) {
    Runnable hashing =
        () -> {
          byte[] salt = new byte[NOBODY.salt().length];
          new SecureRandom().nextBytes(salt);
          var like = new Credential.Password(0, NOBODY.iterations(), salt, NOBODY.hash());
          then.accept(new Credential.Password(0, like.iterations(), salt, hash(password, like)));
        };
    check(new PasswordQueue.Check(network, "", password, _ -> then.accept(null), hashing));
  }

  /** The checks that wait. */
  public QueueUse queue() {
    return waiting.use();
  }

  private void checkNext() {
    PasswordQueue.Check next = waiting.next(System.nanoTime());
    if (next != null && next.instead() != null) {
      next.instead().run();
    } else if (next != null) {
      Proof proof = check(next.name(), next.password());
      if (proof.equals(Proof.NOTHING)) {
        waiting.failed(next, System.nanoTime());
      }
      next.then().accept(proof);
    }
  }

  private Proof check(String name, String password) {
    Proof known = known(name, password);
    if (known != null) {
      return known; // A client that lost patience has asked several times.
    }
    Policy now = policy.get();
    List<Credential.Password> work = workFor(now, name);
    Credential.Password expected = work.getFirst();
    boolean fits = MessageDigest.isEqual(hash(password, expected), expected.hash());
    work.stream().skip(1).forEach(filler -> hash(password, filler));
    if (!fits || expected.equals(NOBODY)) {
      synchronized (wrong) {
        wrong.put(digest(name, password), new WeakReference<>(now));
      }
      return Proof.NOTHING;
    }
    Proof proof = new Proof.Password(name, expected.id());
    synchronized (remembered) {
      remembered.put(digest(name, password), proof);
    }
    return proof;
  }

  /**
   * What to compute for a name: the hash to compare with, and a filler. Together they have as many
   * iterations as the slowest password of all principals. So every name takes the same time, and
   * nobody can find out which ones exist.
   */
  static List<Credential.Password> workFor(Policy policy, String name) {
    Credential.Password expected = NOBODY;
    int most = NOBODY.iterations();
    for (Principal principal : policy.principals()) {
      for (Credential each : principal.credentials()) {
        if (each instanceof Credential.Password found) {
          expected = principal.name().equals(name) ? found : expected;
          most = Math.max(most, found.iterations());
        }
      }
    }
    int missing = most - expected.iterations();
    return missing == 0
        ? List.of(expected)
        : List.of(expected, new Credential.Password(0, missing, NOBODY.salt(), NOBODY.hash()));
  }

  private static byte[] hash(String password, Credential.Password like) {
    PBEKeySpec spec =
        new PBEKeySpec(
            password.toCharArray(), like.salt(), like.iterations(), 8 * like.hash().length);
    try {
      return SecretKeyFactory.getInstance("PBKDF2WithHmacSHA512").generateSecret(spec).getEncoded();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JDK has no PBKDF2 with HMAC-SHA512", e);
    } finally {
      spec.clearPassword();
    }
  }

  private String digest(String name, String password) {
    try {
      Mac mac = Mac.getInstance("HmacSHA256");
      mac.init(key);
      String login = name.length() + ":" + name + password; // A name may contain any separator.
      return HexFormat.of().formatHex(mac.doFinal(login.getBytes(StandardCharsets.UTF_8)));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JDK has no HMAC-SHA256", e);
    }
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }
}
