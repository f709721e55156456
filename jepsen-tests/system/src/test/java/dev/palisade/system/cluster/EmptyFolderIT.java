package dev.palisade.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.palisade.cli.Run;
import dev.palisade.cli.demo.Replicas;
import dev.palisade.cli.local.ClusterFile;
import dev.palisade.cli.local.LocalCluster;
import dev.palisade.cli.local.ServerProgram;
import dev.palisade.cli.nodes.LocalClusterStart;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.PalisadeException;
import dev.palisade.client.ReadOptions;
import dev.palisade.system.ProcessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A real node with default settings does not start on an empty folder once its id has run. */
@Order(1)
class EmptyFolderIT {
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  /** A node that was started by hand, without {@code expect-log}. */
  private record ByHand(int node, Path data, Process process, Path output) {
    void assertRefused() throws IOException, InterruptedException {
      boolean hasEnded = process.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS);
      String said = Files.readString(output);
      assertThat(hasEnded).as("the node has ended; it said: %s", said).isTrue();
      assertThat(said)
          .contains("cannot use " + data, "knows that it has run before")
          .contains("palisade member replace " + node + " ")
          .doesNotContain("\tat ");
      assertThat(process.exitValue()).isEqualTo(1);
    }
  }

  private final ProcessCluster temporary = ProcessCluster.create(3);
  private final LocalCluster cluster = temporary.cluster();
  private final List<String> endpoints = cluster.file().clientEndpoints();
  private final List<Process> processes = new ArrayList<>();

  EmptyFolderIT() throws IOException {}

  @AfterEach
  void stop() throws InterruptedException {
    for (Process process : processes) {
      process.destroyForcibly().waitFor();
    }
    temporary.close();
  }

  @Test
  @Tag("slow")
  void aTypoInDataStopsTheLeaderAndAFollowerUntilItIsCorrected() throws Exception {
    LocalClusterStart.startAll(cluster);
    int leader = LocalClusterStart.awaitLeader(cluster, PATIENCE);
    put("key", "acknowledged");

    for (int node : List.of(leader % 3 + 1, leader)) {
      cluster.stop(node);
      startByHand(node, dataOf(node).resolveSibling("dtaa")).assertRefused();
      cluster.start(node);
      awaitEqual(endpoints);
    }

    assertThat(get("key")).isEqualTo("acknowledged");
  }

  /** Only the leader and one follower have the write. A new election without both would lose it. */
  @Test
  void aRecreatedVolumeOfAFollowerLosesNoWriteAndTheNodeCanBeReplaced() throws Exception {
    LocalClusterStart.startAll(cluster);
    int leader = LocalClusterStart.awaitLeader(cluster, PATIENCE);
    int wiped = leader % 3 + 1;
    int behind = wiped % 3 + 1;
    awaitEqual(endpoints);
    cluster.stop(behind);
    put("key", "acknowledged");
    cluster.killAll();
    recreateVolume(wiped);

    ByHand empty = startByHand(wiped, dataOf(wiped));
    assertServesNoStaleRead(wiped);
    cluster.start(behind);
    empty.assertRefused();
    cluster.stop(behind);
    startByHand(wiped, dataOf(wiped)).assertRefused();

    cluster.start(behind);
    cluster.start(leader);
    assertThat(get("key")).isEqualTo("acknowledged");
    replace(wiped);
  }

  @Test
  @Tag("long")
  void twoEmptyNodesWaitForTheThirdWhichHasTheData() throws Exception {
    LocalClusterStart.startAll(cluster);
    put("key", "acknowledged");
    awaitEqual(endpoints);
    cluster.killAll();

    ByHand first = startByHand(1, dataOf(1).resolveSibling("unmounted"));
    ByHand second = startByHand(2, dataOf(2).resolveSibling("unmounted"));
    await("the name of the missing founder")
        .atMost(PATIENCE)
        .until(() -> Files.readString(first.output()).contains("waiting for n3: empty nodes"));
    assertServesNoStaleRead(1);
    cluster.start(3);
    first.assertRefused();
    second.assertRefused();

    cluster.start(1);
    assertThat(get("key")).isEqualTo("acknowledged");
  }

  private void replace(int old) throws IOException {
    int number = cluster.add(Set.of());
    ClusterFile.Node added = cluster.file().node(number);
    cluster.start(number);
    String member = number + "=" + added.peerEndpoint() + "," + added.clientEndpoint();
    Run run =
        Run.in(cluster.folder())
            .palisade(
                "member",
                "replace",
                String.valueOf(old),
                member,
                "--timeout=2m",
                "--endpoints=" + String.join(",", endpoints));
    assertThat(run.exitCode()).as(run.err()).isZero();
    List<String> members = new ArrayList<>(endpoints);
    members.set(old - 1, added.clientEndpoint());
    awaitEqual(members);
  }

  private void assertServesNoStaleRead(int node) {
    String endpoint = endpoints.get(node - 1);
    try (PalisadeClient client =
        PalisadeClient.builder().endpoints(endpoint).timeout(Duration.ofSeconds(2)).build()) {
      await("node " + node + " listens")
          .atMost(PATIENCE)
          .ignoreExceptions()
          .until(() -> client.status(endpoint).node() == node);
      assertThatThrownBy(() -> client.get("key", ReadOptions.stale()))
          .isInstanceOf(PalisadeException.class);
    }
  }

  private ByHand startByHand(int node, Path data) throws IOException {
    List<String> command = new ArrayList<>(ServerProgram.command());
    command.add("--until-stdin-closes");
    command.add("--node-id=" + node);
    command.add("--cluster-id=" + cluster.file().clusterId());
    command.add("--data=" + data);
    command.add(
        cluster.file().nodes().stream()
            .map(each -> each.number() + "=" + each.peerEndpoint() + "," + each.clientEndpoint())
            .collect(Collectors.joining(";", "--members=", "")));
    Path output = Files.createTempFile(cluster.folder(), "by-hand", ".log");
    Process process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    processes.add(process);
    return new ByHand(node, data, process, output);
  }

  private Path dataOf(int node) {
    return cluster.logFile(node).resolveSibling("data");
  }

  private void recreateVolume(int node) throws IOException {
    Files.move(dataOf(node), dataOf(node).resolveSibling("lost"));
    Files.createDirectories(dataOf(node).resolve("lost+found"));
  }

  private void put(String key, String value) {
    try (PalisadeClient client = connect()) {
      client.put(key, value);
    }
  }

  private String get(String key) {
    try (PalisadeClient client = connect()) {
      return client.get(key).text().orElse("no such key");
    }
  }

  private PalisadeClient connect() {
    return PalisadeClient.builder().endpoints(endpoints).timeout(PATIENCE).build();
  }

  private static void awaitEqual(List<String> members) {
    await("equal states")
        .atMost(PATIENCE)
        .ignoreExceptions()
        .until(() -> Replicas.compare(members).agree());
  }
}
