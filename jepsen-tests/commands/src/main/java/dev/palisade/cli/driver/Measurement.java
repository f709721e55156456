package dev.palisade.cli.driver;

import dev.palisade.cli.bench.LoadResult;
import dev.palisade.cli.output.Json;

/**
 * The measurement of one operation of one system at one level: one line of a driver.
 *
 * @param inFlight operations at a time
 * @param operationsPerSecond of those that succeeded
 * @param p50Millis median latency
 * @param errors operations that failed
 */
public record Measurement(
    Operation operation,
    int inFlight,
    double operationsPerSecond,
    double p50Millis,
    double p99Millis,
    double p999Millis,
    long errors) {
  static Measurement of(Operation operation, LoadResult result) {
    return new Measurement(
        operation,
        result.level(),
        result.operationsPerSecond(),
        result.millisAt(50),
        result.millisAt(99),
        result.millisAt(99.9),
        result.failed());
  }

  /** The line that a driver prints. */
  public Json json() {
    return Json.object()
        .put("operation", operation.name())
        .put("in_flight", inFlight)
        .put("ops_per_second", rounded(operationsPerSecond, 10))
        .put("p50_ms", rounded(p50Millis, 1_000))
        .put("p99_ms", rounded(p99Millis, 1_000))
        .put("p999_ms", rounded(p999Millis, 1_000))
        .put("errors", errors);
  }

  private static double rounded(double value, int parts) {
    return Math.round(value * parts) / (double) parts;
  }
}
