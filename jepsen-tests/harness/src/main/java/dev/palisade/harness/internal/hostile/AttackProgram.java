package dev.palisade.harness.internal.hostile;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The process of an attack. It prints a line when it begins, repeats its round until the standard
 * input ends, and then removes what it wrote to the store. The exit code is 0 if both succeeded.
 */
public final class AttackProgram {
  private AttackProgram() {}

  /**
   * Arguments: the name of the attack, the seed, and the nodes as {@link Victim} writes them,
   * separated by commas.
   */
  public static void main(String[] arguments) throws InterruptedException {
    Round round = round(arguments[0]);
    SplittableRandom rng = new SplittableRandom(Long.parseLong(arguments[1]));
    List<Victim> nodes = Arrays.stream(arguments[2].split(",", -1)).map(Victim::parse).toList();
    Thread attacker = Thread.currentThread();
    AtomicBoolean stopped = new AtomicBoolean();
    Thread.ofPlatform().daemon().name("input").start(() -> awaitEnd(round, attacker, stopped));
    try (Victims victims = new Victims(nodes)) {
      victims.status(nodes.getFirst()); // The first call of a JVM takes long.
      System.out.println("attacking");
      attack(round, victims, rng, stopped);
      Thread.interrupted(); // The interrupt was for the attack and must not end the cleanup early.
      victims.hangUp();
      round.cleanUp(victims);
    }
  }

  /** Repeats the round until the attack is stopped, which interrupts the current round. */
  private static void attack(
      Round round, Victims victims, SplittableRandom rng, AtomicBoolean stopped) {
    try {
      while (!stopped.get()) {
        round.run(victims, rng);
      }
    } catch (InterruptedException e) {
      // Only a stop interrupts.
    } catch (RuntimeException e) {
      if (!stopped.get()) {
        throw e;
      }
    }
  }

  private static void awaitEnd(Round round, Thread attacker, AtomicBoolean stopped) {
    try {
      while (System.in.read() >= 0) {
        // The input contains nothing; only its end matters.
      }
    } catch (IOException ended) {
      // An unreadable input counts as ended.
    }
    if (!round.needsCleanUp()) {
      Runtime.getRuntime().halt(0); // Closing thousands of channels would take seconds.
    }
    stopped.set(true);
    attacker.interrupt();
  }

  private static Round round(String name) {
    return switch (name) {
      case "large-answers" -> new LargeAnswers();
      case "deaf-streams" ->
          Round.inTurn(List.of(new DeafStreams(), Crowds.ofStreams(), Crowds.ofConnections()));
      case "oversized-batches" -> new OversizedBatches();
      case "scans" -> new Scans();
      case "garbage" -> new Garbage();
      case "hoarding" -> new Hoarding();
      case "nonsense" -> new Nonsense();
      case "strangers" -> new Strangers();
      default -> throw new IllegalArgumentException("unknown attack '" + name + "'");
    };
  }
}
