package dev.palisade.client.internal.engine;

import java.util.random.RandomGenerator;

/**
 * Growing pauses with jitter between attempts. Each is about a third of the time since the first
 * attempt, so the client finds a new leader after at most a third more than the election took.
 */
final class Backoff {
  static final long FIRST_NANOS = 15_000_000;
  static final long LONGEST_NANOS = 250_000_000;

  private final RandomGenerator random;
  private long base = FIRST_NANOS;

  Backoff(RandomGenerator random) {
    this.random = random;
  }

  /** Returns 70 to 130 percent of a base that grows by half each time, up to the longest. */
  long nextNanos() {
    long pause = (long) (base * random.nextDouble(0.7, 1.3));
    base = Math.min(base + base / 2, LONGEST_NANOS);
    return Math.min(pause, LONGEST_NANOS);
  }

  /** Starts again with a short pause. */
  void reset() {
    base = FIRST_NANOS;
  }
}
