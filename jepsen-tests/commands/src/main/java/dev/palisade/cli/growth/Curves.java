package dev.palisade.cli.growth;

import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.bench.LoadResult;
import dev.palisade.cli.nodes.AdminPages;
import dev.palisade.cli.rig.Puts;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeoutException;

/**
 * What each curve varies. Unless it says otherwise: three nodes with default settings, and {@link
 * Puts#STANDARD}. Not thread-safe.
 */
final class Curves {
  private static final List<Integer> IN_FLIGHT = List.of(1, 4, 16, 64, 256, 1_024);
  private static final List<Integer> AT_START = List.of(1, 64, 256);
  private static final int KEYS_OF_LONG_RUN = 1_000_000;

  /** The steady state begins after this many warm-ups: by default, in the third minute. */
  private static final int WARM_UPS_UNTIL_STEADY = 4;

  /**
   * How long and how large the measurements are.
   *
   * @param mostKeys points with more keys, revisions or entries are left out
   */
  record Plan(int seconds, int warmUpSeconds, int longSeconds, int mostKeys) {}

  private final GlobalOptions options;
  private final Plan plan;

  /** By operations in flight; two curves need them. */
  private final Map<Integer, Point> steady = new HashMap<>();

  Curves(GlobalOptions options, Plan plan) {
    this.options = options;
    this.plan = plan;
  }

  List<Curve> measure(Variable variable)
      throws IOException, InterruptedException, TimeoutException {
    return switch (variable) {
      case IN_FLIGHT -> List.of(inFlight());
      case START -> List.of(start());
      case KEYS -> List.of(keys());
      case VALUES -> List.of(values());
      case HISTORY -> List.of(history());
      case NODES -> List.of(nodes());
      case RESTART -> List.of(Restarts.measure(plan.mostKeys(), options::progress));
      case TIME -> time();
    };
  }

  private Curve inFlight() throws IOException, InterruptedException, TimeoutException {
    measureSteadyState();
    List<Curve.Row> rows = IN_FLIGHT.stream().map(level -> steady(level).at(level)).toList();
    return new Curve("in-flight", "Puts in flight", "in flight", Point.COLUMNS, rows);
  }

  private Point steady(int inFlight) {
    return Objects.requireNonNull(steady.get(inFlight), "measured before");
  }

  private void measureSteadyState() throws IOException, InterruptedException, TimeoutException {
    if (!steady.isEmpty()) {
      return;
    }
    try (MeasuredCluster cluster = MeasuredCluster.start()) {
      options.progress("in flight: warming up …");
      for (int second = 0; second < WARM_UPS_UNTIL_STEADY * plan.warmUpSeconds(); second++) {
        cluster.run(Puts.STANDARD.withInFlight(AT_START.get(second % AT_START.size())), 1);
      }
      for (int level : IN_FLIGHT) {
        options.progress("in flight: " + level + " …");
        steady.put(level, cluster.measure(Puts.STANDARD.withInFlight(level), plan.seconds()));
      }
    }
  }

  private Curve start() throws IOException, InterruptedException, TimeoutException {
    measureSteadyState();
    List<Curve.Row> rows = new ArrayList<>();
    for (int level : AT_START) {
      options.progress("start: " + level + " in flight …");
      try (MeasuredCluster cluster = MeasuredCluster.start()) {
        double first =
            cluster.run(Puts.STANDARD.withInFlight(level), plan.seconds()).operationsPerSecond();
        double later = steady(level).load().operationsPerSecond();
        rows.add(Curve.Row.of(level, first, later, 100 * first / Math.max(1, later)));
      }
    }
    return new Curve(
        "start",
        "The first %d seconds of new nodes".formatted(plan.seconds()),
        "in flight",
        List.of(
            new Curve.Column("first puts/s", 0, true),
            new Curve.Column("steady puts/s", 0, true),
            new Curve.Column("percent", 0, true)),
        rows);
  }

