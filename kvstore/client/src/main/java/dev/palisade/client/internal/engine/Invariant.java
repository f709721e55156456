package dev.palisade.client.internal.engine;

/** Checks invariants of the engine. A broken invariant is a defect of the client. */
final class Invariant {
  private Invariant() {}

  /** Throws an {@link IllegalStateException} that names the rule and both values. */
  static void check(boolean holds, String rule, Object left, Object right) {
    if (!holds) {
      throw broken(rule, left, right);
    }
  }

  /** As above, for numbers: boxes them only if the invariant is broken. */
  static void check(boolean holds, String rule, long left, long right) {
    if (!holds) {
      throw broken(rule, left, right);
    }
  }

  private static IllegalStateException broken(String rule, Object left, Object right) {
    return new IllegalStateException(
        "broken invariant of the client: %s (%s, %s)".formatted(rule, left, right));
  }
}
