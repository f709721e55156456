package dev.palisade.raft;

/** SplitMix64 (Steele, Lea, Flood 2014): the same draws from the same seed, on every machine. */
public final class SeededRandom {
  private static final long GAMMA = 0x9E3779B97F4A7C15L;

  private long state;

  public SeededRandom(long seed) {
    state = seed;
  }

  /** The next 64 bits. */
  public long next() {
    state += GAMMA;
    return mix(state);
  }

  /** Another seed for each purpose. */
  public static long seedFor(long seed, String purpose) {
    long mixed = seed;
    for (int i = 0; i < purpose.length(); i++) {
      mixed = mix(mixed + GAMMA * purpose.charAt(i));
    }
    return mixed;
  }

  /** A draw of [0, bound). The bias of the remainder is negligible for the bounds used here. */
  public long below(long bound) {
    return Long.remainderUnsigned(next(), bound);
  }

  private static long mix(long z) {
    long first = (z ^ (z >>> 30)) * 0xBF58476D1CE4E5B9L;
    long second = (first ^ (first >>> 27)) * 0x94D049BB133111EBL;
    return second ^ (second >>> 31);
  }
}
