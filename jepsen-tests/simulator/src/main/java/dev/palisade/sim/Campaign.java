package dev.palisade.sim;

import dev.palisade.sim.fault.Profile;
import dev.palisade.sim.world.Pins;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/**
 * Runs many seeds, several in parallel. It ends after the last seed, when the caller stops it, or
 * when enough runs have failed.
 */
public final class Campaign {
  /** After this many failures, the campaign ends. */
  private static final int MOST_FAILURES = 10;

  private final Profile profile;
  private final Pins pins;
  private final Totals totals = new Totals();
  private final List<RunReport> failures = new ArrayList<>();

  public Campaign(Profile profile) {
    this(profile, Pins.NONE);
  }

  public Campaign(Profile profile, Pins pins) {
    this.profile = profile;
    this.pins = pins;
  }

  /** The totals so far; can be read while the campaign runs. */
  public Totals totals() {
    return totals;
  }

  /** The failed runs, by seed. */
  public synchronized List<RunReport> failures() {
    return failures.stream().sorted(Comparator.comparingLong(RunReport::seed)).toList();
  }

  /**
   * Runs the seeds [from, toExclusive).
   *
   * @param jobs threads
   * @param stop checked before each run; true ends the campaign
   */
  public void run(long from, long toExclusive, int jobs, BooleanSupplier stop)
      throws InterruptedException {
    AtomicLong next = new AtomicLong(from);
    Runnable worker =
        () -> {
          while (!stop.getAsBoolean() && hasFewFailures()) {
            long seed = next.getAndIncrement();
            if (seed >= toExclusive) {
              return;
            }
            add(Simulation.run(Scenario.of(seed, profile, pins), null));
          }
        };
    ExecutorService threads = Executors.newFixedThreadPool(jobs);
    try {
      List<Future<?>> workers = new ArrayList<>();
      for (int i = 0; i < jobs; i++) {
        workers.add(threads.submit(worker));
      }
      for (Future<?> each : workers) {
        each.get();
      }
    } catch (ExecutionException e) {
      throw new IllegalStateException("a run ended abnormally", e.getCause());
    } finally {
      threads.shutdownNow();
    }
  }

  private synchronized boolean hasFewFailures() {
    return failures.size() < MOST_FAILURES;
  }

  private synchronized void add(RunReport run) {
    totals.add(run);
    if (!run.isClean()) {
      failures.add(run);
    }
  }
}
