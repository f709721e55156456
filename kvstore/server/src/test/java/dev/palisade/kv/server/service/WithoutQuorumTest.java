package dev.palisade.kv.server.service;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.palisade.kv.server.OperationStream;
import dev.palisade.kv.server.ServerCluster;
import dev.palisade.proto.kv.Consistency;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.GetRequest;
import dev.palisade.proto.kv.GetResponse;
import dev.palisade.proto.kv.KvGrpc;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.PutRequest;
import dev.palisade.raft.NodeId;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A minority refuses writes and linearizable reads, and marks the answers to stale reads as such.
 */
class WithoutQuorumTest {
  private static final GetRequest GET = GetRequest.newBuilder().setKey(copyFromUtf8("k")).build();
  private static final GetRequest STALE_GET =
      GET.toBuilder().setConsistency(Consistency.STALE).build();
  private static final PutRequest PUT =
      PutRequest.newBuilder().setKey(copyFromUtf8("k")).setValue(copyFromUtf8("v")).build();

  @TempDir Path directory;

  @Test
  void aLoneNodeRefusesWritesAndReadsWithinTheDeadlineAndAnswersStaleReads() throws Exception {
    try (ServerCluster cluster =
        new ServerCluster(directory, Map.of("election-timeout-millis", "1000"))) {
      NodeId alone = strandALeaderWithAPutInItsLog(cluster);

      Awaitility.await("the node takes it that there is no quorum")
          .atMost(Duration.ofSeconds(20))
          .until(() -> refusal(cluster, alone, true).getCode() == ErrorCode.NO_QUORUM);
      assertThat(refusal(cluster, alone, true).getOutcome())
          .as("it was never proposed")
          .isEqualTo(Error.Outcome.REFUSED);
      assertThat(refusal(cluster, alone, false).getCode()).isEqualTo(ErrorCode.NO_QUORUM);

      GetResponse stale = cluster.kv(alone).get(STALE_GET);
      assertThat(stale.getStale()).isTrue();
      assertThat(stale.getKv().getValue().toStringUtf8()).isEqualTo("v");
      assertThat(health(cluster, alone)).isEqualTo(ServingStatus.NOT_SERVING);

      cluster.startAll();
      assertThat(cluster.atLeader(leader -> cluster.kv(leader).get(GET)).getStale()).isFalse();
      assertThat(cluster.halts).isEmpty();
    }
  }

  @Test
  void aFollowerNamesTheLeaderAndAnswersStaleReads() throws Exception {
    try (ServerCluster cluster = ServerCluster.ofTwo(directory, Map.of())) {
      cluster.atLeader(leader -> cluster.kv(leader).put(PUT));
      NodeId follower = cluster.follower();
      Awaitility.await("the follower serves, for it knows who leads")
          .atMost(Duration.ofSeconds(20))
          .until(() -> health(cluster, follower) == ServingStatus.SERVING);
      Error error;
      try (OperationStream stream = new OperationStream(cluster.channel(follower))) {
        error = stream.runOrRedirect(Operation.newBuilder().setPut(PUT)).getError();
      }
      assertThat(error.getCode()).isEqualTo(ErrorCode.NOT_LEADER);
      assertThat(error.getOutcome()).isEqualTo(Error.Outcome.REFUSED);
      assertThat(error.getNotLeader().getLeaderEndpoint())
          .isEqualTo(cluster.endpoint(cluster.leader()));
      Awaitility.await("the follower has applied the put")
          .atMost(Duration.ofSeconds(20))
          .until(() -> cluster.kv(follower).get(STALE_GET).hasKv());
    }
  }

  /** On a busy machine the leader may step down before the put arrives; then it tries again. */
  private static NodeId strandALeaderWithAPutInItsLog(ServerCluster cluster) throws IOException {
    for (int attempt = 0; attempt < 10; attempt++) {
      cluster.startAll();
      cluster.atLeader(leader -> cluster.kv(leader).put(PUT));
      NodeId alone = cluster.leader();
      for (NodeId id : cluster.running()) {
        if (!id.equals(alone)) {
          cluster.crash(id);
        }
      }
      Error put = refusal(cluster, alone, true);
      if (put.getOutcome() == Error.Outcome.UNKNOWN) {
        assertThat(put.getCode()).isEqualTo(ErrorCode.NO_QUORUM);
        return alone;
      }
    }
    throw new AssertionError("no put at a lone leader had an unknown outcome");
  }

  private static Error refusal(ServerCluster cluster, NodeId node, boolean write) {
    // A call waits for a leader until the node reports no quorum.
    KvGrpc.KvBlockingStub kv = cluster.kv(node).withDeadlineAfter(30, TimeUnit.SECONDS);
    return ServerCluster.errorOf(
        catchThrowable(
            () -> {
              if (write) {
                kv.put(PUT);
              } else {
                kv.get(GET);
              }
            }));
  }

  private static ServingStatus health(ServerCluster cluster, NodeId node) {
    return HealthGrpc.newBlockingStub(cluster.channel(node))
        .withDeadlineAfter(60, TimeUnit.SECONDS)
        .check(HealthCheckRequest.getDefaultInstance())
        .getStatus();
  }
}
