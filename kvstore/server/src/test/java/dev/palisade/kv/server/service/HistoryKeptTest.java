package dev.palisade.kv.server.service;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.palisade.kv.server.OperationStream;
import dev.palisade.kv.server.ServerCluster;
import dev.palisade.proto.kv.CompactRequest;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.GetRequest;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.PutRequest;
import dev.palisade.proto.kv.Result;
import dev.palisade.proto.kv.StatusRequest;
import dev.palisade.proto.kv.StatusResponse;
import dev.palisade.raft.NodeId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HistoryKeptTest {
  @TempDir Path directory;

  @Test
  @Tag("long")
  void aClusterKeepsTheHistoryThatItIsToKeepAndNoMore() throws Exception {
    Map<String, String> settings = Map.of("keep-revisions", "20");
    try (ServerCluster cluster = ServerCluster.ofTwo(directory, settings)) {
      // A put that was applied is repeated if its answer was lost, so there may be gaps between
      // revisions.
      long[] revisions = new long[101];
      for (int i = 2; i <= 100; i++) {
        PutRequest put = put(i);
        revisions[i] = cluster.atLeader(leader -> cluster.kv(leader).put(put)).getRevision();
      }
      long newest = revisions[100];

      for (NodeId id : cluster.running()) {
        Awaitility.await("history of " + id)
            .atMost(Duration.ofSeconds(60))
            .untilAsserted(
                () ->
                    assertThat(status(cluster, id).getCompactedRevision())
                        .isBetween(newest - 22, newest - 20));
      }
      assertThat(valueAt(cluster, revisions[90])).isEqualTo("90");
      Throwable refused = catchThrowable(() -> valueAt(cluster, newest - 30));
      assertThat(ServerCluster.errorOf(refused).getCode()).isEqualTo(ErrorCode.COMPACTED);
      assertThat(cluster.halts).isEmpty();
    }
  }

  @Test
  void aClientsCompactionIsDoneInStepsSoThatWritesDoNotWaitForAllOfIt() throws Exception {
    Map<String, String> settings = Map.of("keep-revisions", "0");
    try (ServerCluster cluster = ServerCluster.ofOne(directory, settings);
        OperationStream stream = new OperationStream(cluster.channel(cluster.leader()))) {
      List<Operation.Builder> puts = new ArrayList<>();
      for (int i = 0; i < 500; i++) {
        puts.add(Operation.newBuilder().setPut(put(i)));
      }
      for (int batch = 0; batch < 5; batch++) {
        stream.applyAll(puts);
      }
      StatusResponse before = status(cluster, cluster.leader());
      assertThat(before.getRevision()).isEqualTo(2_501);

      Result compacted =
          stream.run(
              Operation.newBuilder().setCompact(CompactRequest.newBuilder().setRevision(2_501)));

      assertThat(compacted.getCompact().getCompactedRevision()).isEqualTo(2_501);
      StatusResponse after = status(cluster, cluster.leader());
      assertThat(after.getLastIndex() - before.getLastIndex())
          .as("entries")
          .isGreaterThanOrEqualTo(3);
    }
  }

  private static PutRequest put(int value) {
    return PutRequest.newBuilder()
        .setKey(copyFromUtf8("k"))
        .setValue(copyFromUtf8("" + value))
        .build();
  }

  private static StatusResponse status(ServerCluster cluster, NodeId id) {
    return cluster.node(id).status(StatusRequest.getDefaultInstance());
  }

  private static String valueAt(ServerCluster cluster, long revision) {
    GetRequest get =
        GetRequest.newBuilder().setKey(copyFromUtf8("k")).setAtRevision(revision).build();
    return cluster
        .atLeader(leader -> cluster.kv(leader).get(get))
        .getKv()
        .getValue()
        .toStringUtf8();
  }
}
