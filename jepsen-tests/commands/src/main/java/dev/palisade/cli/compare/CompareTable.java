package dev.palisade.cli.compare;

import dev.palisade.cli.bench.ResultTable;
import dev.palisade.cli.driver.Measurement;
import dev.palisade.cli.driver.Operation;
import dev.palisade.cli.output.Json;
import dev.palisade.cli.output.Table;
import java.util.OptionalDouble;
import org.jspecify.annotations.Nullable;

/** A comparison in a terminal, and as JSON with what each round measured. */
final class CompareTable {
  private CompareTable() {}

  /** A row for each system, operation and level, and one for each system that did not run. */
  static Table results(Comparison comparison) {
    Table table = rows(comparison).text();
    for (Participant each : comparison.withProblems()) {
      if (comparison.hasNothingOf(each)) {
        table.row(each.title(), "not run", "-", "-", "-", "-", "-", "-", "-", "-", "-");
      }
    }
    return table;
  }

  /** What the disk needs to make a write durable. */
  static ResultTable<SyncProbe.Cost> syncs(Comparison comparison) {
    return new ResultTable<>(comparison.syncs().costs())
        .column("fdatasync of bytes", "bytes", SyncProbe.Cost::bytes)
        .figure("a second", "%.0f", SyncProbe.Cost::syncsPerSecond)
        .field("syncs_per_second", cost -> ResultTable.rounded(cost.syncsPerSecond(), 3))
        .millis("p50 ms", "p50_ms", SyncProbe.Cost::p50Millis)
        .millis("p99 ms", "p99_ms", SyncProbe.Cost::p99Millis);
  }

  /** Why systems did not run, or did not finish: a line for each. */
  static String problems(Comparison comparison) {
    StringBuilder text = new StringBuilder();
    for (Participant each : comparison.withProblems()) {
      text.append(each.title()).append(": ").append(each.problem().orElseThrow()).append('\n');
    }
    return text.toString();
  }

  static Json json(Comparison comparison) {
    Json machine = Json.object();
    comparison.machine().facts().forEach(machine::put);
    return Json.object()
        .put("machine", machine)
        .put("rounds", comparison.rounds())
        .put("in_flight", comparison.plan().inFlight())
        .put("seconds", comparison.plan().seconds())
        .put("warm_up_seconds", comparison.plan().warmUpSeconds())
        .put("put_warm_up_seconds", comparison.plan().putWarmUpSeconds())
        .put("value_bytes", comparison.plan().valueBytes())
        .put("keys", comparison.plan().keys())
        .put("systems", systems(comparison).json())
        .put("results", rows(comparison).json())
        .put("fdatasync", syncs(comparison).json());
  }

  /** The systems with their guarantees and settings. */
  static ResultTable<Participant> systems(Comparison comparison) {
    return new ResultTable<>(comparison.participants())
        .column("system", "system", Participant::title)
        .column("version", "version", Participant::version)
        .column("put", each -> each.guarantee(Operation.put))
        .column("get", each -> each.guarantee(Operation.get))
        .field("guarantees", CompareTable::guarantees)
        .column(
            "settings",
            each -> each.problem().map(why -> "**" + why + "** ").orElse("") + each.settings())
        .field("settings", Participant::settings)
        .field("problem", each -> each.problem().orElse(null));
  }

  private static Json guarantees(Participant participant) {
    Json all = Json.object();
    participant.guarantees().forEach((operation, text) -> all.put(operation.name(), text));
    return all;
  }

  private static ResultTable<Results.Row> rows(Comparison comparison) {
    return new ResultTable<>(comparison.results().rows())
        .column("system", "system", Results.Row::system)
        .column("operation", "operation", Comparison::operation)
        .column("in-flight", "in_flight", Results.Row::inFlight)
        .figure("ops/s", "%.0f", Results.Row::operationsPerSecond)
        .field("ops_per_second", row -> ResultTable.rounded(row.operationsPerSecond(), 3))
        .figure("lowest", "%.0f", Results.Row::lowest)
        .figure("highest", "%.0f", Results.Row::highest)
        .millis("p50 ms", "p50_ms", Results.Row::p50Millis)
        .millis("p99 ms", "p99_ms", Results.Row::p99Millis)
        .field("p999_ms", row -> ResultTable.rounded(row.p999Millis(), 3))
        .column("errors", "errors", Results.Row::errors)
        .column("ratio", comparison::ratio)
        .field("palisade_by_this", row -> roundedOrNull(comparison.exactRatio(row)))
        .column("guarantee", "guarantee", comparison::guarantee)
        .field("rounds", row -> row.rounds().stream().map(Measurement::json).toList());
  }

  private static @Nullable Double roundedOrNull(OptionalDouble ratio) {
    return ratio.isPresent() ? ResultTable.rounded(ratio.getAsDouble(), 3) : null;
  }
}
