package dev.palisade.kv.access;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a caller may do: the union of all rules of its roles. Immutable. It has no copies of the
 * rules, because many principals can share them.
 *
 * <p>For fences, one verb includes another: a caller that may grant or release may also present
 * tokens. A caller that may present tokens may also see the state of the fence, because each
 * refusal shows it.
 */
public final class Rights {
  static final Rights NONE = new Rights(List.of());

  private static final List<Verb> SEE_FENCES =
      List.of(Verb.READ, Verb.WRITE, Verb.FENCE_GRANT, Verb.FENCE_RELEASE);
  private static final List<Verb> PRESENT_TOKENS =
      List.of(Verb.WRITE, Verb.FENCE_GRANT, Verb.FENCE_RELEASE);

  private final List<Rule> rules;
  private final int verbs;

  /** The list must not change afterwards. */
  Rights(List<Rule> rules) {
    this.rules = rules;
    int bits = 0;
    for (Rule rule : rules) {
      bits |= Verb.bitsOf(rule.verbs());
    }
    verbs = bits;
  }

  private static List<Verb> implying(Verb verb) {
    return switch (verb) {
      case READ -> SEE_FENCES;
      case WRITE -> PRESENT_TOKENS;
      case WATCH, LEASE, FENCE_GRANT, FENCE_RELEASE, PROTECT, MEMBER, SNAPSHOT, ADMIN ->
          List.of(verb);
    };
  }

  /** Whether it allows everything. */
  public boolean isAdmin() {
    return (verbs & Verb.ADMIN.bit()) != 0;
  }

  /** Whether a verb is allowed that concerns neither keys nor fences. */
  public boolean allows(Verb verb) {
    return isAdmin() || (verbs & verb.bit()) != 0;
  }

  /** Whether a verb is allowed on all these keys. */
  public boolean allowsKeys(Verb verb, Interval range) {
    if (isAdmin()) {
      return true;
    }
    List<Interval> allowed = new ArrayList<>();
    for (Rule rule : rules) {
      Interval keys = rule.keys();
      if (keys != null && rule.verbs().contains(verb)) {
        allowed.add(keys);
      }
    }
    return Intervals.cover(allowed, range);
  }

  /** A range that has this key, and on all of which a verb is allowed; null if there is none. */
  public @Nullable Interval allowedAround(Verb verb, byte[] key) {
    if (isAdmin()) {
      return Interval.ALL;
    }
    Interval only = Interval.of(key);
    for (Rule rule : rules) {
      Interval keys = rule.keys();
      if (keys != null && rule.verbs().contains(verb) && keys.contains(only)) {
        return keys;
      }
    }
    return null;
  }

  /** Whether a verb is allowed on all fences with these names. */
  public boolean allowsFences(Verb verb, Interval names) {
    if (isAdmin()) {
      return true;
    }
    List<Verb> implying = implying(verb);
    List<Interval> allowed = new ArrayList<>();
    for (Rule rule : rules) {
      Interval fences = rule.fences();
      if (fences != null && !Collections.disjoint(rule.verbs(), implying)) {
        allowed.add(fences);
      }
    }
    return Intervals.cover(allowed, names);
  }

  /** The name of a fence as the bytes that intervals contain. */
  public static byte[] nameBytes(String fence) {
    return fence.getBytes(StandardCharsets.UTF_8);
  }

  @Override
  public String toString() {
    return Arrays.stream(Verb.values()).filter(this::allows).toList().toString();
  }
}
