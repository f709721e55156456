package dev.palisade.kv.server.observe;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.palisade.kv.server.OperationStream;
import dev.palisade.kv.server.ServerCluster;
import dev.palisade.kv.server.port.ConsoleHeader;
import dev.palisade.kv.server.service.WireFigures;
import dev.palisade.proto.kv.DiagnosticsGrpc;
import dev.palisade.proto.kv.FollowRequest;
import dev.palisade.proto.kv.FollowResponse;
import dev.palisade.proto.kv.GetRequest;
import dev.palisade.proto.kv.KvGrpc;
import dev.palisade.proto.kv.NodeFigures;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.PutRequest;
import dev.palisade.proto.kv.StatusRequest;
import dev.palisade.raft.NodeId;
import io.grpc.Context;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The figures that metrics, the console and {@code palisade top} are made of. */
@Tag("slow")
class TrafficFiguresTest {
  private static final GetRequest GET = GetRequest.newBuilder().setKey(copyFromUtf8("k")).build();
  private static final PutRequest PUT = PutRequest.newBuilder().setKey(copyFromUtf8("k")).build();

  @TempDir private Path folder = Path.of("");

  @Test
  void canariesAndTheReadsOfTheConsoleAreNoTraffic() throws Exception {
    try (ServerCluster cluster = ServerCluster.of(folder)) {
      NodeId leader = cluster.leader();
      KvGrpc.KvBlockingStub console = cluster.kv(leader).withInterceptors(ConsoleHeader.attached());
      console.get(GET);
      for (NodeId node : cluster.running()) {
        await("a canary").until(() -> cluster.canary(node).check().passed());
        NodeFigures idle = figures(cluster, node);
        assertThat(idle.getOperations()).isZero();
        assertThat(idle.getFailures()).isZero();
        assertThat(idle.getWrites().getCountsList()).isEmpty();
        assertThat(idle.getReads().getCountsList()).isEmpty();
        assertThat(follow(cluster, node).getEventsList()).noneMatch(event -> event.hasCall());
      }

      cluster.kv(leader).get(GET);
      console.put(PUT); // The mark hides no write.
      assertThat(figures(cluster, leader).getGets()).isOne();
      assertThat(figures(cluster, leader).getPuts()).isOne();

      NodeId follower = cluster.follower();
      try (OperationStream stream = new OperationStream(cluster.channel(follower))) {
        assertThat(stream.runOrRedirect(Operation.newBuilder().setPut(PUT)).hasError()).isTrue();
      }
      assertThat(figures(cluster, follower).getFailures()).as("sent on to the leader").isZero();
    }
  }

  @Test
  void aNodeKnowsWhatHappenedBeforeAnybodyLooked() throws Exception {
    try (ServerCluster cluster = ServerCluster.of(folder)) {
      NodeId leader = cluster.leader();
      cluster.kv(leader).put(PUT);
      long written = System.nanoTime();
      await("a reading with the put")
          .atMost(Duration.ofSeconds(30))
          .pollInterval(Duration.ofMillis(500))
          .until(
              () ->
                  follow(cluster, leader).getEarlierFiguresList().stream()
                      .anyMatch(reading -> reading.getPuts() == 1));

      long sinceWrite = Duration.ofNanos(System.nanoTime() - written).toMillis();
      StatusRequest status = StatusRequest.getDefaultInstance();
      assertThat(cluster.node(leader).status(status).getLeadingMillis())
          .isGreaterThanOrEqualTo(sinceWrite);
      assertThat(cluster.node(cluster.follower()).status(status).hasLeadingMillis()).isFalse();
    }
  }

  private static NodeFigures figures(ServerCluster cluster, NodeId node) {
    return WireFigures.of(cluster.figures(node).readings());
  }

  private static FollowResponse follow(ServerCluster cluster, NodeId node) throws Exception {
    try (Context.CancellableContext call = Context.current().withCancellation()) {
      return call.call(
          () ->
              DiagnosticsGrpc.newBlockingStub(cluster.channel(node))
                  .follow(FollowRequest.newBuilder().setWithEarlierFigures(true).build())
                  .next());
    }
  }
}
