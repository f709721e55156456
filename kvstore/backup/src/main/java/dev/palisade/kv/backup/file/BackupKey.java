package dev.palisade.kv.backup.file;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.HexFormat;
import javax.crypto.Cipher;
import javax.crypto.KDF;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.HKDFParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * The secret that encrypts backups: 256 random bits. Each backup has a key of its own, which HKDF
 * derives from the secret and the random salt of that backup. So no two chunks of any two backups
 * use the same key and nonce. Immutable, thread-safe.
 */
public final class BackupKey {
  private static final int SECRET_BYTES = 32;
  private static final int MOST_TEXT_BYTES = 1_024;
  private static final int TAG_BITS = 128;
  private static final int NONCE_BYTES = 12;
  private static final byte[] PURPOSE = "palisade backup 1".getBytes(StandardCharsets.US_ASCII);

  private final SecretKeySpec secret;

  private BackupKey(byte[] secret) {
    this.secret = new SecretKeySpec(secret, "Generic");
  }

  /**
   * Reads the secret from a file with 64 hexadecimal digits.
   *
   * @throws IOException if the file cannot be read or contains anything else; the message never
   *     shows its content
   */
  public static BackupKey read(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return read(in, file.toString());
    }
  }

  /**
   * Reads the secret from a stream, as from a file. Reads at most 1 KiB.
   *
   * @param source names the stream in messages
   */
  public static BackupKey read(InputStream in, String source) throws IOException {
    String text = new String(in.readNBytes(MOST_TEXT_BYTES), StandardCharsets.ISO_8859_1).strip();
    try {
      byte[] secret = HexFormat.of().parseHex(text);
      if (secret.length == SECRET_BYTES) {
        return new BackupKey(secret);
      }
    } catch (IllegalArgumentException notHexadecimal) {
      // The same answer as for a wrong length, and without the text.
    }
    throw new IOException(
        source + " is not a key: expected 64 hexadecimal digits, as 'openssl rand -hex 32' prints");
  }

  /** The key of one backup. */
  public SecretKey derive(byte[] salt) {
    try {
      return KDF.getInstance("HKDF-SHA256")
          .deriveKey(
              "AES",
              HKDFParameterSpec.ofExtract()
                  .addIKM(secret)
                  .addSalt(salt)
                  .thenExpand(PURPOSE, SECRET_BYTES));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JDK has no HKDF with SHA-256", e);
    }
  }

  /**
   * AES-GCM for one chunk of a backup.
   *
   * @param mode of {@link Cipher}
   * @param number of the chunk, from 0
   * @param isLast whether it is the last chunk; authenticated, so that nobody can cut off the end
   *     unnoticed
   * @param header authenticated with each chunk
   */
  public static Cipher cipher(int mode, SecretKey key, long number, boolean isLast, byte[] header) {
    byte[] nonce = ByteBuffer.allocate(NONCE_BYTES).putInt(isLast ? 1 : 0).putLong(number).array();
    try {
      Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
      cipher.init(mode, key, new GCMParameterSpec(TAG_BITS, nonce));
      cipher.updateAAD(header);
      return cipher;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JDK has no AES with GCM", e);
    }
  }

  /** Without the secret. */
  @Override
  public String toString() {
    return "the key of backups";
  }
}
