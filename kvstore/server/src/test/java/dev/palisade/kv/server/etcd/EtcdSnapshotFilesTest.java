package dev.palisade.kv.server.etcd;

import static dev.palisade.kv.etcd.EtcdRequests.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.palisade.kv.backup.recovery.FinalState;
import dev.palisade.kv.migration.database.EtcdDatabase;
import dev.palisade.kv.migration.database.EtcdImport;
import dev.palisade.kv.rocks.RocksState;
import dev.palisade.kv.rocks.StateBuilder;
import dev.palisade.kv.state.store.MemoryStore;
import dev.palisade.proto.etcd.KVGrpc;
import dev.palisade.proto.etcd.MaintenanceGrpc;
import dev.palisade.proto.etcd.SnapshotRequest;
import dev.palisade.proto.etcd.SnapshotResponse;
import dev.palisade.raft.NodeId;
import io.grpc.Context;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The sources of a file for etcd: the call Snapshot, and the folders of stopped nodes. */
@Timeout(180)
class EtcdSnapshotFilesTest {
  private static final Map<String, String> SETTINGS = Map.of("etcd-snapshot-format", "etcd");

  /** Several times what a client takes without reading. */
  private static final int STATE_MIB = Boolean.getBoolean("tests.full") ? 24 : 8;

  @TempDir Path folder;

  @Test
  @Tag("long")
  void aSaveShowsOneMomentAndAClientThatStallsOrLeavesHoldsNothingUp() throws Exception {
    try (EtcdCluster cluster = new EtcdCluster(folder, 1, SETTINGS)) {
      NodeId node = cluster.nodes().leader();
      for (int i = 0; i < STATE_MIB; i++) {
        write(cluster, node, "v".repeat(1 << 20));
      }
      try (Context.CancellableContext leaving = Context.current().withCancellation()) {
        leaving.call(() -> save(cluster, node));
        assertThatThrownBy(() -> save(cluster, node)).hasMessageContaining("one to each address");
      }
      long revision = write(cluster, node, "last");

      Iterator<SnapshotResponse> answers =
          await()
              .pollInSameThread()
              .atMost(Duration.ofSeconds(25))
              .ignoreExceptions()
              .until(() -> save(cluster, node), _ -> true);
      write(cluster, node, "meanwhile");

      assertThat(revisionIn(answers)).isEqualTo(revision);
      Iterator<SnapshotResponse> stalled = save(cluster, node);
      cluster.nodes().stop(node);
      assertThatThrownBy(() -> stalled.forEachRemaining(_ -> {}))
          .isInstanceOf(StatusRuntimeException.class);
    }
  }

  @Test
  void onlyANodeWithEveryAcknowledgedWriteGivesTheFinalState() throws Exception {
    try (EtcdCluster cluster = new EtcdCluster(folder, 3, SETTINGS)) {
      NodeId leader = cluster.nodes().leader();
      NodeId lagging = cluster.nodes().follower();
      cluster.nodes().stop(lagging);
      long revision = write(cluster, leader, "acknowledged");
      assertThatThrownBy(() -> of(leader).position()).hasMessageContaining("is running");
      for (NodeId each : cluster.nodes().running()) {
        cluster.nodes().crash(each);
      }
      String behind = of(lagging).position();
      String ahead = of(leader).position();

      assertThatThrownBy(() -> revisionOf(lagging, false, behind, ahead))
          .hasMessageContainingAll("lags", ahead);
      assertThatThrownBy(() -> revisionOf(lagging, false)).hasMessageContaining("could be lost");
      assertThatThrownBy(() -> revisionOf(lagging, false, behind, behind))
          .hasMessageContaining("could be lost");
      assertThatThrownBy(() -> revisionOf(leader, false, behind))
          .hasMessageContaining("read every position again");
      assertThatThrownBy(() -> revisionOf(leader, false, ahead, behind.replace("@", "0@")))
          .hasMessageContaining("mistyped");
      assertThat(revisionOf(lagging, true)).isLessThan(revision);
      assertThat(revisionOf(leader, false, behind, ahead)).isEqualTo(revision);
    }
  }

  @Test
  @Tag("long")
  void aNodeWithoutAQuorumSavesItsOwnState() throws Exception {
    try (EtcdCluster cluster = new EtcdCluster(folder, 2, SETTINGS)) {
      NodeId leader = cluster.nodes().leader();
      long revision = write(cluster, leader, "v");
      cluster.nodes().crash(cluster.nodes().follower());

      assertThat(revisionIn(save(cluster, leader))).isEqualTo(revision);
    }
  }

  private long revisionIn(Iterator<SnapshotResponse> answers) throws IOException {
    Path file = folder.resolve("snapshot.db");
    try (OutputStream out = Files.newOutputStream(file)) {
      while (answers.hasNext()) {
        answers.next().getBlob().writeTo(out);
      }
    }
    try (EtcdDatabase database = EtcdDatabase.open(file)) {
      assertThat(database.hasChecksum()).isTrue();
      return new EtcdImport(database, _ -> {}, _ -> {}).fill(new MemoryStore()).revision();
    }
  }

  private FinalState of(NodeId node) {
    return new FinalState(folder.resolve(node.toString()), folder.resolve("scratch"));
  }

  private long revisionOf(NodeId node, boolean allowsLoss, String... positions) throws IOException {
    // These nodes keep their state in memory, so everything comes from the log.
    RocksState.open(of(node).data().resolve("state")).close();
    StateBuilder state = StateBuilder.in(Files.createTempDirectory(folder, "").resolve("state"));
    of(node).into(state, List.of(positions), allowsLoss);
    return state.checkRows().revision();
  }

  private static long write(EtcdCluster cluster, NodeId node, String value) {
    return KVGrpc.newBlockingStub(cluster.channel(node))
        .put(put("k", value).build())
        .getHeader()
        .getRevision();
  }

  /** Returns when the first answer has arrived. */
  private static Iterator<SnapshotResponse> save(EtcdCluster cluster, NodeId node) {
    Iterator<SnapshotResponse> answers =
        MaintenanceGrpc.newBlockingStub(cluster.channel(node))
            .snapshot(SnapshotRequest.getDefaultInstance());
    assertThat(answers).hasNext();
    return answers;
  }
}