  private Curve keys() throws IOException, InterruptedException, TimeoutException {
    List<Curve.Row> rows = new ArrayList<>();
    try (MeasuredCluster cluster = MeasuredCluster.start()) {
      cluster.run(Puts.STANDARD.withKeys(GrowthCommand.LEAST_KEYS), plan.warmUpSeconds());
      for (int keys = GrowthCommand.LEAST_KEYS; keys <= plan.mostKeys(); keys *= 10) {
        options.progress(String.format(Locale.ROOT, "keys: %,d …", keys));
        cluster.fill(Puts.STANDARD.withKeys(keys));
        rows.add(cluster.measure(Puts.STANDARD.withKeys(keys), plan.seconds()).at(keys));
      }
    }
    return new Curve("keys", "Number of keys", "keys", Point.COLUMNS, rows);
  }

  /** With fewer in flight: 256 values of 64 KiB are more than one connection may have. */
  private Curve values() throws IOException, InterruptedException, TimeoutException {
    Puts puts = Puts.STANDARD.withInFlight(32);
    List<Curve.Row> rows = new ArrayList<>();
    try (MeasuredCluster cluster = MeasuredCluster.start()) {
      cluster.run(puts, plan.warmUpSeconds());
      for (int bytes : List.of(16, 128, 1 << 10, 8 << 10, 64 << 10)) {
        options.progress("values: " + bytes + " bytes …");
        // Twice as long, so that the files of the database are also merged meanwhile.
        rows.add(cluster.measure(puts.withValueBytes(bytes), 2 * plan.seconds()).at(bytes));
      }
    }
    return new Curve("values", "Size of values, 32 in flight", "bytes", Point.COLUMNS, rows);
  }

  /** One revision is the least history: the setting 0 keeps everything. */
  private Curve history() throws IOException, InterruptedException, TimeoutException {
    List<Curve.Row> rows = new ArrayList<>();
    for (int revisions : List.of(1, 100_000, 1_000_000)) {
      if (revisions <= plan.mostKeys()) {
        options.progress(String.format(Locale.ROOT, "history: %,d revisions …", revisions));
        rows.add(whenWarm(3, revisions).at(revisions));
      }
    }
    return new Curve("history", "History that is kept", "revisions", Point.COLUMNS, rows);
  }

  private Curve nodes() throws IOException, InterruptedException, TimeoutException {
    List<Curve.Row> rows = new ArrayList<>();
    for (int nodes : List.of(3, 5)) {
      options.progress("nodes: " + nodes + " …");
      rows.add(whenWarm(nodes, Math.min(Puts.STANDARD.keys(), plan.mostKeys())).at(nodes));
    }
    return new Curve("nodes", "Number of nodes", "nodes", Point.COLUMNS, rows);
  }

  /** Measures once the history is full, so that each put also drops an old version. */
  private Point whenWarm(int nodes, int revisions)
      throws IOException, InterruptedException, TimeoutException {
    try (MeasuredCluster cluster =
        MeasuredCluster.start(nodes, Map.of("keep-revisions", String.valueOf(revisions)))) {
      long puts = 0;
      for (int second = 0; second < plan.warmUpSeconds() || puts < revisions; second++) {
        LoadResult result = cluster.run(Puts.STANDARD, 1);
        if (result.latencies().getTotalCount() == 0) {
          throw new CommandFailed(ExitCode.UNHEALTHY, "no put succeeds: " + result.errors());
        }
        puts += result.latencies().getTotalCount();
      }
      return cluster.measure(Puts.STANDARD, plan.seconds());
    }
  }

  private List<Curve> time() throws IOException, InterruptedException, TimeoutException {
    Puts puts = Puts.STANDARD.withKeys(Math.min(KEYS_OF_LONG_RUN, plan.mostKeys()));
    try (MeasuredCluster cluster = MeasuredCluster.start();
        AdminPages pages = AdminPages.withoutTls(options.timeout())) {
      options.progress(String.format(Locale.ROOT, "time: writing %,d keys …", puts.keys()));
      cluster.fill(puts);
      return new LongRun(cluster, pages).run(puts, plan.longSeconds(), options::progress);
    }
  }
}
