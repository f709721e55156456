package dev.palisade.cli.rig;

import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.ExitCode;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Option;

/** How many trials to run, and in how many clusters at a time. */
public final class TrialOptions {
  private static final long STAGGER_SECONDS = 8;

  @Option(
      names = "--trials",
      paramLabel = "N",
      defaultValue = "2",
      description = "Trials of each failure (default: ${DEFAULT-VALUE}).")
  private int trials = 2;

  @Option(
      names = "--jobs",
      paramLabel = "J",
      defaultValue = "3",
      description = "Clusters that run at the same time (default: ${DEFAULT-VALUE}).")
  private int jobs = 3;

  public int trials() {
    return trials;
  }

  /** Runs each task, which has a cluster of its own, and returns their results in order. */
  public <T> List<T> run(List<Callable<T>> tasks) throws InterruptedException {
    if (trials < 1 || jobs < 1) {
      throw new IllegalArgumentException(
          "--trials is %d and --jobs is %d; expected at least 1 for both".formatted(trials, jobs));
    }
    try (ExecutorService threads = Executors.newFixedThreadPool(jobs)) {
      try {
        List<T> results = new ArrayList<>();
        for (Future<T> each : submit(tasks, threads)) {
          results.add(each.get());
        }
        return results;
      } catch (ExecutionException e) {
        throw e.getCause() instanceof CommandFailed failed
            ? failed
            : new CommandFailed(ExitCode.ERROR, "a trial could not run: " + e.getCause());
      } finally {
        threads.shutdownNow();
      }
    }
  }

  /** New JVMs need much processor time, so the first clusters do not start at the same moment. */
  private <T> List<Future<T>> submit(List<Callable<T>> tasks, ExecutorService threads)
      throws InterruptedException {
    List<Future<T>> all = new ArrayList<>();
    for (Callable<T> task : tasks) {
      if (!all.isEmpty() && all.size() < jobs) {
        TimeUnit.SECONDS.sleep(STAGGER_SECONDS);
      }
      all.add(threads.submit(task));
    }
    return all;
  }
}
