package dev.palisade.kv.server.observe;

import dev.palisade.kv.access.Policy;
import dev.palisade.kv.access.Proof;
import dev.palisade.kv.access.Verb;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.HexFormat;
import java.util.concurrent.TimeUnit;

/**
 * The keys to this node's console. If clients must show certificates, a browser must show a key,
 * which its user gets with a certificate. A key is valid for twelve hours, and only as long as its
 * user may see everything. Thread-safe.
 */
public final class ConsoleKeys {
  private static final long VALID_NANOS = TimeUnit.HOURS.toNanos(12);
  private static final int MOST = 100;
  private static final int KEY_BYTES = 16;

  private record Key(String text, Proof user, long createdNanos) {}

  private final boolean areNeeded;
  private final SecureRandom random = new SecureRandom();
  private final ArrayDeque<Key> valid = new ArrayDeque<>();

  /**
   * @param areNeeded whether the console is closed to those without a key
   */
  public ConsoleKeys(boolean areNeeded) {
    this.areNeeded = areNeeded;
  }

  public boolean areNeeded() {
    return areNeeded;
  }

  /** A new key for this user; empty if none is needed. */
  public synchronized String create(Proof user) {
    if (!areNeeded) {
      return "";
    }
    if (valid.size() == MOST) {
      valid.removeFirst();
    }
    byte[] bytes = new byte[KEY_BYTES];
    random.nextBytes(bytes);
    String text = HexFormat.of().formatHex(bytes);
    valid.addLast(new Key(text, user, System.nanoTime()));
    return text;
  }

  /** Whether this key opens the console while these roles are in force. */
  public synchronized boolean isValid(String key, Policy policy) {
    long now = System.nanoTime();
    valid.removeIf(each -> now - each.createdNanos() > VALID_NANOS);
    return valid.stream()
        .filter(each -> isSame(each.text(), key))
        .anyMatch(each -> !policy.isEnforced() || mayEnter(each.user(), policy));
  }

  private static boolean mayEnter(Proof user, Policy policy) {
    return policy.rightsOf(policy.callerOf(user)).allows(Verb.ADMIN);
  }

  /** Takes as long for a wrong key as for a right one. */
  private static boolean isSame(String one, String other) {
    return MessageDigest.isEqual(
        one.getBytes(StandardCharsets.UTF_8), other.getBytes(StandardCharsets.UTF_8));
  }
}
