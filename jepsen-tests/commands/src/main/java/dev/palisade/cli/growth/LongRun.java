package dev.palisade.cli.growth;

import dev.palisade.cli.nodes.AdminPages;
import dev.palisade.cli.nodes.Scrape;
import dev.palisade.cli.rig.Puts;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.HdrHistogram.Recorder;

/** Keeps a cluster under full load, and reads the metrics of its nodes once a second. Used once. */
final class LongRun {
  private static final String SNAPSHOTS = "palisade_snapshot_duration_seconds_count";
  private static final double MIB = 1 << 20;

  private final MeasuredCluster cluster;
  private final AdminPages pages;
  private final List<String> adminEndpoints;
  private final Recorder latencies = new Recorder(2);
  private final Timeline timeline = new Timeline();
  private long sampledNanos;
  private double snapshots;

  LongRun(MeasuredCluster cluster, AdminPages pages) {
    this.cluster = cluster;
    this.pages = pages;
    adminEndpoints =
        cluster.statuses().stream().map(each -> each.adminEndpoint().orElseThrow()).toList();
  }

  /** The whole run as one point, its parts, and its seconds by background work. */
  List<Curve> run(Puts puts, int seconds, Consumer<String> progress)
      throws IOException, InterruptedException, TimeoutException {
    IntFunction<CompletionStage<?>> put = cluster.operation(puts);
    snapshots = sum(scrape(), SNAPSHOTS);
    sampledNanos = System.nanoTime();
    Point whole =
        cluster.measure(
            puts,
            seconds,
            slot -> timed(put, slot),
            (second, operations) -> {
              sample();
              progress.accept(
                  "time: %d of %d s, %,d puts/s".formatted(second, seconds, operations));
            });
    String title = String.format(Locale.ROOT, "Full load on %,d keys", puts.keys());
    return List.of(
        timeline.overTime(title),
        timeline.byBackground(),
        new Curve(
            "whole-run",
            "The same run as a whole",
            "seconds",
            Point.COLUMNS,
            List.of(whole.at(seconds))));
  }

  private CompletionStage<?> timed(IntFunction<CompletionStage<?>> put, int slot) {
    long began = System.nanoTime();
    return put.apply(slot)
        .thenRun(() -> latencies.recordValue((System.nanoTime() - began) / 1_000));
  }

  private void sample() {
    List<Scrape> now = scrape();
    double taken = sum(now, SNAPSHOTS);
    Timeline.Background background = Timeline.Background.NOTHING;
    if (taken > snapshots || sum(now, "palisade_thread_turn_seconds", "thread=\"snapshots\"") > 0) {
      background = Timeline.Background.SNAPSHOT;
    } else if (sum(now, "palisade_store_compactions") > 0) {
      background = Timeline.Background.COMPACTION;
    }
    snapshots = taken;
    double resident =
        now.stream().mapToDouble(each -> each.sum("process_resident_memory_bytes")).max().orElse(0);
    long nanos = System.nanoTime();
    timeline.add(
        new Timeline.Second(
            nanos - sampledNanos, latencies.getIntervalHistogram(), resident / MIB, background));
    sampledNanos = nanos;
  }

  /** Leaves out a node that does not answer; if it has ended, the measurement fails at its end. */
  private List<Scrape> scrape() {
    List<Scrape> all = new ArrayList<>();
    try {
      for (String endpoint : adminEndpoints) {
        pages.read(endpoint, "/metrics").ifPresent(page -> all.add(Scrape.of(0, page)));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // The loop ends with it.
    }
    return all;
  }

  private static double sum(List<Scrape> nodes, String name, String... labels) {
    return nodes.stream().mapToDouble(each -> each.sum(name, labels)).sum();
  }
}
