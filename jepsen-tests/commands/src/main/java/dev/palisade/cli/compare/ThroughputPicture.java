package dev.palisade.cli.compare;

import dev.palisade.cli.driver.Operation;
import dev.palisade.cli.rig.Chart;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Draws throughput (x) against p99 latency (y), both logarithmic, as SVG: a panel for each
 * operation, a line for each system, and a point for each level, labelled with the operations in
 * flight. Lower right is better.
 */
final class ThroughputPicture {
  private ThroughputPicture() {}

  /** The picture of all systems that were run. */
  static String of(Comparison comparison) {
    Chart chart = new Chart(360, 200, 2);
    for (Operation operation : comparison.plan().operations()) {
      List<Results.Row> shown =
          comparison.rowsOfSystems().stream().filter(row -> row.operation() == operation).toList();
      LogScale x = LogScale.over(shown.stream().map(Results.Row::operationsPerSecond).toList());
      LogScale y = LogScale.over(shown.stream().map(Results.Row::p99Millis).toList());
      chart.panel(
          x.axis("operations a second"),
          y.axis(operation + ": p99 ms"),
          comparison.systems().stream()
              .map(system -> dots(comparison.results().rows(system.title(), operation), x, y))
              .toList());
    }
    chart.legend(
        comparison.systems().stream()
            .map(system -> system.title() + (comparison.hasNothingOf(system) ? " (not run)" : ""))
            .toList(),
        "Lower right is better. Numbers next to the points: operations in flight.");
    return chart.svg();
  }

  private static List<Chart.Dot> dots(List<Results.Row> rows, LogScale x, LogScale y) {
    return rows.stream()
        .filter(row -> row.operationsPerSecond() > 0 && row.p99Millis() > 0)
        .map(
            row ->
                new Chart.Dot(
                    x.share(row.operationsPerSecond()),
                    y.share(row.p99Millis()),
                    Integer.toString(row.inFlight()),
                    tooltip(row)))
        .toList();
  }

  private static String tooltip(Results.Row row) {
    return String.format(
        Locale.ROOT,
        "%s, %d in flight: %,.0f ops/s, p99 %.2f ms",
        row.system(),
        row.inFlight(),
        row.operationsPerSecond(),
        row.p99Millis());
  }

  /** From one 1, 2 or 5 times a power of ten to another. */
  private record LogScale(double from, double to) {
    private static final int[] STEPS = {1, 2, 5};

    static LogScale over(List<Double> values) {
      List<Double> positive = values.stream().filter(value -> value > 0).toList();
      double least = positive.stream().mapToDouble(Double::doubleValue).min().orElse(1);
      double most = positive.stream().mapToDouble(Double::doubleValue).max().orElse(10);
      List<Double> marks = marks(least, most);
      double from = marks.stream().filter(mark -> mark <= least).toList().getLast();
      double to = marks.stream().filter(mark -> mark > most).findFirst().orElseThrow();
      return new LogScale(from, to);
    }

    Chart.Axis axis(String title) {
      return new Chart.Axis(
          title,
          marks(from, to).stream()
              .filter(mark -> mark >= from && mark <= to)
              .map(mark -> new Chart.Tick(share(mark), label(mark)))
              .toList());
    }

    private static String label(double mark) {
      if (mark >= 1_000) {
        return label(mark / 1_000) + "k";
      }
      return mark >= 1 ? String.format(Locale.ROOT, "%,.0f", mark) : Double.toString(mark);
    }

    double share(double value) {
      return Math.log(value / from) / Math.log(to / from);
    }

    /** From at most the least to more than the most. */
    private static List<Double> marks(double least, double most) {
      List<Double> marks = new ArrayList<>();
      int power = (int) Math.floor(Math.log10(least)) - 1;
      while (marks.isEmpty() || marks.getLast() <= most) {
        for (int step : STEPS) {
          marks.add(Double.parseDouble(step + "e" + power));
        }
        power++;
      }
      return marks;
    }
  }
}
