package dev.palisade.kv.server.observe;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.palisade.kv.admin.StateReadings;
import dev.palisade.kv.server.ServerCluster;
import dev.palisade.proto.kv.DeleteRequest;
import dev.palisade.proto.kv.PutRequest;
import dev.palisade.raft.NodeId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The counts behind etcd's metrics of keys. */
class KeyTotalTest {
  @Test
  void changesBeforeAndAfterTheFirstQuestionCountOnce(@TempDir Path folder) throws Exception {
    try (ServerCluster cluster = ServerCluster.ofOne(folder, Map.of())) {
      NodeId node = cluster.leader();
      List.of("a/1", "a/2", "a/2", "b", "c").forEach(key -> put(cluster, key));
      delete(cluster, "c", "");
      assertThat(counts(cluster, node).keys()).hasValue(3);

      delete(cluster, "a/", "a0");
      put(cluster, "c");
      assertThat(counts(cluster, node).keys()).hasValue(2);
      assertThat(counts(cluster, node).puts()).isEqualTo(6);
      assertThat(counts(cluster, node).deletions()).isEqualTo(3);

      cluster.stop(node);
      cluster.start(node);
      put(cluster, "c");
      assertThat(counts(cluster, node).keys()).hasValue(2);
    }
  }

  private static void put(ServerCluster cluster, String key) {
    cluster.atLeader(
        node -> cluster.kv(node).put(PutRequest.newBuilder().setKey(copyFromUtf8(key)).build()));
  }

  private static void delete(ServerCluster cluster, String key, String end) {
    DeleteRequest range =
        DeleteRequest.newBuilder().setKey(copyFromUtf8(key)).setRangeEnd(copyFromUtf8(end)).build();
    cluster.atLeader(node -> cluster.kv(node).delete(range));
  }

  private static StateReadings.Counts counts(ServerCluster cluster, NodeId node) {
    return await()
        .atMost(Duration.ofMinutes(1))
        .until(cluster.figures(node)::counts, now -> now != null && now.keys().isPresent());
  }
}
