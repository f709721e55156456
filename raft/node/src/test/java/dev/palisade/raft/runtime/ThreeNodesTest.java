package dev.palisade.raft.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.raft.NodeId;
import dev.palisade.raft.log.LogIdentityException;
import dev.palisade.raft.replica.PendingProposal;
import dev.palisade.raft.replica.spi.ReplicaListener;
import dev.palisade.raft.transport.PeerFigures;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes on real sockets and real files. */
class ThreeNodesTest {
  private static final int PAYLOAD_BYTES = 500_000;

  /** More than the 4 MiB that the log keeps in memory. */
  private static final int MISSED_COMMANDS = Boolean.getBoolean("tests.full") ? 150 : 60;

  @TempDir Path directory;

  @Test
  @Tag("long")
  void whatTheLeaderTakesReachesEveryNodeInOrder() throws Exception {
    try (LocalCluster cluster = new LocalCluster(directory, 3)) {
      NodeId leader = cluster.awaitLeader();
      List<PendingProposal<Integer>> calls = new ArrayList<>();
      List<CompletableFuture<Integer>> results = new ArrayList<>();
      List<String> expected = new ArrayList<>();
      for (int i = 0; i < 500; i++) {
        CompletableFuture<Integer> result = new CompletableFuture<>();
        calls.add(LocalCluster.call("c" + i, result));
        results.add(result);
        expected.add("c" + i);
      }
      cluster.node(leader).replica().propose(calls);
      assertThat(results.getLast().get(60, TimeUnit.SECONDS)).isEqualTo(500);
      for (NodeId id : cluster.running()) {
        awaitCommands(cluster, id, expected);
      }
      assertThat(cluster.halts).isEmpty();
    }
  }

  @Test
  void everyNodeLearnsWhatAPeerAnnouncedLast() throws Exception {
    try (LocalCluster cluster = new LocalCluster(directory, 3)) {
      NodeId first = new NodeId(1);
      for (String text : List.of("http://a:1", "http://b:2")) {
        cluster.node(first).announcements().announce(text);
        for (NodeId id : cluster.running()) {
          Awaitility.await(id + " knows " + text)
              .atMost(Duration.ofSeconds(60))
              .until(() -> cluster.node(id).announcements().of(first), text::equals);
        }
      }
      assertThat(cluster.node(first).announcements().of(new NodeId(2))).isEmpty();
    }
  }

  @Test
  @Tag("long")
  void everyNodeCountsTheBytesToAndFromItsPeers() throws Exception {
    try (LocalCluster cluster = new LocalCluster(directory, 3)) {
      cluster.propose("x".repeat(PAYLOAD_BYTES));
      NodeId leader = cluster.awaitLeader();
      for (NodeId follower : cluster.running()) {
        if (!follower.equals(leader)) {
          Awaitility.await(leader + " sent the entry, and " + follower + " received it")
              .atMost(Duration.ofSeconds(60))
              .until(
                  () ->
                      peer(cluster, leader, follower).sentBytes() > PAYLOAD_BYTES
                          && peer(cluster, follower, leader).receivedBytes() > PAYLOAD_BYTES);
          assertThat(peer(cluster, leader, follower).receivedBytes())
              .isBetween(1L, (long) PAYLOAD_BYTES);
        }
      }
    }
  }

  private static PeerFigures peer(LocalCluster cluster, NodeId of, NodeId to) {
    return Objects.requireNonNull(cluster.node(of).figures().peers().get(to));
  }

  @Test
  @Tag("long")
  void anotherNodeTakesOverWhenTheLeaderStopsAndTheOldOneCatchesUp() throws Exception {
    try (LocalCluster cluster = new LocalCluster(directory, 3)) {
      NodeId first = cluster.awaitLeader();
      cluster.propose("before");
      cluster.stop(first);
      NodeId second = cluster.awaitLeader();
      assertThat(second).isNotEqualTo(first);
      cluster.propose("after");
      cluster.start(first);
      awaitCommands(cluster, first, List.of("before", "after"));
      assertThat(cluster.readAt(cluster.awaitLeader()).get(60, TimeUnit.SECONDS))
          .containsExactly("before", "after");
      assertThat(cluster.halts).isEmpty();
    }
  }

  @Test
  @Tag("long")
  void aNodeFarBehindIsFedFromTheDisk() throws Exception {
    try (LocalCluster cluster = new LocalCluster(directory, 3)) {
      NodeId leader = cluster.awaitLeader();
      NodeId behind =
          cluster.running().stream().filter(id -> !id.equals(leader)).findFirst().orElseThrow();
      cluster.stop(behind);
      List<String> expected = new ArrayList<>();
      for (int i = 0; i < MISSED_COMMANDS; i++) {
        String command = i + "-" + "x".repeat(100_000);
        expected.add(command);
        cluster.propose(command);
      }
      cluster.start(behind);
      awaitCommands(cluster, behind, expected);
      assertThat(cluster.halts).isEmpty();
    }
  }

  @Test
  @Tag("long")
  void aLeaderHandsOverWhenAsked() throws Exception {
    try (LocalCluster cluster = new LocalCluster(directory, 3)) {
      NodeId leader = cluster.awaitLeader();
      cluster.propose("x");
      // The transfer is abandoned if the target's disk takes longer than an election timeout.
      Awaitility.await("leadership is handed over")
          .atMost(Duration.ofSeconds(60))
          .until(() -> cluster.node(leader).handOver(2_000));
      cluster.propose("y");
    }
  }

  @Test
  void theDirectoryOfAnotherClusterIsRefused() throws Exception {
    try (LocalCluster cluster = new LocalCluster(directory, 1)) {
      cluster.propose("x");
      NodeId only = new NodeId(1);
      cluster.stop(only);
      NodeConfig foreign = cluster.config(only, LocalCluster.CLUSTER + 1);
      assertThatThrownBy(
              () ->
                  RaftNode.start(
                      foreign,
                      LocalCluster.withoutSnapshots(
                          new Counter(), new ReplicaListener() {}, (actor, cause) -> {})))
          .isInstanceOf(LogIdentityException.class);
    }
  }

  private static void awaitCommands(LocalCluster cluster, NodeId id, List<String> expected) {
    Awaitility.await(id + " holds all commands")
        .atMost(Duration.ofSeconds(60))
        .pollInterval(Duration.ofMillis(10))
        .failFast("a node halted", () -> !cluster.halts.isEmpty())
        .until(() -> cluster.commandsOf(id).equals(expected));
  }
}
