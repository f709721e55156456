package dev.palisade.cli.compare;

import dev.palisade.cli.bench.ResultTable;
import dev.palisade.cli.driver.DriverPlan;
import dev.palisade.cli.driver.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** A comparison as a page. */
final class CompareMarkdown {
  private static final String PAGE =
      """
      # Palisade and other systems under the same load

      %s
      Each system ran as three nodes on the loopback address of this machine, which they \
      shared with the load. The systems took turns for %d rounds. Each began with fresh \
      data, %,d keys of %d bytes, %d s of warm-up for puts and %d s for other operations, \
      and %d s at each level. \
      The load is a closed loop, which keeps a fixed number of operations in flight. \
      The figures are medians over the rounds.

      ![Throughput against p99 latency](%s)

      ## Results

      %s
      ## Ratios

      Operations a second of `palisade` divided by those of the other system: above 1, \
      Palisade is faster. Compare the guarantees, too.

      %s
      ## Probes

      Measured in the same run: the time that the disk needs to make a write durable, and the \
      cost of a gRPC call to a process that does nothing.

      %s
      ## Systems

      %s""";

  private record Level(Operation operation, int inFlight) {}

  private record Probe(String title, double perSecond, double p50Millis, double p99Millis) {}

  private CompareMarkdown() {}

  /**
   * The whole page.
   *
   * @param picture the file name of the picture, which is in the same folder as the page
   */
  static String of(Comparison comparison, String picture) {
    DriverPlan plan = comparison.plan();
    return String.format(
        Locale.ROOT,
        PAGE,
        machine(comparison),
        comparison.rounds(),
        plan.keys(),
        plan.valueBytes(),
        plan.putWarmUpSeconds(),
        plan.warmUpSeconds(),
        plan.seconds(),
        picture,
        results(comparison),
        ratios(comparison),
        probes(comparison),
        CompareTable.systems(comparison).markdown());
  }

  private static String machine(Comparison comparison) {
    return new ResultTable<>(List.copyOf(comparison.machine().facts().entrySet()))
        .column("machine", Map.Entry::getKey)
        .column("", Map.Entry::getValue)
        .markdown();
  }

  private static String results(Comparison comparison) {
    return new ResultTable<>(comparison.rowsOfSystems())
        .column("operation", Results.Row::operation)
        .column("in flight", Results.Row::inFlight)
        .column("system", Results.Row::system)
        .figure("ops/s", "%,.0f", Results.Row::operationsPerSecond)
        .column(
            "lowest to highest",
            row -> String.format(Locale.ROOT, "%,.0f to %,.0f", row.lowest(), row.highest()))
        .figure("p50 ms", "%.2f", Results.Row::p50Millis)
        .figure("p99 ms", "%.2f", Results.Row::p99Millis)
        .figure("p99.9 ms", "%.2f", Results.Row::p999Millis)
        .column("errors", Results.Row::errors)
        .column("guarantee", comparison::guarantee)
        .markdown();
  }

  private static String ratios(Comparison comparison) {
    List<Level> levels = new ArrayList<>();
    for (Operation operation : comparison.plan().operations()) {
      comparison.plan().levels(operation).forEach(each -> levels.add(new Level(operation, each)));
    }
    ResultTable<Level> table =
        new ResultTable<>(levels)
            .column("operation", Level::operation)
            .column("in flight", Level::inFlight);
    for (Participant system : comparison.systems()) {
      table.column(system.title(), at -> comparison.ratio(system, at.operation(), at.inFlight()));
    }
    return table.markdown();
  }

  private static String probes(Comparison comparison) {
    List<Probe> probes = new ArrayList<>();
    for (SyncProbe.Cost cost : comparison.syncs().costs()) {
      String title = "write and fdatasync of " + cost.bytes() + " bytes";
      probes.add(new Probe(title, cost.syncsPerSecond(), cost.p50Millis(), cost.p99Millis()));
    }
    for (Results.Row row : comparison.results().rows(EchoContender.NAME, Operation.put)) {
      String title = "gRPC echo, " + row.inFlight() + " in flight";
      probes.add(new Probe(title, row.operationsPerSecond(), row.p50Millis(), row.p99Millis()));
    }
    return new ResultTable<>(probes)
        .column("probe", Probe::title)
        .figure("a second", "%,.0f", Probe::perSecond)
        .figure("p50 ms", "%.2f", Probe::p50Millis)
        .figure("p99 ms", "%.2f", Probe::p99Millis)
        .markdown();
  }
}
