package dev.palisade.cli.compare;

import dev.palisade.cli.driver.DriverPlan;
import dev.palisade.cli.driver.Measurement;
import dev.palisade.cli.driver.Operation;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A comparison of three rounds: palisade and etcd ran, zookeeper did not. */
final class Samples {
  private Samples() {}

  static Measurement puts(int inFlight, double operationsPerSecond, double p99Millis) {
    return new Measurement(
        Operation.put, inFlight, operationsPerSecond, p99Millis / 2, p99Millis, p99Millis, 1);
  }

  static Results results() {
    Results results = new Results("palisade");
    results.add("palisade", List.of(puts(1, 1_000, 4), puts(64, 5_000, 8)));
    results.add("etcd", List.of(puts(1, 500, 2), puts(64, 10_000, 30)));
    results.add("palisade", List.of(puts(1, 900, 3), puts(64, 4_000, 9)));
    results.add("etcd", List.of(puts(1, 400, 1), puts(64, 9_000, 31)));
    results.add("palisade", List.of(puts(1, 2_000, 5), puts(64, 6_000, 7)));
    results.add("etcd", List.of(puts(1, 600, 3), puts(64, 11_000, 29)));
    return results;
  }

  static Comparison comparison() {
    SyncProbe syncs = new SyncProbe();
    syncs.add(new SyncProbe.Cost(512, 2_000, 0.5, 1.5));
    return new Comparison(
        new Machine(Map.of("cores", "2")),
        new DriverPlan(List.of(Operation.put), List.of(1, 64), 10, 5, 40, 128, 100_000),
        3,
        List.of(
            participant("palisade", "fdatasync on a majority"),
            participant("etcd", "fdatasync on <a majority> | always"),
            Participant.notRun("zookeeper", "Maven could not fetch its driver")),
        results(),
        syncs);
  }

  private static Participant participant(String title, String guarantee) {
    return new Participant(title, "1", Map.of(Operation.put, guarantee), "none", Optional.empty());
  }
}
