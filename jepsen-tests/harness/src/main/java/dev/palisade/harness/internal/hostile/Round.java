package dev.palisade.harness.internal.hostile;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;

/** The part of an attack that is repeated. */
interface Round {
  /**
   * Runs the attack once. Takes a few seconds at most, and ends soon after its thread is
   * interrupted.
   */
  void run(Victims victims, RandomGenerator rng) throws InterruptedException;

  /** Whether {@link #cleanUp} has work to do. */
  default boolean needsCleanUp() {
    return false;
  }

  /** Removes what the attack wrote to the store; by default there is nothing to remove. */
  default void cleanUp(Victims victims) throws InterruptedException {}

  /** Runs the next of these each time. They must not need a cleanup. */
  static Round inTurn(List<Round> rounds) {
    AtomicInteger turn = new AtomicInteger();
    return (victims, rng) -> rounds.get(turn.getAndIncrement() % rounds.size()).run(victims, rng);
  }
}
