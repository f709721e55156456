package dev.palisade.cli.overhead;

import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.base.OptionRange;
import dev.palisade.cli.bench.ResultTable;
import dev.palisade.cli.output.Json;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures how much throughput a feature costs. */
@Command(
    name = "overhead",
    description = {
      "Measure how much throughput metrics, traces and TLS cost.",
      "",
      "Starts a temporary cluster of three processes on this machine, and a second one for TLS."
          + " Keeps 256 puts in flight, and switches the feature on and off several times a second,"
          + " so that other work on the machine affects both sides alike. RATIO is the throughput"
          + " with the feature divided by that without it: the mean of the rounds, and its standard"
          + " error. Nodes send traces seconds after the calls, so the processor time of those"
          + " threads is subtracted; this needs Linux. Counting for metrics is always on, so RATIO"
          + " shows only what scraping costs."
    })
public final class OverheadCommand implements Callable<Integer> {
  private static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(125);

  private final GlobalOptions options;

  @Option(
      names = "--of",
      split = ",",
      paramLabel = "FEATURE,…",
      defaultValue = "metrics,traces,tls",
      description =
          "What to measure: metrics (each node is scraped once a second), traces (one call in a"
              + " hundred is traced), tls, or nothing, which shows the noise (default:"
              + " ${DEFAULT-VALUE}).")
  private List<OverheadLoad.Feature> features = new ArrayList<>();

  @Option(
      names = "--rounds",
      paramLabel = "N",
      defaultValue = "5",
      description = "Rounds for each feature, at least 2 (default: ${DEFAULT-VALUE}).")
  private int rounds;

  @Option(
      names = "--seconds",
      paramLabel = "S",
      defaultValue = "16",
      description = "How long a round takes (default: ${DEFAULT-VALUE}).")
  private int seconds;

  @Option(
      names = "--warm-up",
      paramLabel = "S",
      defaultValue = "30",
      description =
          "Seconds of load with a feature before its first round (default: ${DEFAULT-VALUE}).")
  private int warmUpSeconds;

  /** Puts a second. */
  record Round(double without, double with) {
    double ratio() {
      return with / without;
    }
  }

  /** At least two rounds of one feature. */
  record Result(OverheadLoad.Feature feature, List<Round> rounds) {
    long without() {
      return Math.round(rounds.stream().mapToDouble(Round::without).average().orElseThrow());
    }

    long with() {
      return Math.round(rounds.stream().mapToDouble(Round::with).average().orElseThrow());
    }

    double ratio() {
      return rounds.stream().mapToDouble(Round::ratio).average().orElseThrow();
    }

    double standardError() {
      double mean = ratio();
      double squares = rounds.stream().mapToDouble(each -> Math.pow(each.ratio() - mean, 2)).sum();
      return Math.sqrt(squares / (rounds.size() - 1) / rounds.size());
    }
  }

  /** With the options of all commands. */
  public OverheadCommand(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public Integer call() throws IOException, InterruptedException, TimeoutException {
    OptionRange.check("--rounds", rounds, 2, 1_000);
    OptionRange.check("--seconds", seconds, 1, 3_600);
    OptionRange.check("--warm-up", warmUpSeconds, 0, 3_600);
    List<Result> results = new ArrayList<>();
    try (OverheadLoad load = new OverheadLoad()) {
      for (OverheadLoad.Feature feature : features) {
        results.add(measure(load, feature));
      }
    }
    ResultTable<Result> table = table(results);
    options.show(() -> Json.object().put("features", table.json()), table.text()::toString);
    return ExitCode.OK;
  }

  private Result measure(OverheadLoad load, OverheadLoad.Feature feature)
      throws IOException, InterruptedException, TimeoutException {
    options.progress(feature + ": warming up …");
    load.warmUp(feature, TimeUnit.SECONDS.toNanos(warmUpSeconds));
    List<Round> measured = new ArrayList<>();
    for (int round = 1; round <= rounds; round++) {
      options.progress("%s: round %d of %d …".formatted(feature, round, rounds));
      double without = 0;
      double with = 0;
      int pairs = (int) (TimeUnit.SECONDS.toNanos(seconds) / SLICE_NANOS / 2);
      long deferredBefore = load.deferredNanos(feature);
      for (int pair = 0; pair < pairs; pair++) {
        // In a fixed order, periodic work such as a snapshot could always hit the same side.
        boolean isFirst = ThreadLocalRandom.current().nextBoolean();
        with += isFirst ? load.putsPerSecond(feature, SLICE_NANOS) : 0;
        without += load.putsPerSecond(OverheadLoad.Feature.nothing, SLICE_NANOS);
        with += isFirst ? 0 : load.putsPerSecond(feature, SLICE_NANOS);
      }
      double available = (double) pairs * SLICE_NANOS * Runtime.getRuntime().availableProcessors();
      double deferred = (load.deferredNanos(feature) - deferredBefore) / available;
      measured.add(new Round(without / pairs, with / pairs * (1 - deferred)));
    }
    load.requireEvidenceOf(feature);
    return new Result(feature, measured);
  }

  private static ResultTable<Result> table(List<Result> results) {
    return new ResultTable<>(results)
        .column("feature", "feature", each -> each.feature().name())
        .column("puts/s without", "without", Result::without)
        .column("puts/s with", "with", Result::with)
        .column(
            "ratio",
            each -> String.format(Locale.ROOT, "%.3f ± %.3f", each.ratio(), each.standardError()))
        .field("ratio", Result::ratio)
        .field("standard_error", Result::standardError)
        .field("rounds", each -> each.rounds().stream().map(Round::ratio).toList());
  }
}
