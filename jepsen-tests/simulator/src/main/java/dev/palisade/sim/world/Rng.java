package dev.palisade.sim.world;

import dev.palisade.raft.SeededRandom;
import java.util.List;

/**
 * Pseudo-random numbers from a seed. The same on every machine, floating point included. Not
 * thread-safe.
 */
public final class Rng {

  private final SeededRandom bits;

  public Rng(long seed) {
    bits = new SeededRandom(seed);
  }

  /**
   * A generator whose numbers do not depend on how often other generators of the same seed are
   * used.
   */
  public static Rng of(long seed, String purpose) {
    return new Rng(SeededRandom.seedFor(seed, purpose));
  }

  public long next() {
    return bits.next();
  }

  /** 0 to {@code bound - 1}. */
  public int below(int bound) {
    return (int) ((next() >>> 33) % bound);
  }

  /** From {@code low} to {@code highExclusive - 1}. */
  public long between(long low, long highExclusive) {
    return low + (next() >>> 1) % (highExclusive - low);
  }

  /** Returns true with this probability. */
  public boolean chance(double probability) {
    return (next() >>> 11) * 0x1.0p-53 < probability;
  }

  /** Exponentially distributed with this mean, at most ten times it. */
  public long around(long mean) {
    double uniform = ((next() >>> 11) + 1) * 0x1.0p-53;
    // Math.log may give different results on different machines.
    return Math.min(10 * mean, (long) (-StrictMath.log(uniform) * mean));
  }

  public <T> T pick(List<T> choices) {
    return choices.get(below(choices.size()));
  }
}
