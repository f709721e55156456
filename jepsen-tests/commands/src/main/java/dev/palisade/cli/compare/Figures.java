package dev.palisade.cli.compare;

import dev.palisade.cli.bench.ResultTable;
import dev.palisade.cli.output.Json;
import dev.palisade.cli.rig.Chart;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** The figures of all rounds of a {@link Scenario}, as a table and as pictures. Not thread-safe. */
final class Figures {
  private static final int MOST_TICKS = 8;

  private final Set<String> systems = new LinkedHashSet<>();
  private final Map<String, Row> rows = new LinkedHashMap<>();

  /** One figure: by system, its value in each round. */
  private record Row(String field, String title, Map<String, List<Double>> values) {
    List<Double> of(String system) {
      return values.getOrDefault(system, List.of());
    }

    double median(String system) {
      return Results.median(of(system));
    }

    String cell(String system) {
      return "%s (%s to %s)"
          .formatted(
              Figure.text(median(system)),
              Figure.text(Collections.min(of(system))),
              Figure.text(Collections.max(of(system))));
    }

    Json json(String system) {
      return Json.object().put("median", median(system)).put("rounds", of(system));
    }
  }

  /** Adds a whole turn. All turns have the same figures. */
  void add(String system, List<Figure> turn) {
    systems.add(system);
    for (Figure each : turn) {
      Row row =
          rows.computeIfAbsent(
              each.field(), field -> new Row(field, each.title(), new LinkedHashMap<>()));
      row.values()
          .computeIfAbsent(system, _ -> new ArrayList<>())
          .add(ResultTable.rounded(each.value(), 3));
    }
  }

  ResultTable<?> table() {
    ResultTable<Row> table =
        new ResultTable<>(List.copyOf(rows.values()))
            .column("median (lowest to highest)", Row::title)
            .field("figure", Row::field);
    for (String system : systems) {
      table.column(system, row -> row.cell(system)).field(system, row -> row.json(system));
    }
    return table;
  }

  /** A panel of bars for each figure. */
  String bars(String note) {
    Chart chart = new Chart(340, 36, 2);
    for (Row row : rows.values()) {
      if (!row.field().equals(Figure.FAILED_CALLS)) {
        chart.bars(
            row.title(),
            systems.stream()
                .map(row::median)
                .map(value -> new Chart.Bar(value, Figure.text(value)))
                .toList());
      }
    }
    chart.legend(List.copyOf(systems), note);
    return chart.svg();
  }

  /** A line for each system through the first figures, which are the rates of equal intervals. */
  String timeline(int intervals, int secondsEach, String title, String note) {
    List<Row> shown = rows.values().stream().limit(intervals).toList();
    double top =
        Chart.roundUp(
            shown.stream()
                .flatMapToDouble(row -> systems.stream().mapToDouble(row::median))
                .max()
                .orElse(0));
    List<Chart.Tick> times = new ArrayList<>();
    for (int i = 0; i <= intervals; i += Math.ceilDiv(intervals, MOST_TICKS)) {
      times.add(new Chart.Tick((double) i / intervals, Integer.toString(i * secondsEach)));
    }
    List<Chart.Tick> rates =
        Stream.of(0.0, 0.25, 0.5, 0.75, 1.0)
            .map(share -> new Chart.Tick(share, Figure.text(share * top)))
            .toList();
    Chart chart = new Chart(780, 220, 1);
    chart.panel(
        new Chart.Axis("seconds of load", times),
        new Chart.Axis(title, rates),
        systems.stream().map(system -> dots(shown, system, top)).toList());
    chart.legend(List.copyOf(systems), note);
    return chart.svg();
  }

  private static List<Chart.Dot> dots(List<Row> shown, String system, double top) {
    List<Chart.Dot> dots = new ArrayList<>();
    for (Row row : shown) {
      dots.add(
          new Chart.Dot(
              (dots.size() + 0.5) / shown.size(), row.median(system) / top, "", row.cell(system)));
    }
    return dots;
  }
}
