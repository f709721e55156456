package dev.palisade.cli.sweep;

import com.google.common.math.Quantiles;
import dev.palisade.cli.bench.ResultTable;
import dev.palisade.cli.sweep.Subject.Interface;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/** The results of a sweep: a row for each feature, interface and size. Not thread-safe. */
final class Timings {
  /** The sizes, as multiples of the usual one. */
  static final List<Integer> TIMES = List.of(1, 10);

  private final Map<Cell, List<Cost>> rounds = new LinkedHashMap<>();

  /** What is measured in each round. */
  record Cell(Feature feature, Interface through, int times, String system) {
    int size() {
      return times * feature.usualSize(through);
    }
  }

  /** Of one step. */
  record Cost(double millis, double nodeCpuMillis) {}

  void add(Cell cell, Cost cost) {
    rounds.computeIfAbsent(cell, _ -> new ArrayList<>()).add(cost);
  }

  ResultTable<Cell> table() {
    List<Cell> own =
        rounds.keySet().stream()
            .filter(cell -> cell.system().equals(Subject.PALISADE))
            .sorted(
                Comparator.comparing(Cell::feature)
                    .thenComparing(Cell::through)
                    .thenComparingInt(Cell::times))
            .toList();
    ResultTable<Cell> table =
        new ResultTable<>(own)
            .column("feature", "feature", cell -> cell.feature().toString())
            .column("interface", "interface", cell -> cell.through().toString())
            .column("size", "size", Cell::size)
            .column("counts", "counts", Timings::counts);
    number(table, "ms", "ms", this::millis);
    number(table, "node CPU ms", "node_cpu_ms", this::cpuMillis);
    number(table, "growth", "growth", this::growth);
    table
        .column("peer", cell -> peerOf(cell).map(Cell::system).orElse("-"))
        .field("peer", cell -> peerOf(cell).map(Cell::system).orElse(null));
    number(table, "its ms", "peer_ms", cell -> peerOf(cell).flatMap(this::millis));
    number(table, "its CPU ms", "peer_node_cpu_ms", cell -> peerOf(cell).flatMap(this::cpuMillis));
    number(table, "ratio", "ratio", cell -> peerOf(cell).flatMap(peer -> timesAsLong(peer, cell)));
    return table;
  }

  private static String counts(Cell cell) {
    return cell.feature().counts.name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  private static void number(
      ResultTable<Cell> table, String title, String field, Function<Cell, Optional<Double>> value) {
    table
        .column(title, cell -> value.apply(cell).map(Timings::text).orElse("-"))
        .field(field, cell -> value.apply(cell).map(x -> ResultTable.rounded(x, 3)).orElse(null));
  }

  private static String text(double value) {
    return String.format(Locale.ROOT, value >= 100 ? "%.0f" : value >= 10 ? "%.1f" : "%.2f", value);
  }

  /** The Java client stands beside Curator, or else beside etcd's gRPC. */
  private Optional<Cell> peerOf(Cell cell) {
    Interface ofEtcd = cell.through() == Interface.JAVA ? Interface.GRPC : cell.through();
    return Stream.of(
            new Cell(cell.feature(), cell.through(), cell.times(), "curator"),
            new Cell(cell.feature(), ofEtcd, cell.times(), "etcd"))
        .filter(rounds::containsKey)
        .findFirst();
  }

  private Optional<Double> growth(Cell cell) {
    Cell usual = new Cell(cell.feature(), cell.through(), 1, cell.system());
    return cell.equals(usual) ? Optional.empty() : timesAsLong(cell, usual);
  }

  private Optional<Double> timesAsLong(Cell one, Cell other) {
    return millis(one).flatMap(first -> millis(other).map(second -> first / second));
  }

  private Optional<Double> millis(Cell cell) {
    return median(cell, Cost::millis);
  }

  private Optional<Double> cpuMillis(Cell cell) {
    return median(cell, Cost::nodeCpuMillis);
  }

  private Optional<Double> median(Cell cell, ToDoubleFunction<Cost> part) {
    return Optional.ofNullable(rounds.get(cell))
        .map(costs -> Quantiles.median().compute(costs.stream().mapToDouble(part).toArray()));
  }
}
