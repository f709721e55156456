package dev.palisade.cli.sweep;

import com.google.common.base.Throwables;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.sweep.Feature.Size;
import dev.palisade.cli.sweep.Timings.Cell;
import dev.palisade.cli.sweep.Timings.Cost;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Lets all subjects take short turns at one feature, so that a slow spell of the machine hits all
 * of them. Not thread-safe.
 */
final class Sweep implements AutoCloseable {
  /** For one turn. */
  static final Duration PATIENCE = Duration.ofMinutes(2);

  /** A turn repeats a short step for this long. */
  private static final Duration TURN = Duration.ofMillis(300);

  private final ExecutorService threads =
      Executors.newCachedThreadPool(Thread.ofPlatform().daemon().factory());
  private final Map<Feature, List<Subject>> subjectsOf = new EnumMap<>(Feature.class);
  private final Timings timings = new Timings();
  private final long seed;
  private final GlobalOptions options;
  private int turns;
  private boolean hasPalisadeFailed;

  Sweep(long seed, GlobalOptions options) {
    this.seed = seed;
    this.options = options;
  }

  Timings run(List<Feature> features, List<Subject> subjects, int rounds, Duration warmUp)
      throws InterruptedException {
    for (Feature feature : features) {
      findSubjects(feature, subjects);
    }
    List<Feature> ofTheStore =
        features.stream().filter(each -> each.counts == Size.KEYS_OF_THE_STORE).toList();
    List<Feature> others = features.stream().filter(each -> !ofTheStore.contains(each)).toList();
    // These come first, because everything else leaves keys and history in the store.
    for (int times : Timings.TIMES) {
      for (Feature feature : ofTheStore) {
        measure(feature, List.of(times), rounds);
      }
    }
    for (Feature feature : others) {
      warmUp(feature, warmUp);
    }
    for (Feature feature : others) {
      measure(feature, Timings.TIMES, rounds);
    }
    return timings;
  }

  boolean hasPalisadeFailed() {
    return hasPalisadeFailed;
  }

  /** Tries the smallest size, and keeps the subjects that have the feature. */
  private void findSubjects(Feature feature, List<Subject> subjects) throws InterruptedException {
    options.progress("trying " + feature + " …");
    List<Subject> found = new ArrayList<>();
    for (Subject subject : subjects) {
      if (turn(feature, subject, 1, Duration.ZERO).isPresent()) {
        found.add(subject);
      }
    }
    subjectsOf.put(feature, found);
  }

  private void warmUp(Feature feature, Duration each) throws InterruptedException {
    options.progress("warming up with " + feature + " …");
    for (Subject subject : subjectsOf.getOrDefault(feature, List.of())) {
      if (each.isPositive() && subject.through() != Subject.Interface.COMMAND) {
        var _ = turn(feature, subject, feature.usualSize(subject.through()), each);
      }
    }
  }

  private void measure(Feature feature, List<Integer> sizes, int rounds)
      throws InterruptedException {
    List<Subject> order = new ArrayList<>(subjectsOf.getOrDefault(feature, List.of()));
    for (int round = 1; round <= rounds; round++) {
      options.progress("%s, round %d of %d …".formatted(feature, round, rounds));
      for (int times : sizes) {
        for (Subject subject : order) {
          Cell cell = new Cell(feature, subject.through(), times, subject.cluster().system());
          turn(feature, subject, cell.size(), TURN).ifPresent(cost -> timings.add(cell, cost));
        }
      }
      Collections.reverse(order);
    }
  }

  /** Empty if the subject lacks the feature, or has failed. */
  private Optional<Cost> turn(Feature feature, Subject subject, int size, Duration atLeast)
      throws InterruptedException {
    String name = "sweep" + turns++;
    Future<Cost> turn = threads.submit(() -> time(feature, subject, size, name, atLeast));
    String failure;
    try {
      return Optional.of(turn.get(PATIENCE.plus(atLeast).toNanos(), TimeUnit.NANOSECONDS));
    } catch (ExecutionException e) {
      Throwable cause = Throwables.getRootCause(e);
      if (cause instanceof Store.Missing) {
        return Optional.empty();
      }
      failure = cause.toString();
    } catch (TimeoutException e) {
      turn.cancel(true);
      failure = "it did not end within " + PATIENCE.toSeconds() + " s";
    }
    String system = subject.cluster().system();
    options.note(
        "%s failed at %s of size %,d through %s: %s"
            .formatted(system, feature, size, subject.through(), failure));
    hasPalisadeFailed |= system.equals(Subject.PALISADE);
    return Optional.empty();
  }

  private Cost time(Feature feature, Subject subject, int size, String name, Duration atLeast)
      throws Exception {
    try (Work work = new Work(subject.cluster(), size, name, seed, threads)) {
      Feature.Step step = feature.prepare(subject.store(), work);
      long cpuBefore = subject.cluster().cpuNanos();
      long start = System.nanoTime();
      int steps = 0;
      long nanos;
      do {
        step.run();
        steps++;
        nanos = System.nanoTime() - start;
      } while (nanos < atLeast.toNanos() && feature.canRepeatItsStep());
      long cpu = subject.cluster().cpuNanos() - cpuBefore;
      work.check();
      return new Cost(nanos / 1e6 / steps, cpu / 1e6 / steps);
    }
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}
