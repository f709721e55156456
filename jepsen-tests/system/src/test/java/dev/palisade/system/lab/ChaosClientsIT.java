package dev.palisade.system.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.palisade.checker.format.HistoryFormat;
import dev.palisade.checker.history.Call;
import dev.palisade.checker.history.History;
import dev.palisade.checker.history.Outcome;
import dev.palisade.cli.Run;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.harness.internal.etcd.EtcdSystem;
import dev.palisade.harness.run.RunFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the clients of all workloads that {@link ChaosIT} does not run, and those of etcd, on real
 * servers. Their operations succeed, and the run is verified.
 */
@Timeout(900)
class ChaosClientsIT {
  private static final int MOST_SECONDS = 135;
  private static final Set<String> REGISTER = Set.of("read", "write", "cas");
  private static final Set<String> LOCK = Set.of("acquire", "release");
  private static final Map<String, Set<String>> OF_ETCD_CLIENTS =
      Map.of(
          "register",
          REGISTER,
          "list-append",
          Set.of("txn"),
          "fenced-lock",
          LOCK,
          "fenced-register",
          Set.of("grant", "write", "read"),
          "watches",
          Set.of("write", "poll", "catch-up"));

  /** Without the functions that are too rare for a short run. */
  private static final Map<String, Set<String>> OVER_GRPC =
      Map.of(
          "kubernetes", Set.of("put", "delete", "get", "list", "watch", "compact", "grant"),
          "etcd-locks", Set.of("lock", "write", "unlock", "renew"),
          "etcd-elections", Set.of("campaign", "proclaim", "resign", "leader", "observe"));

  @TempDir private Path folder = Path.of("");

  @Test
  @Tag("long")
  void eachFunctionOfEachWorkloadSucceedsOnPalisade() throws Exception {
    Map<String, Set<String>> functions = new TreeMap<>();
    functions.put("register", REGISTER);
    functions.put("fenced-lock", LOCK);
    functions.put("set", Set.of("add", "read", "final"));
    functions.put("watches", Set.of("write", "poll", "catch-up"));
    functions.put("counter", Set.of("add", "read"));
    functions.put("locked-counter", Set.of("add", "read"));
    functions.put("append", Set.of("append", "read", "final"));
    functions.put("list-append", Set.of("txn"));
    functions.put("revisions", Set.of("put", "txn", "get", "get-at", "stale-get-at"));
    functions.put("stale-reads", Set.of("read", "write", "stale-read"));
    functions.put("membership", Set.of("read", "write", "members"));
    assertAllSucceed("palisade", functions, 8);
  }

  @Test
  @Tag("slow")
  void eachFunctionOfEachWorkloadSucceedsOnEtcd() throws Exception {
    try (EtcdSystem etcd = new EtcdSystem()) {
      assumeTrue(etcd.unavailableReason().isEmpty(), () -> etcd.unavailableReason().orElseThrow());
    }
    assertAllSucceed("etcd", OF_ETCD_CLIENTS, 8);
  }

  @Test
  void eachFunctionOfEachWorkloadSucceedsOnTheEtcdPort() throws Exception {
    Map<String, Set<String>> functions = new TreeMap<>(OF_ETCD_CLIENTS);
    functions.putAll(OVER_GRPC);
    assertAllSucceed("palisade-etcd", functions, 15);
  }

  /** On a busy machine, a short run has too few operations; longer ones follow then. */
  private void assertAllSucceed(String system, Map<String, Set<String>> functions, int firstSeconds)
      throws IOException {
    Map<String, Set<String>> succeeded = Map.of();
    for (int seconds = firstSeconds;
        seconds <= MOST_SECONDS && !succeeded.equals(functions);
        seconds *= 3) {
      succeeded = succeeded(system, functions, seconds);
    }
    assertThat(succeeded).isEqualTo(functions);
  }

  /** Which functions succeeded in a verified run, by workload; none in an undecided one. */
  private Map<String, Set<String>> succeeded(
      String system, Map<String, Set<String>> functions, int seconds) throws IOException {
    Path place = Files.createDirectory(folder.resolve(seconds + "s"));
    Run run =
        Run.in(place)
            .palisade(
                "chaos",
                "run",
                "--system",
                system,
                "--workload",
                String.join(",", functions.keySet()),
                "--nemesis",
                "pause",
                "--seconds",
                Integer.toString(seconds),
                "--seed",
                "3");
    if (run.exitCode() == ExitCode.UNDECIDED) {
      return Map.of();
    }
    assertThat(run.exitCode()).as(run.out() + run.err()).isEqualTo(ExitCode.OK);
    assertThat(run.out()).startsWith("verified: ").contains("the leader is paused: verified");
    Path directory = directory(place);
    RunFile asked = RunFile.read(directory.resolve("run.json"));
    History history = HistoryFormat.JSONL.read(directory.resolve("history.jsonl"));
    int workersEach = asked.workers() / asked.workloads().size();
    Map<String, Set<String>> succeeded = new TreeMap<>();
    for (Call call : history.calls()) {
      if (call.outcome() == Outcome.OK) {
        int worker = call.process() % asked.workers();
        String workload = asked.workloads().get(worker / workersEach);
        succeeded.computeIfAbsent(workload, unseen -> new TreeSet<>()).add(call.f());
      }
    }
    succeeded.forEach((workload, own) -> own.retainAll(functions.getOrDefault(workload, Set.of())));
    return succeeded;
  }

  private static Path directory(Path place) throws IOException {
    try (Stream<Path> runs = Files.walk(place.resolve("store"), 2)) {
      List<Path> all = runs.filter(path -> Files.exists(path.resolve("run.json"))).toList();
      assertThat(all).hasSize(1);
      return all.getFirst();
    }
  }
}
