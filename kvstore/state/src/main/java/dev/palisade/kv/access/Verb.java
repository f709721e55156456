package dev.palisade.kv.access;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * What a role can allow. {@code docs/operate/security.md} says what each covers. The codes are on
 * disk and on the wire: never renumber.
 */
public enum Verb {
  /** Read keys, or see the state of fences and locks. */
  READ(0, "read"),
  /** Write and delete keys, or present the tokens of fences. */
  WRITE(1, "write"),
  /** Watch keys. */
  WATCH(2, "watch"),
  /** Grant leases, and use and end one's own. */
  LEASE(3, "lease"),
  /** Grant fences, and acquire locks. */
  FENCE_GRANT(4, "fence.grant"),
  /** Release fences and locks, also those of others. */
  FENCE_RELEASE(5, "fence.release"),
  /** Protect and unprotect prefixes of keys. */
  PROTECT(6, "protect"),
  /** Change the members and the leader. */
  MEMBER(7, "member"),
  /** Take snapshots, and save them: a snapshot contains all data. */
  SNAPSHOT(8, "snapshot"),
  /** Everything, including the change of roles. */
  ADMIN(9, "admin");

  private final int code;
  private final String word;

  Verb(int code, String word) {
    this.code = code;
    this.word = word;
  }

  /** Its bit in a set of verbs. */
  int bit() {
    return 1 << code;
  }

  /** Its name for people, such as {@code fence.grant}. */
  public String word() {
    return word;
  }

  /** The verb with this name. */
  public static Optional<Verb> named(String word) {
    return Arrays.stream(values()).filter(verb -> verb.word.equals(word)).findFirst();
  }

  /** A set of verbs as one number. */
  public static int bitsOf(List<Verb> verbs) {
    int bits = 0;
    for (Verb verb : verbs) {
      bits |= verb.bit();
    }
    return bits;
  }

  /**
   * The set that {@link #bitsOf} wrote.
   *
   * @throws IllegalArgumentException if it contains a verb that this program does not know
   */
  public static List<Verb> ofBits(long bits) {
    List<Verb> verbs = Arrays.stream(values()).filter(verb -> (bits & verb.bit()) != 0).toList();
    if (bitsOf(verbs) != bits) {
      throw new IllegalArgumentException("unknown verbs in 0x" + Long.toHexString(bits));
    }
    return verbs;
  }
}
