package dev.palisade.kv.etcd.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.palisade.kv.access.Credential;
import dev.palisade.kv.access.Policy;
import dev.palisade.kv.access.Principal;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Base64;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * The tokens that Authenticate gives. A token is a password with an expiry, sealed with a key that
 * follows from the stored hash of that password. So every node can open it, nothing goes into the
 * log, and it dies with the password. A mere signature with that key would let everybody who has a
 * backup log in; a node therefore checks the password in a token like any other.
 *
 * <pre>
 *   login.NAME.SEALED     both in Base64 for URLs
 *   SEALED                nonce (12 bytes), then with AES-GCM: expiry in seconds since 1970 (8),
 *                         length of the password (4), the password, zeros up to a multiple of 64
 * </pre>
 *
 * <p>Stateless, thread-safe.
 */
public final class LoginTokens {

  /** A token must fit into the headers of a call. */
  static final int MOST_PASSWORD_BYTES = 1_024;

  private static final String PREFIX = "login.";
  private static final int NONCE_BYTES = 12;
  private static final int TAG_BYTES = 16;
  private static final int PADDED_BYTES = 64;
  private static final SecureRandom RANDOM = new SecureRandom();

  /** A name and a password that nobody has checked yet. */
  public record Login(String name, String password) {
    @Override
    public String toString() {
      return "login of " + name;
    }
  }

  private LoginTokens() {}

  /** Whether a token has this form, and not that of a principal's long-lived token. */
  public static boolean isOne(String token) {
    return token.startsWith(PREFIX);
  }

  /** The token for a login; null if its principal has no password. */
  public static @Nullable String seal(Login login, Policy policy, Instant expiry) {
    Credential.Hashed stored = passwordOf(login.name(), policy);
    if (stored == null) {
      return null;
    }
    byte[] password = login.password().getBytes(UTF_8);
    int bytes = Long.BYTES + Integer.BYTES + password.length;
    ByteBuffer plain = ByteBuffer.allocate(Math.ceilDiv(bytes, PADDED_BYTES) * PADDED_BYTES);
    plain.putLong(expiry.getEpochSecond()).putInt(password.length).put(password);
    byte[] sealed = new byte[NONCE_BYTES + plain.capacity() + TAG_BYTES];
    RANDOM.nextBytes(sealed);
    try {
      cipher(Cipher.ENCRYPT_MODE, login.name(), stored, sealed)
          .doFinal(plain.array(), 0, plain.capacity(), sealed, NONCE_BYTES);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JDK cannot seal with AES-GCM", e);
    }
    Base64.Encoder text = Base64.getUrlEncoder().withoutPadding();
    String name = text.encodeToString(login.name().getBytes(UTF_8));
    return PREFIX + name + "." + text.encodeToString(sealed);
  }

  /** The login in a token; null if it is malformed, altered, expired, or of an earlier password. */
  public static @Nullable Login open(String token, Policy policy, Instant now) {
    int dot = token.indexOf('.', PREFIX.length());
    if (!isOne(token) || dot < 0) {
      return null;
    }
    try {
      Base64.Decoder text = Base64.getUrlDecoder();
      String name = new String(text.decode(token.substring(PREFIX.length(), dot)), UTF_8);
      byte[] sealed = text.decode(token.substring(dot + 1));
      Credential.Hashed stored = passwordOf(name, policy);
      if (stored == null || sealed.length < NONCE_BYTES + PADDED_BYTES + TAG_BYTES) {
        return null;
      }
      ByteBuffer plain =
          ByteBuffer.wrap(
              cipher(Cipher.DECRYPT_MODE, name, stored, sealed)
                  .doFinal(sealed, NONCE_BYTES, sealed.length - NONCE_BYTES));
      boolean hasExpired = plain.getLong() <= now.getEpochSecond();
      int length = plain.getInt();
      return hasExpired || length < 0 || length > plain.remaining()
          ? null
          : new Login(name, new String(plain.array(), plain.position(), length, UTF_8));
    } catch (IllegalArgumentException | AEADBadTagException notOurs) {
      return null;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JDK cannot open AES-GCM", e);
    }
  }

  /** The stored password of a principal; null if there is none. */
  public static Credential.@Nullable Hashed passwordOf(String name, Policy policy) {
    Principal principal = policy.principal(name);
    if (principal != null) {
      for (Credential each : principal.credentials()) {
        if (each instanceof Credential.Hashed password) {
          return password;
        }
      }
    }
    return null;
  }

  /** For the token whose sealed part begins with this nonce. */
  private static Cipher cipher(int mode, String name, Credential.Hashed stored, byte[] sealed)
      throws GeneralSecurityException {
    Mac keys = Mac.getInstance("HmacSHA256");
    keys.init(new SecretKeySpec(stored.hash(), "HmacSHA256"));
    byte[] key = keys.doFinal((PREFIX + stored.id() + "." + name).getBytes(UTF_8));
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(
        mode,
        new SecretKeySpec(key, "AES"),
        new GCMParameterSpec(8 * TAG_BYTES, sealed, 0, NONCE_BYTES));
    return cipher;
  }
}
