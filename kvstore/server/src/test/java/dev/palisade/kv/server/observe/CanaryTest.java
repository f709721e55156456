package dev.palisade.kv.server.observe;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import dev.palisade.kv.admin.HealthCheck;
import dev.palisade.kv.server.PalisadeServer;
import dev.palisade.kv.server.ServerCluster;
import dev.palisade.proto.kv.Consistency;
import dev.palisade.proto.kv.GetRequest;
import dev.palisade.proto.kv.KvGrpc;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.OperationBatch;
import dev.palisade.proto.kv.PutRequest;
import dev.palisade.proto.kv.ResultBatch;
import dev.palisade.raft.FeatureLevel;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.detect.Verdict;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.stub.BlockingClientCall;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class CanaryTest {
  @TempDir private Path folder = Path.of("");

  @Test
  void theLeaderWritesAndReadsAFollowerReadsAndNoRevisionIsUsed() throws Exception {
    try (ServerCluster cluster = ServerCluster.of(folder)) {
      NodeId leader = cluster.leader();
      long revision = revision(cluster, leader);
      HealthCheck writes = cluster.canary(leader).check();
      assertThat(writes.passed()).as(writes.detail()).isTrue();
      assertThat(writes.detail()).matches("a write and a linearizable read took [0-9.]+ ms");
      HealthCheck reads = cluster.canary(cluster.follower()).check();
      assertThat(reads.passed()).as(reads.detail()).isTrue();
      assertThat(reads.detail()).startsWith("a read of this follower's state took ");
      assertThat(revision(cluster, leader)).isEqualTo(revision);

      for (NodeId other : cluster.running()) {
        if (!other.equals(leader)) {
          cluster.stop(other);
        }
      }
      Awaitility.await("a canary that fails without a quorum")
          .atMost(Duration.ofSeconds(20))
          .until(() -> !cluster.canary(leader).check().passed());
    }
  }

  @Test
  void theAuditLogShowsTheWritesOfClientsAndNoCanary() throws Exception {
    NodeId leader;
    try (ServerCluster cluster = new ServerCluster(folder, Map.of("audit", "all"))) {
      leader = cluster.leader();
      assertThat(cluster.canary(leader).check().passed()).isTrue();
      cluster
          .kv(leader)
          .put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("mine")).build());
    }
    StringBuilder audit = new StringBuilder();
    try (Stream<Path> files = Files.list(folder.resolve(leader.toString()).resolve("audit"))) {
      for (Path file : files.toList()) {
        audit.append(Files.readString(file));
      }
    }
    assertThat(audit).contains("mine").doesNotContain("canary");
  }

  @Test
  void aClientThatLeavesFailsNoCheckOfOthers() throws Exception {
    try (ServerCluster cluster = ServerCluster.of(folder)) {
      Canary canary = cluster.canary(cluster.leader());
      Thread.currentThread().interrupt();
      HealthCheck left = canary.check();
      assertThat(Thread.interrupted()).isTrue();
      assertThat(left.passed()).isFalse();
      HealthCheck next = canary.check();
      assertThat(next.passed()).as(next.detail()).isTrue();
    }
  }

  @Test
  void healthChecksOverGrpcAnswerForLiveReadyAndDeepByName() throws Exception {
    try (ServerCluster cluster = new ServerCluster(folder, Map.of("canary-seconds", "1"))) {
      NodeId leader = cluster.leader();
      for (String name : new String[] {"live", "ready", "deep"}) {
        Awaitility.await(name)
            .atMost(Duration.ofSeconds(20))
            .ignoreExceptions()
            .until(
                () ->
                    HealthGrpc.newBlockingStub(cluster.channel(leader))
                            .check(HealthCheckRequest.newBuilder().setService(name).build())
                            .getStatus()
                        == ServingStatus.SERVING);
      }
    }
  }

  @Test
  void theDetectorsLearnOfCanariesThatGetNoAnswer() throws Exception {
    CountDownLatch released = new CountDownLatch(1);
    try (ServerCluster cluster = new ServerCluster(folder, Map.of("canary-seconds", "1"))) {
      NodeId hung = cluster.follower();
      PalisadeServer leader = cluster.server(cluster.leader());
      cluster.clients(hung).add(() -> Uninterruptibles.awaitUninterruptibly(released));
      cluster.clients(hung).run();
      try {
        Awaitility.await("the verdict")
            .atMost(Duration.ofSeconds(40))
            .until(
                () ->
                    leader.node().monitor().health().verdicts().stream()
                        .anyMatch(
                            each ->
                                each.kind() == Verdict.Kind.CANARY && each.node().equals(hung)));
      } finally {
        released.countDown();
      }
    }
  }

  @Test
  void theAnswersOfANodeSaySoWhileItIsSuspected() throws Exception {
    try (ServerCluster cluster = ServerCluster.of(folder)) {
      NodeId follower = cluster.follower();
      GetRequest.Builder get =
          GetRequest.newBuilder()
              .setKey(ByteString.copyFromUtf8("k"))
              .setConsistency(Consistency.STALE);
      OperationBatch read =
          OperationBatch.newBuilder()
              .addOperations(Operation.newBuilder().setId(1).setGet(get))
              .build();
      BlockingClientCall<OperationBatch, ResultBatch> stream =
          KvGrpc.newBlockingV2Stub(cluster.channel(follower)).execute();
      Callable<Boolean> isSuspected =
          () -> stream.write(read) && stream.read(10, TimeUnit.SECONDS).getSuspected();
      Awaitility.await("the mark")
          .atMost(Duration.ofSeconds(40))
          .until(
              () -> { // On a busy machine, the verdict needs more failures.
                cluster.server(follower).node().monitor().canaryTimedOut();
                return isSuspected.call();
              });
      cluster.server(follower).node().monitor().canaryAnswered();
      Awaitility.await("its end").atMost(Duration.ofSeconds(40)).until(() -> !isSuspected.call());
    }
  }

  /** The queues of the edge are not thread-safe. */
  @Test
  void aCanaryEntersTheEdgeOnlyOnTheThreadOfTheClients() throws Exception {
    CountDownLatch released = new CountDownLatch(1);
    try (ServerCluster cluster = ServerCluster.of(folder)) {
      PalisadeServer leader = cluster.server(cluster.leader());
      Awaitility.await("the last entry of a new cluster")
          .atMost(Duration.ofSeconds(30))
          .until(
              () ->
                  leader.node().replica().membership().featureLevel() == FeatureLevel.newest()
                      && leader.node().status().appliedIndex()
                          == leader.node().status().lastIndex());
      cluster
          .kv(cluster.leader())
          .put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build());
      long lastIndex = leader.node().status().lastIndex();
      cluster.clients(cluster.leader()).run(() -> Uninterruptibles.awaitUninterruptibly(released));
      try {
        assertThat(cluster.canary(cluster.leader()).check().passed()).isFalse();
        assertThat(leader.node().status().lastIndex()).isEqualTo(lastIndex);
      } finally {
        released.countDown();
      }
    }
  }

  private static long revision(ServerCluster cluster, NodeId node) {
    return Objects.requireNonNull(cluster.figures(node).counts()).revision();
  }
}
