package dev.palisade.sim.mutant;

import dev.palisade.sim.world.Pins;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Simulates each mutant with one seed after another until an oracle detects it. */
public final class MutantHunt {
  /**
   * The result for one mutant.
   *
   * @param oracle the oracle that detected it; null if none did
   * @param seeds the number of simulated seeds, including the last one
   */
  public record Caught(Mutant mutant, @Nullable String oracle, long seeds) {}

  private final long firstSeed;
  private final long mostSeeds;

  /** Tries seeds from {@code firstSeed} on, at most {@code mostSeeds} for each mutant. */
  public MutantHunt(long firstSeed, long mostSeeds) {
    this.firstSeed = firstSeed;
    this.mostSeeds = mostSeeds;
  }

  /**
   * Hunts all mutants, several in parallel.
   *
   * @param listener gets each result when it is ready, one at a time
   * @return the results in the order of the mutants
   */
  public List<Caught> run(List<Mutant> mutants, int jobs, Consumer<Caught> listener)
      throws InterruptedException {
    List<Callable<Caught>> hunts = new ArrayList<>();
    for (Mutant mutant : mutants) {
      hunts.add(
          () -> {
            Caught caught = hunt(mutant);
            synchronized (listener) {
              listener.accept(caught);
            }
            return caught;
          });
    }
    ExecutorService threads = Executors.newFixedThreadPool(jobs);
    try {
      List<Caught> all = new ArrayList<>();
      for (Future<Caught> each : threads.invokeAll(hunts)) {
        all.add(each.get());
      }
      return all;
    } catch (ExecutionException e) {
      throw new IllegalStateException("a hunt ended abnormally: " + e.getCause(), e.getCause());
    } finally {
      threads.shutdownNow();
    }
  }

  /** A {@link Probe} that runs the mutant with the mutant's profile and settings. Thread-safe. */
  public static Function<String, String> probe(Mutant mutant) {
    return probe(mutant, Pins.NONE);
  }

  /** The same with pins that override the mutant's. */
  public static Function<String, String> probe(Mutant mutant, Pins overrides) {
    Function<String, String> probe = new MutantWorld(MutantCompiler.compile(mutant)).probe();
    return question ->
        probe.apply(question + " " + mutant.profile() + " " + mutant.pins().and(overrides));
  }

  /** Hunts one mutant. */
  public Caught hunt(Mutant mutant) {
    Function<String, String> probe = probe(mutant);
    for (long tried = 1; tried <= mostSeeds; tried++) {
      String oracle = probe.apply(Probe.ORACLE + (firstSeed + tried - 1));
      if (!oracle.isEmpty()) {
        return new Caught(mutant, oracle, tried);
      }
    }
    return new Caught(mutant, null, mostSeeds);
  }
}
