package dev.palisade.kv.access;

import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/**
 * How a principal proves who it is. No credential contains the secret itself, but a password can be
 * guessed from its hash, so never show the hash.
 */
public sealed interface Credential {
  /** Assigned by the state machine and never used again; 0 before that. */
  long id();

  /** A copy with this id. */
  Credential withId(long id);

  /**
   * A certificate of a trusted CA.
   *
   * @param name in the certificate: that of a client of this cluster, or the whole subject
   */
  record Certificate(long id, String name) implements Credential {
    @Override
    public Credential withId(long now) {
      return new Certificate(now, name);
    }
  }

  /** A password, by either function. A principal has at most one. */
  sealed interface Hashed extends Credential {
    byte[] hash();
  }

  /**
   * A password as etcd stores it.
   *
   * @param text such as {@code $2a$10$} and 53 characters of salt and hash
   */
  record Bcrypt(long id, String text) implements Hashed {
    public static final int LEAST_COST = 4;

    /** Checking any password takes as long as checking the slowest one: here two seconds. */
    public static final int MOST_COST = 15;

    private static final Pattern FORM = Pattern.compile("\\$2[aby]\\$[0-9]{2}\\$[./A-Za-z0-9]{53}");

    /** The logarithm of its rounds; 0 if the text is no such hash. */
    public int cost() {
      return FORM.matcher(text).matches() ? Integer.parseInt(text, 4, 6, 10) : 0;
    }

    @Override
    public byte[] hash() {
      return text.getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public Credential withId(long now) {
      return new Bcrypt(now, text);
    }

    @Override
    public String toString() {
      return "password " + id;
    }
  }

  /**
   * A password.
   *
   * @param hash by PBKDF2 with HMAC-SHA512
   */
  record Password(long id, int iterations, byte[] salt, byte[] hash) implements Hashed {
    @Override
    public Credential withId(long now) {
      return new Password(now, iterations, salt, hash);
    }

    @Override
    public String toString() {
      return "password " + id;
    }
  }

  /**
   * A long random text.
   *
   * @param digest its SHA-256, as 64 hexadecimal digits
   */
  record Token(long id, String digest) implements Credential {
    @Override
    public Credential withId(long now) {
      return new Token(now, digest);
    }

    @Override
    public String toString() {
      return "token " + id;
    }
  }
}
