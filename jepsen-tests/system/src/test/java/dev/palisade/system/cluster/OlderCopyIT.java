package dev.palisade.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.palisade.cli.Run;
import dev.palisade.cli.demo.Replicas;
import dev.palisade.cli.local.LocalCluster;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.PalisadeException;
import dev.palisade.client.ReadOptions;
import dev.palisade.system.ProcessCluster;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The folders of real nodes are put back from older copies, as from snapshots of their volumes. */
@Tag("long")
class OlderCopyIT {
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  private final ProcessCluster temporary =
      ProcessCluster.create(3).keepLeader("segment-bytes=1048576");
  private final LocalCluster cluster = temporary.cluster();
  private final List<String> endpoints = temporary.endpoints();

  OlderCopyIT() throws IOException {}

  @AfterEach
  void stop() {
    temporary.close();
  }

  @Test
  void aFollowerCatchesUpUnderTheSameLeader() throws Exception {
    int leader = temporary.start().awaitLeader();
    int follower = leader % 3 + 1;
    put("balance", "old");
    copy(follower);
    put("balance", "new");
    awaitEqualStates();
    cluster.kill(follower);
    temporary.putBackCopy(follower);

    cluster.start(follower);

    awaitEqualStates();
    assertThat(cluster.logFile(follower)).content().contains("P2080");
    assertThat(temporary.awaitLeader()).isEqualTo(leader);
    cluster.kill(follower % 3 + 1);
    put("balance", "needs the follower");
  }

  @Test
  void aNodeKeepsTheWritesThatTheOthersHaveLostAndTheyCanBeRecovered() throws Exception {
    int keeper = temporary.start().awaitLeader();
    List<Integer> others = List.of(keeper % 3 + 1, (keeper + 1) % 3 + 1);
    put("balance", "old");
    for (int other : others) {
      copy(other);
    }
    put("balance", "acknowledged");
    awaitCommitOnRecord(keeper);
    cluster.killAll();
    for (int other : others) {
      temporary.putBackCopy(other);
      cluster.start(other);
    }
    put("balance", "of another history");

    cluster.start(keeper);

    eventually("the node names the recovery")
        .untilAsserted(
            () ->
                assertThat(cluster.logFile(keeper))
                    .content()
                    .contains("P2081", "palisade recover"));
    put("balance", "the others serve on");
    for (int other : others) {
      cluster.kill(other); // The client would read there.
    }
    try (PalisadeClient client = clientOf(keeper, Duration.ofSeconds(2))) {
      eventually("the node is unready")
          .until(() -> client.status(endpoints.get(keeper - 1)).repairing());
      assertThatThrownBy(() -> client.get("balance", ReadOptions.stale()))
          .isInstanceOf(PalisadeException.class);
    }
    cluster.killAll();
    assertThat(recoveredBalance(keeper)).isEqualTo("acknowledged");
  }

  private String recoveredBalance(int node) throws Exception {
    try (ProcessCluster recovered = ProcessCluster.create(1)) {
      var file = recovered.cluster().file();
      Run run =
          Run.in(cluster.folder())
              .palisade(
                  "recover",
                  "--force-new-cluster",
                  "--yes",
                  "--data=" + dataOf(node),
                  "--to=" + recovered.cluster().logFile(1).resolveSibling("data"),
                  "--node-id=1",
                  "--cluster-id=" + file.clusterId(),
                  "--members=1="
                      + file.node(1).peerEndpoint()
                      + ","
                      + file.node(1).clientEndpoint());
      assertThat(run.exitCode()).as(run.err()).isZero();
      assertThat(run.out()).contains("a node with names in 'members' keeps its command");
      try (PalisadeClient client = recovered.start().client()) {
        return client.get("balance").text().orElseThrow();
      }
    }
  }

  /** The record follows a commit within a tenth of a second. */
  private void awaitCommitOnRecord(int node) {
    try (PalisadeClient client = clientOf(node, PATIENCE)) {
      long committed = client.status(endpoints.get(node - 1)).commitIndex();
      Path record = dataOf(node).resolve("log/COMMITTED");
      eventually("the commit index is on record")
          .until(() -> ByteBuffer.wrap(Files.readAllBytes(record)).getLong(16) >= committed);
    }
  }

  private void copy(int node) throws Exception {
    awaitEqualStates();
    cluster.kill(node);
    temporary.copyFolder(node);
    cluster.start(node);
    awaitEqualStates();
  }

  private Path dataOf(int node) {
    return cluster.logFile(node).resolveSibling("data");
  }

  private void put(String key, String value) {
    try (PalisadeClient client = temporary.client()) {
      client.put(key, value);
    }
  }

  private PalisadeClient clientOf(int node, Duration timeout) {
    return PalisadeClient.builder().endpoints(endpoints.get(node - 1)).timeout(timeout).build();
  }

  private void awaitEqualStates() {
    eventually("equal states").until(() -> Replicas.compare(endpoints).agree());
  }

  private static ConditionFactory eventually(String what) {
    return await(what).atMost(PATIENCE).ignoreExceptions();
  }
}
