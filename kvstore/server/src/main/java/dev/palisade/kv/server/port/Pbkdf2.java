package dev.palisade.kv.server.port;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;

/**
 * PBKDF2 with HMAC-SHA512, for 64 bytes (RFC 8018, §5.2). It gives the same result as the JDK's in
 * half the time, because it hashes the padded key once and not in each iteration (RFC 2104, §4).
 * That counts, since etcdctl waits only two seconds for a login. Stateless, thread-safe.
 */
final class Pbkdf2 {
  private static final int BLOCK_BYTES = 128;
  private static final byte[] FIRST_BLOCK = {0, 0, 0, 1};

  private Pbkdf2() {}

  static byte[] hash(String password, byte[] salt, int iterations) {
    try {
      byte[] key = password.getBytes(StandardCharsets.UTF_8);
      if (key.length > BLOCK_BYTES) {
        key = MessageDigest.getInstance("SHA-512").digest(key);
      }
      MessageDigest inner = padded(key, 0x36);
      MessageDigest outer = padded(key, 0x5c);
      byte[] link = Arrays.copyOf(salt, salt.length + FIRST_BLOCK.length);
      System.arraycopy(FIRST_BLOCK, 0, link, salt.length, FIRST_BLOCK.length);
      byte[] sum = new byte[outer.getDigestLength()];
      for (int i = 0; i < iterations; i++) {
        link = next(outer, next(inner, link));
        add(link, sum);
      }
      return sum;
    } catch (NoSuchAlgorithmException | CloneNotSupportedException e) {
      throw new IllegalStateException("this JDK has no SHA-512 that can be copied", e);
    }
  }

  /** A digest that has read the key with this pad. */
  private static MessageDigest padded(byte[] key, int pad) throws NoSuchAlgorithmException {
    MessageDigest digest = MessageDigest.getInstance("SHA-512");
    for (byte each : Arrays.copyOf(key, BLOCK_BYTES)) {
      digest.update((byte) (each ^ pad));
    }
    return digest;
  }

  private static byte[] next(MessageDigest padded, byte[] text) throws CloneNotSupportedException {
    return ((MessageDigest) padded.clone()).digest(text);
  }

  private static void add(byte[] link, byte[] sum) {
    for (int i = 0; i < sum.length; i++) {
      sum[i] ^= link[i];
    }
  }
}
