package dev.palisade.cli.storm;

/**
 * What a trigger really did. A drill passes only if its trigger has disturbed the cluster.
 *
 * @param sentence the evidence, for or against
 */
record Effect(boolean hasDisturbed, String sentence) {

  /** Clients share the processors with the nodes, so they may make fewer calls than planned. */
  static Effect ofLoad(double madePerSecond, double capacity) {
    return new Effect(
        madePerSecond > capacity,
        "clients made %.0f calls per second, at a capacity of %.0f"
            .formatted(madePerSecond, capacity));
  }

  static Effect ofKill(long termBefore, long termAfter) {
    return new Effect(
        termAfter > termBefore,
        "the term was %d before the kill, and %d after it".formatted(termBefore, termAfter));
  }

  /** {@code what} follows the number, as in "12 ranges were read". */
  static Effect ofCount(long count, String what) {
    return new Effect(count > 0, count + " " + what);
  }
}
