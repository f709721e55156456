package dev.palisade.cli.sim;

import dev.palisade.cli.output.Json;
import dev.palisade.cli.output.Table;
import dev.palisade.sim.fault.GrayFault;
import dev.palisade.sim.study.DetectionStudy;
import dev.palisade.sim.study.DetectionStudy.Cell;
import dev.palisade.sim.study.DetectorKind;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Shows how soon each failure detector found partial failures, and how often it accused healthy
 * nodes.
 */
final class DetectionPrinter {
  private static final long TEN_SECONDS = 10_000_000_000L;

  private final DetectionStudy study;

  DetectionPrinter(DetectionStudy study) {
    this.study = study;
  }

  /** As a table for a terminal. */
  String table() {
    Table table = new Table(header().toArray(String[]::new));
    rows().forEach(row -> table.row(row.toArray()));
    return table + "\n" + healthy();
  }

  /** As a table for a document. */
  String markdown() {
    StringBuilder text = new StringBuilder("| " + String.join(" | ", header()) + " |\n");
    text.append("|---|").append("---:|".repeat(header().size() - 1)).append('\n');
    rows().forEach(row -> text.append("| ").append(String.join(" | ", row)).append(" |\n"));
    return text.append('\n').append(healthy()).toString();
  }

  private static List<String> header() {
    List<String> header = new ArrayList<>(List.of("FAILURE"));
    for (DetectorKind each : DetectorKind.values()) {
      header.add(each.label());
    }
    return header;
  }

  private List<List<String>> rows() {
    List<List<String>> rows = new ArrayList<>();
    Map<DetectorKind, double[]> accused = new EnumMap<>(DetectorKind.class);
    study
        .cells()
        .forEach(
            (kind, cells) -> {
              List<String> row = new ArrayList<>(List.of(kind.sentence()));
              cells.forEach(
                  (contender, cell) -> {
                    row.add(show(cell));
                    double[] sum = accused.computeIfAbsent(contender, _ -> new double[2]);
                    sum[0] += cell.falselyAccused();
                    sum[1] += cell.nodeHours();
                  });
              rows.add(row);
            });
    List<String> last = new ArrayList<>(List.of("false accusations per node and hour"));
    for (DetectorKind each : DetectorKind.values()) {
      double[] sum = accused.getOrDefault(each, new double[] {0, 1});
      last.add(String.format(Locale.ROOT, "%.3f", sum[0] / Math.max(1e-9, sum[1])));
    }
    rows.add(last);
    return rows;
  }

  /**
   * The share of failures that was found within ten seconds, and the median and the 95th percentile
   * of the time until a failure was found.
   */
  private static String show(Cell cell) {
    if (cell.trials() == 0) {
      return "no trial";
    }
    double share = 100 * cell.namedWithin(TEN_SECONDS);
    double seconds = cell.secondsAt(0.95);
    return Double.isNaN(seconds)
        ? "never"
        : String.format(Locale.ROOT, "%.1f %%, %.1f / %.1f s", share, cell.secondsAt(0.5), seconds);
  }

  private String healthy() {
    StringBuilder text = new StringBuilder();
    study
        .failing()
        .forEach(
            (load, cell) ->
                text.append(
                    String.format(
                        Locale.ROOT,
                        "Failures at %d %% load: Palisade named %.1f %% of %,d within 10 s and missed %,d; %d false accusations in %.0f hours of a node %s.%n",
                        load,
                        100 * cell.namedWithin(TEN_SECONDS),
                        cell.trials(),
                        cell.missed(),
                        cell.falselyAccused(),
                        cell.nodeHours(),
                        cell.accusations())));
    study
        .healthy()
        .forEach(
            (load, cell) ->
                text.append(
                    String.format(
                        Locale.ROOT,
                        "Healthy clusters at %d %% load: %d false accusations in %.0f hours of a"
                            + " node.%n",
                        load,
                        cell.falselyAccused(),
                        cell.nodeHours())));
    return text.toString();
  }

  Json json() {
    List<Json> kinds = new ArrayList<>();
    for (Map.Entry<GrayFault.Kind, EnumMap<DetectorKind, Cell>> each : study.cells().entrySet()) {
      Json kind = Json.object().put("failure", each.getKey().name().toLowerCase(Locale.ROOT));
      each.getValue()
          .forEach(
              (contender, cell) -> kind.put(contender.name().toLowerCase(Locale.ROOT), json(cell)));
      kinds.add(kind);
    }
    List<Json> healthy = new ArrayList<>();
    study.healthy().forEach((load, cell) -> healthy.add(json(cell).put("load_percent", load)));
    return Json.object().put("failures", kinds).put("healthy", healthy);
  }

  private static Json json(Cell cell) {
    double seconds = cell.secondsAt(0.95);
    return Json.object()
        .put("trials", cell.trials())
        .put("named_within_10_s", cell.namedWithin(TEN_SECONDS))
        .put("missed", cell.missed())
        .put("p50_seconds", Double.isNaN(seconds) ? null : cell.secondsAt(0.5))
        .put("p95_seconds", Double.isNaN(seconds) ? null : seconds)
        .put("falsely_accused", cell.falselyAccused())
        .put("node_hours", cell.nodeHours());
  }
}
