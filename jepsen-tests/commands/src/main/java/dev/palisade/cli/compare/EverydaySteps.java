package dev.palisade.cli.compare;

import dev.palisade.cli.bench.LoadResult;
import dev.palisade.cli.rig.ProcessUse;
import dev.palisade.cli.rig.RigCluster;
import dev.palisade.cli.rig.TemporaryFolder;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.HdrHistogram.Histogram;

/**
 * A new cluster rests, gets a light load, warms up under a full one, and gets the light one again.
 */
final class EverydaySteps implements Scenario.Steps {
  private static final int LIGHT_RATE = 100;
  private static final int BUSY_RATE = 500;
  private static final int CALLERS = 256;

  private final Duration phase;
  private boolean isClientWarm;

  EverydaySteps(int seconds) {
    phase = Duration.ofSeconds(seconds);
  }

  @Override
  public List<Figure> turn(
      EtcdApiContender system, TemporaryFolder folder, Consumer<String> progress)
      throws IOException, InterruptedException {
    List<Figure> figures = new ArrayList<>();
    Consumer<Figure> report =
        each -> {
          figures.add(each);
          progress.accept(each.title() + ": " + Figure.text(each.value()));
        };
    try {
      if (!isClientWarm) {
        progress.accept("warming up the client");
        warmUpClient(system);
      }
      long start = System.nanoTime();
      RigCluster cluster = start(system, folder);
      try (EverydayCalls calls = new EverydayCalls(cluster)) {
        report.accept(Figure.secondsSince(start, "start", "from the start to the first put"));
        measureNew(cluster, calls, report);
        measureWarm(cluster, calls, report);
        report.accept(
            new Figure(Figure.FAILED_CALLS, "calls that failed", (double) calls.failed()));
      }
    } catch (TimeoutException | CompletionException e) {
      throw new IOException(e.getMessage(), e);
    }
    return figures;
  }

  private static RigCluster start(EtcdApiContender system, TemporaryFolder folder)
      throws IOException, InterruptedException {
    return system.nodes().setup().asEtcdIsRun().withEtcdApi().startIn(folder);
  }

  /** On a cluster of its own; otherwise the first figures would be those of this JVM. */
  private void warmUpClient(EtcdApiContender system)
      throws IOException, InterruptedException, TimeoutException {
    try (TemporaryFolder folder = TemporaryFolder.create();
        EverydayCalls calls = new EverydayCalls(start(system, folder))) {
      var _ = calls.withoutPause(CALLERS, phase.multipliedBy(2));
      var _ = calls.updatesAt(BUSY_RATE, phase);
    }
    isClientWarm = true;
  }

  private void measureNew(RigCluster cluster, EverydayCalls calls, Consumer<Figure> report)
      throws IOException, InterruptedException, TimeoutException {
    Thread.sleep(phase.dividedBy(2));
    report.accept(new Figure("idle_mib", "own memory when idle, MiB", ownMib(cluster)));
    report.accept(
        new Figure(
            "new_p99_ms",
            "new, 100 a second: p99 of updates, ms",
            calls.updatesAt(LIGHT_RATE, phase).millisAt(99)));
    report.accept(
        new Figure(
            "new_p50_ms",
            "then 500 a second: p50 of updates, ms",
            calls.updatesAt(BUSY_RATE, phase).millisAt(50)));
    report.accept(new Figure("loaded_mib", "own memory after that, MiB", ownMib(cluster)));
  }

  private void measureWarm(RigCluster cluster, EverydayCalls calls, Consumer<Figure> report)
      throws IOException, InterruptedException, TimeoutException {
    var _ = calls.withoutPause(CALLERS, phase.multipliedBy(3));
    report.accept(
        new Figure(
            "calls_per_second",
            "warm, 256 callers: calls a second",
            calls.withoutPause(CALLERS, phase)));
    Histogram events = calls.eventNanos();
    for (int percentile : new int[] {50, 99}) {
      report.accept(
          new Figure(
              "event_p%d_ms".formatted(percentile),
              "meanwhile: p%d from an update to its event, ms".formatted(percentile),
              events.getValueAtPercentile(percentile) / 1e6));
    }

    double before = cpuPercentOfPhase(cluster);
    LoadResult updates = calls.updatesAt(LIGHT_RATE, phase);
    double after = cpuPercentOfPhase(cluster);
    report.accept(
        new Figure("warm_p50_ms", "warm, 100 a second: p50 of updates, ms", updates.millisAt(50)));
    report.accept(
        new Figure("warm_cpu_percent", "warm, 100 a second: CPU, % of a core", after - before));

    Thread.sleep(phase.dividedBy(2));
    report.accept(
        new Figure(
            "idle_cpu_percent",
            "idle again: CPU, % of a core",
            2 * (cpuPercentOfPhase(cluster) - after)));
  }

  /** The time that a node has computed since its start, as a percentage of one phase. */
  private double cpuPercentOfPhase(RigCluster cluster) throws IOException {
    double nanos = 0;
    for (ProcessHandle node : cluster.processes()) {
      nanos += ProcessUse.cpuNanos(node.pid());
    }
    return 100 * nanos / phase.toNanos() / cluster.processes().size();
  }

  private static double ownMib(RigCluster cluster) throws IOException {
    double bytes = 0;
    for (ProcessHandle node : cluster.processes()) {
      bytes += ProcessUse.ownResidentBytes(node.pid());
    }
    return bytes / (1 << 20) / cluster.processes().size();
  }
}
