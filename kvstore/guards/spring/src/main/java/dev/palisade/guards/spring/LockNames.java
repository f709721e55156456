package dev.palisade.guards.spring;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Objects;
import org.springframework.util.ClassUtils;

/** The names of the fences for the keys of a registry. All instances must agree: never change. */
final class LockNames {
  private static final int LONGEST_BYTES = 256;

  private LockNames() {}

  /** The text of a key. That of {@link Object} would differ between instances for equal keys. */
  static String textOf(Object key) {
    Class<?> type = Objects.requireNonNull(key, "the key of a lock is null").getClass();
    if (ClassUtils.getMethod(type, "toString", new Class<?>[0]).getDeclaringClass()
        == Object.class) {
      throw new IllegalArgumentException(
          "a key of type %s has no text that all instances share; give a string, or implement toString"
              .formatted(type.getTypeName()));
    }
    return key.toString();
  }

  /**
   * Prefix and key if they fit. Otherwise as much of them as fits before {@code #} and the SHA-256
   * of both, so that roles for a prefix cover long keys too.
   */
  static String of(String prefix, String key) {
    String name = prefix + key;
    byte[] bytes = name.getBytes(UTF_8);
    if (bytes.length <= LONGEST_BYTES) {
      return name;
    }
    String hash = "#" + HexFormat.of().formatHex(sha256(bytes));
    int room = LONGEST_BYTES - hash.length();
    if (prefix.getBytes(UTF_8).length > room) {
      throw new IllegalArgumentException(
          "prefix '" + prefix + "' leaves no room for a long key; use at most " + room + " bytes");
    }
    int end = room;
    while ((bytes[end] & 0xC0) == 0x80) {
      end--; // Within a character.
    }
    return new String(bytes, 0, end, UTF_8) + hash;
  }

  private static byte[] sha256(byte[] bytes) {
    try {
      return MessageDigest.getInstance("SHA-256").digest(bytes);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JVM has SHA-256", e);
    }
  }
}
