package dev.palisade.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import dev.palisade.proto.kv.ChangeMembershipRequest;
import dev.palisade.proto.kv.ChangeMembershipResponse;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.HealthCheck;
import dev.palisade.proto.kv.NodeGrpc;
import dev.palisade.proto.kv.NotLeaderDetail;
import dev.palisade.proto.kv.SaveSnapshotHeader;
import dev.palisade.proto.kv.SaveSnapshotRequest;
import dev.palisade.proto.kv.SaveSnapshotResponse;
import dev.palisade.proto.kv.SnapshotsGrpc;
import dev.palisade.proto.kv.StatusRequest;
import dev.palisade.proto.kv.StatusResponse;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.StreamObserver;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class NodesTest {
  /** More messages than may be in flight. */
  private static final int CHUNKS = 50;

  private static final String LEADER = "n2:7001";

  private final Server server;
  private final String endpoint;
  private final PalisadeClient client;

  NodesTest() throws IOException {
    server =
        NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
            .addService(new Snapshots())
            .addService(new Node())
            .build();
    server.start();
    endpoint = "127.0.0.1:" + server.getPort();
    client = PalisadeClient.builder().endpoints(endpoint).timeout(Duration.ofSeconds(20)).build();
  }

  @AfterEach
  void stop() throws InterruptedException {
    client.close();
    server.shutdownNow().awaitTermination();
  }

  @Test
  void aSavedSnapshotArrivesCompleteAndInOrder() {
    ByteArrayOutputStream read = new ByteArrayOutputStream();
    try (SnapshotReader snapshot = client.nodes().saveSnapshot(endpoint, true)) {
      assertThat(snapshot.clusterId()).isEqualTo(7);
      assertThat(snapshot.node()).isEqualTo(1);
      assertThat(snapshot.created()).isEqualTo(Instant.ofEpochMilli(1_000));
      assertThat(snapshot.manifest()).isEqualTo(Bytes.of("manifest"));
      for (var next = snapshot.next(); next.isPresent(); next = snapshot.next()) {
        read.write(next.get().get());
      }
      assertThat(snapshot.next()).as("after the end").isEmpty();
    }
    byte[] expected = new byte[CHUNKS];
    for (int i = 0; i < CHUNKS; i++) {
      expected[i] = (byte) i;
    }
    assertThat(read.toByteArray()).isEqualTo(expected);
  }

  @Test
  void aFollowerRefusesToSaveASnapshotAndNamesTheLeader() {
    assertThatThrownBy(() -> client.nodes().saveSnapshot(endpoint, false))
        .isInstanceOfSatisfying(
            NotLeaderException.class,
            refused -> assertThat(refused.leaderEndpoint()).isEqualTo(LEADER))
        .hasMessage("snapshot of " + endpoint + ": node 2 leads");
  }

  @Test
  void aNodeThatDoesNotKnowACallSaysSo() {
    assertThatThrownBy(() -> client.nodes().takeSnapshot(endpoint))
        .isInstanceOf(NodeFailedException.class)
        .hasMessageEndingWith("the node does not know this call");
  }

  @Test
  void aNodeThatIsDownIsNotReachable() throws InterruptedException {
    server.shutdownNow().awaitTermination();
    assertThatThrownBy(() -> client.nodes().status(endpoint))
        .isInstanceOfSatisfying(
            NodeFailedException.class,
            failure -> assertThat(failure.reason()).isEqualTo("not reachable"))
        .hasMessage("status of " + endpoint + ": not reachable");
  }

  @Test
  void aChangeWhoseConnectionBreaksHasAnUnknownOutcome() {
    assertThatThrownBy(
            () -> client.nodes().changeMembership(endpoint, MembershipChange.none().remove(3)))
        .isInstanceOf(UnknownOutcomeException.class);
  }

  @Test
  void aChangeThatReachesNoNodeIsRefused() throws InterruptedException {
    server.shutdownNow().awaitTermination();
    assertThatThrownBy(
            () -> client.nodes().changeMembership(endpoint, MembershipChange.none().remove(3)))
        .isInstanceOf(NodeFailedException.class);
  }

  @Test
  void aStatusNamesTheAdminPortAndTheChecksOfReadiness() {
    NodeStatus status = client.nodes().status(endpoint);
    assertThat(status.adminEndpoint()).isEqualTo(Optional.of("127.0.0.1:7003"));
    assertThat(status.checks()).containsExactly(new NodeStatus.Check("leader", false, "unknown"));
  }

  private static final class Node extends NodeGrpc.NodeImplBase {
    /** Ends as a call does whose connection breaks after the request has arrived. */
    @Override
    public void changeMembership(
        ChangeMembershipRequest request, StreamObserver<ChangeMembershipResponse> response) {
      response.onError(Status.UNAVAILABLE.withDescription("connection reset").asException());
    }

    @Override
    public void status(StatusRequest request, StreamObserver<StatusResponse> response) {
      response.onNext(
          StatusResponse.newBuilder()
              .setAdminEndpoint("127.0.0.1:7003")
              .addChecks(HealthCheck.newBuilder().setName("leader").setDetail("unknown"))
              .build());
      response.onCompleted();
    }
  }

  /** A follower. */
  private static final class Snapshots extends SnapshotsGrpc.SnapshotsImplBase {
    @Override
    public void save(SaveSnapshotRequest request, StreamObserver<SaveSnapshotResponse> response) {
      if (!request.getStale()) {
        response.onError(notLeader());
        return;
      }
      response.onNext(
          SaveSnapshotResponse.newBuilder()
              .setHeader(
                  SaveSnapshotHeader.newBuilder()
                      .setManifest(ByteString.copyFromUtf8("manifest"))
                      .setClusterId(7)
                      .setNode(1)
                      .setCreatedMillis(1_000))
              .build());
      for (int i = 0; i < CHUNKS; i++) {
        ByteString chunk = ByteString.copyFrom(new byte[] {(byte) i});
        response.onNext(SaveSnapshotResponse.newBuilder().setChunk(chunk).build());
      }
      response.onCompleted();
    }

    private static Throwable notLeader() {
      Error error =
          Error.newBuilder()
              .setCode(ErrorCode.NOT_LEADER)
              .setMessage("node 2 leads")
              .setNotLeader(NotLeaderDetail.newBuilder().setLeaderEndpoint(LEADER))
              .build();
      return StatusProto.toStatusRuntimeException(
          com.google.rpc.Status.newBuilder()
              .setCode(Status.Code.FAILED_PRECONDITION.value())
              .addDetails(Any.pack(error))
              .build());
    }
  }
}
