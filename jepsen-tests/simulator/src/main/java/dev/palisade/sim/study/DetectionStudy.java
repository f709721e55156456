package dev.palisade.sim.study;

import dev.palisade.sim.fault.GrayFault;
import dev.palisade.sim.study.DetectionTrial.Result;
import dev.palisade.sim.study.DetectionTrial.Setup;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;

/**
 * Runs trials of every kind of partial failure at several loads and cluster sizes, and counts how
 * soon each detector names the failure and whom it accuses falsely. The same seeds give the same
 * counts.
 */
public final class DetectionStudy {
  /**
   * The loads in percent, each with the factor by which everything slows down: 1 / (1 - load), as
   * in a queue.
   */
  private static final Map<Integer, Integer> LOADS = new TreeMap<>(Map.of(10, 1, 50, 2, 95, 20));

  private static final List<Integer> SIZES = List.of(3, 5);
  private static final long HOUR_NANOS = 3_600_000_000_000L;

  /** How long one run watches a healthy cluster. */
  private static final long HEALTHY_NANOS = HOUR_NANOS * 25 / 60;

  /** The results of one detector for one kind of failure. */
  public static final class Cell {
    private final List<Long> namedNanos = new ArrayList<>();
    private int trials;
    private int falselyAccused;
    private double nodeHours;
    private final TreeMap<String, Integer> accusations = new TreeMap<>();

    synchronized void add(Result result, Setup setup) {
      trials++;
      falselyAccused += result.falselyAccused.size();
      result.falselyAccused.forEach(
          each -> accusations.merge(each.replaceAll(" .*", ""), 1, Integer::sum));
      nodeHours +=
          (double) setup.nodes()
              * (DetectionTrial.BEFORE_NANOS + setup.watchedNanos())
              / HOUR_NANOS;
      if (result.namedNanos >= 0) {
        namedNanos.add(result.namedNanos);
      }
    }

    public synchronized int trials() {
      return trials;
    }

    /** The share of trials in which the failure was named within this time. */
    public synchronized double namedWithin(long nanos) {
      return trials == 0
          ? 0
          : (double) namedNanos.stream().filter(each -> each <= nanos).count() / trials;
    }

    /** The time until the failure was named, in seconds, in this share of the trials that did. */
    public synchronized double secondsAt(double share) {
      if (namedNanos.isEmpty()) {
        return Double.NaN;
      }
      List<Long> sorted = namedNanos.stream().sorted().toList();
      return sorted.get((int) Math.min(sorted.size() - 1.0, share * sorted.size())) / 1e9;
    }

    /** The trials in which the failure was never named. */
    public synchronized int missed() {
      return trials - namedNanos.size();
    }

    public synchronized int falselyAccused() {
      return falselyAccused;
    }

    public synchronized double nodeHours() {
      return nodeHours;
    }

    /** Whom or what it accused falsely, and how often. */
    public synchronized String accusations() {
      return accusations.toString();
    }
  }

  private final EnumMap<GrayFault.Kind, EnumMap<DetectorKind, Cell>> cells =
      new EnumMap<>(GrayFault.Kind.class);

  /** Palisade's detectors in healthy clusters, by load in percent. */
  private final TreeMap<Integer, Cell> healthy = new TreeMap<>();

  /** Palisade's detectors in all trials with a failure, by load in percent. */
  private final TreeMap<Integer, Cell> failing = new TreeMap<>();

  public DetectionStudy() {
    for (GrayFault.Kind kind : GrayFault.Kind.values()) {
      EnumMap<DetectorKind, Cell> row = new EnumMap<>(DetectorKind.class);
      DetectorKind.all().forEach(each -> row.put(each, new Cell()));
      cells.put(kind, row);
    }
    LOADS.keySet().forEach(load -> healthy.put(load, new Cell()));
    LOADS.keySet().forEach(load -> failing.put(load, new Cell()));
  }

  /** The results by kind of failure and detector. */
  public Map<GrayFault.Kind, EnumMap<DetectorKind, Cell>> cells() {
    return cells;
  }

  /** The results of Palisade's detectors for all kinds of failure, by load in percent. */
  public Map<Integer, Cell> failing() {
    return failing;
  }

  /** The results of healthy clusters by load in percent. */
  public Map<Integer, Cell> healthy() {
    return healthy;
  }

  /**
   * Runs the seeds [from, toExclusive): for each, every kind at every load and size, and one
   * healthy cluster at each load for 25 minutes.
   *
   * @param jobs threads
   * @param stop checked before each trial; true ends the study
   */
  public void run(long from, long toExclusive, int jobs, BooleanSupplier stop)
      throws InterruptedException {
    ExecutorService threads = Executors.newFixedThreadPool(jobs);
    try {
      for (long seed = from; seed < toExclusive && !stop.getAsBoolean(); seed++) {
        long now = seed;
        long round = seed - from + 1;
        List<Future<?>> trials = new ArrayList<>();
        LOADS.forEach(
            (load, busyness) -> {
              for (int nodes : SIZES) {
                for (GrayFault.Kind kind : GrayFault.Kind.values()) {
                  Setup setup =
                      new Setup(kind, nodes, busyness, now, DetectionTrial.watchedNanos(kind));
                  trials.add(threads.submit(() -> add(setup, load, stop)));
                }
              }
              // At the highest load, four rounds have each size with and without free processors.
              int size = SIZES.get(Math.floorMod(round, SIZES.size()));
              boolean isStarved = busyness >= 20 && round % 4 >= 2;
              Setup quiet = new Setup(null, size, busyness, now, HEALTHY_NANOS, isStarved);
              trials.add(threads.submit(() -> addHealthy(quiet, load, stop)));
            });
        for (Future<?> each : trials) {
          each.get();
        }
      }
    } catch (ExecutionException e) {
      throw new IllegalStateException("a trial ended abnormally", e.getCause());
    } finally {
      threads.shutdownNow();
    }
  }

  private void add(Setup setup, int load, BooleanSupplier stop) {
    GrayFault.Kind kind = setup.kind();
    if (kind != null && !stop.getAsBoolean()) {
      Map<DetectorKind, Result> results = DetectionTrial.run(setup);
      results.forEach((each, result) -> cell(kind, each).add(result, setup));
      Objects.requireNonNull(failing.get(load))
          .add(Objects.requireNonNull(results.get(DetectorKind.PALISADE)), setup);
    }
  }

  private Cell cell(GrayFault.Kind kind, DetectorKind contender) {
    return Objects.requireNonNull(Objects.requireNonNull(cells.get(kind)).get(contender));
  }

  private void addHealthy(Setup setup, int load, BooleanSupplier stop) {
    Cell cell = healthy.get(load);
    if (cell != null && !stop.getAsBoolean()) {
      Result result = DetectionTrial.run(setup).get(DetectorKind.PALISADE);
      if (result != null) {
        cell.add(result, setup);
      }
    }
  }
}
