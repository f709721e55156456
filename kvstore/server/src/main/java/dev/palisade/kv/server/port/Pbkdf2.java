package dev.palisade.kv.server.port;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;

/**
 * PBKDF2 with HMAC-SHA512 for one block of 64 bytes (RFC 8018, §5.2). The JDK's gives the same
 * bytes with twice the work: it hashes both padded keys again in every iteration. This keeps their
 * states (RFC 2104, §4), as anybody who guesses passwords does. Stateless.
 */
final class Pbkdf2 {
  private static final int BLOCK_BYTES = 128;
  private static final int HASH_BYTES = 64;

  private Pbkdf2() {}

  static byte[] hash(String password, byte[] salt, int iterations) {
    try {
      MessageDigest inner = afterPaddedKey(password, 0x36);
      MessageDigest outer = afterPaddedKey(password, 0x5c);
      byte[] first = ByteBuffer.allocate(salt.length + Integer.BYTES).put(salt).putInt(1).array();
      byte[] link = new byte[HASH_BYTES];
      byte[] sum = new byte[HASH_BYTES];
      for (int i = 0; i < iterations; i++) {
        finish(inner, i == 0 ? first : link, link);
        finish(outer, link, link);
        xor(sum, link);
      }
      return sum;
    } catch (GeneralSecurityException | CloneNotSupportedException e) {
      throw new IllegalStateException("this JDK has no SHA-512 whose state can be copied", e);
    }
  }

  private static MessageDigest afterPaddedKey(String password, int pad)
      throws NoSuchAlgorithmException {
    MessageDigest digest = MessageDigest.getInstance("SHA-512");
    byte[] key = password.getBytes(StandardCharsets.UTF_8);
    byte[] block = new byte[BLOCK_BYTES];
    Arrays.fill(block, (byte) pad);
    xor(block, key.length > BLOCK_BYTES ? digest.digest(key) : key);
    digest.update(block);
    return digest;
  }

  private static void finish(MessageDigest begun, byte[] rest, byte[] into)
      throws GeneralSecurityException, CloneNotSupportedException {
    MessageDigest copy = (MessageDigest) begun.clone();
    copy.update(rest);
    copy.digest(into, 0, HASH_BYTES);
  }

  private static void xor(byte[] into, byte[] other) {
    for (int i = 0; i < other.length; i++) {
      into[i] ^= other[i];
    }
  }
}
