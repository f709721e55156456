package dev.palisade.cli.chaos;

import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.bench.ResultTable;
import dev.palisade.cli.output.Json;
import dev.palisade.harness.json.JsonFields;
import dev.palisade.harness.run.Service;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The runs of both stores under the same conditions, side by side, and the verdict. */
record ConditionsPrinter(List<String> conditions, Store palisade, Store etcd) {
  /** The run of one store. */
  record Store(String name, String version, JsonFields results, Path report) {
    String verdict() {
      return results.text("verdict", "undecided");
    }

    /** Skipped conditions and failed checks. */
    List<String> problems() {
      return results.objects("checks").stream()
          .filter(check -> List.of("undecided", "violation").contains(check.text("verdict", "")))
          .map(check -> check.text("name", "") + ": " + check.text("summary", ""))
          .toList();
    }

    Json json() {
      return Json.object()
          .put("version", version)
          .put("verdict", verdict())
          .put("problems", problems())
          .put("report", report.toString());
    }
  }

  private record Row(String condition, String store, Service service) {}

  /** A fault of etcd only spoils the comparison. */
  int exitCode() {
    if (!failed().isEmpty() || palisade.verdict().equals("violation")) {
      return ExitCode.VIOLATION;
    }
    return palisade.verdict().equals("verified") && etcd.verdict().equals("verified")
        ? ExitCode.OK
        : ExitCode.UNDECIDED;
  }

  String text() {
    StringBuilder text = new StringBuilder(table().text().toString()).append('\n');
    for (Store store : List.of(palisade, etcd)) {
      text.append(
          "checks of %s %s: %s; see %s\n"
              .formatted(store.name(), store.version(), store.verdict(), store.report()));
      store.problems().forEach(problem -> text.append("  ").append(problem).append('\n'));
    }
    return text.append(verdict()).append('\n').toString();
  }

  Json json() {
    return Json.object()
        .put("verdict", verdict().substring(0, verdict().indexOf(':')))
        .put("failed", failed())
        .put("conditions", table().json())
        .put("palisade", palisade.json())
        .put("etcd", etcd.json());
  }

  private String verdict() {
    return switch (exitCode()) {
      case ExitCode.OK -> "verified: Palisade served under each condition";
      case ExitCode.UNDECIDED -> "undecided: a condition was skipped, or a check did not pass";
      default ->
          failed().isEmpty()
              ? "violation: Palisade failed a check"
              : "violation: Palisade stopped, or answered far fewer calls than etcd, under "
                  + String.join(", ", failed());
    };
  }

  private List<String> failed() {
    return conditions.stream()
        .filter(
            condition -> {
              List<Row> both = rows(condition).toList();
              return both.size() == 2
                  && both.getFirst().service().failsBeside(both.getLast().service());
            })
        .toList();
  }

  private Stream<Row> rows(String condition) {
    return Stream.of(palisade, etcd)
        .flatMap(
            store ->
                Service.of(store.results(), condition)
                    .map(service -> new Row(condition, store.name(), service))
                    .stream());
  }

  private ResultTable<Row> table() {
    return new ResultTable<>(conditions.stream().flatMap(this::rows).toList())
        .column("condition", "condition", Row::condition)
        .column("store", "store", Row::store)
        .column("writes %", "writes_percent", row -> row.service().writes().percent())
        .column("reads %", "reads_percent", row -> row.service().reads().percent())
        .figure("longest gap", "%.2f s", row -> row.service().longestGapNanos() / 1e9)
        .field("longest_gap_ms", row -> row.service().longestGapNanos() / 1_000_000)
        .column("median", row -> row.service().median())
        .field(
            "median_ms",
            row ->
                row.service().writes().answered() == 0
                    ? null
                    : ResultTable.rounded(row.service().medianNanos() / 1e6, 1))
        .column("new leaders", "new_leaders", row -> row.service().leaderChanges())
        .column("effect", "effect", row -> row.service().effect());
  }
}
