package dev.palisade.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.local.FreePorts;
import dev.palisade.client.PalisadeClient;
import dev.palisade.kv.rocks.RocksState;
import dev.palisade.kv.server.PalisadeServer;
import dev.palisade.kv.server.config.ServerConfig;
import dev.palisade.kv.server.service.NodeStorage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/** A cluster of one real node in this process, which others can replace at the same address. */
final class ReplaceableNode {
  static final Duration PATIENCE = Duration.ofSeconds(60);

  private final List<Integer> ports = FreePorts.choose(2, ThreadLocalRandom.current());
  final String endpoint = "127.0.0.1:" + ports.get(1);
  private final String members = "1=127.0.0.1:" + ports.get(0) + "," + endpoint;
  private final Path folder;
  private final List<RocksState> states = new ArrayList<>();
  private final List<PalisadeServer> servers = new ArrayList<>();

  ReplaceableNode(Path folder) throws IOException {
    this.folder = folder;
  }

  PalisadeClient newClient() {
    return PalisadeClient.builder().endpoints(endpoint).timeout(PATIENCE).build();
  }

  void backUp() {
    ok("snapshot", "save", "backup", "--endpoints", endpoint);
  }

  /** Replaces the cluster by one that is restored from the backup. */
  void restore() throws IOException {
    ok(
        "snapshot",
        "restore",
        "backup",
        "--data=next",
        "--node-id=1",
        "--cluster-id=8",
        "--members=" + members);
    replaceBy("next", 8);
  }

  private void ok(String... args) {
    Run run = Run.in(folder).palisade(args);
    assertThat(run.exitCode()).as(run.err()).isEqualTo(ExitCode.OK);
  }

  void replaceBy(String name) throws IOException {
    replaceBy(name, 7);
  }

  /** Stops the node, starts one on this data folder, and waits until it has an identity. */
  private void replaceBy(String name, int clusterId) throws IOException {
    stop();
    start(name, clusterId);
    try (PalisadeClient probe = newClient()) {
      await()
          .atMost(PATIENCE)
          .until(() -> probe.get("probe").kv().isEmpty() && probe.cluster() != 0);
    }
  }

  private void start(String name, int clusterId) throws IOException {
    Path data = Files.createDirectories(folder.resolve(name));
    Map<String, String> flags =
        Map.of(
            "node-id",
            "1",
            "cluster-id",
            Integer.toString(clusterId),
            "data",
            data.toString(),
            "members",
            members,
            "canary-seconds",
            "0", // Both clusters must give the same numbers.
            "compare-states-seconds",
            "0");
    RocksState opened = RocksState.open(data.resolve("state"));
    states.add(opened);
    servers.add(
        PalisadeServer.start(
            ServerConfig.load(flags, Map.of(), Optional.empty()),
            new NodeStorage(opened, opened),
            (actor, cause) -> {
              throw new AssertionError(actor + " halted", cause);
            }));
  }

  void stop() throws IOException {
    while (!servers.isEmpty()) {
      servers.removeLast().close();
    }
    while (!states.isEmpty()) {
      states.removeLast().close();
    }
  }
}
