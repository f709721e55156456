package dev.palisade.kv.server.port;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.palisade.kv.server.ServerCluster;
import dev.palisade.proto.kv.KvGrpc;
import dev.palisade.proto.kv.PutRequest;
import dev.palisade.proto.kv.StateHashRequest;
import dev.palisade.raft.NodeId;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyChannelBuilder;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What a node holds for calls that their clients leave open is limited. */
@Timeout(60)
class UnfinishedCallsTest {
  @TempDir private Path directory = Path.of("");

  @Test
  void aClientThatDoesNotEndItsCallsLosesItsConnection() throws Exception {
    try (ServerCluster cluster = ServerCluster.ofOne(directory, Map.of())) {
      NodeId leader = cluster.leader();
      PutRequest large =
          PutRequest.newBuilder()
              .setKey(copyFromUtf8("large"))
              .setValue(ByteString.copyFrom(new byte[1 << 20]))
              .build();
      ManagedChannel greedy =
          NettyChannelBuilder.forTarget("dns:///" + cluster.channel(leader).authority())
              .usePlaintext()
              .disableRetry()
              .build();
      try {
        List<CompletableFuture<Status>> ends = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
          ends.add(leaveOpen(greedy, KvGrpc.getPutMethod(), large));
        }
        // If a write notices the closed connection before a read does, gRPC's client says UNKNOWN.
        assertThat(ends.getFirst().get(20, TimeUnit.SECONDS))
            .satisfiesAnyOf(
                end -> assertThat(end.getCode()).isEqualTo(Status.Code.UNAVAILABLE),
                end -> assertThat(end.getCause()).isInstanceOf(ClosedChannelException.class));
      } finally {
        greedy.shutdownNow();
      }
      KvGrpc.newBlockingStub(cluster.channel(leader))
          .withDeadlineAfter(10, TimeUnit.SECONDS)
          .put(large);
    }
  }

  @Test
  void aRequestThatHoldsNoKeysAndValuesMustBeShort() throws Exception {
    try (ServerCluster cluster = ServerCluster.ofOne(directory, Map.of())) {
      NodeId leader = cluster.leader();
      HealthCheckRequest watch =
          HealthCheckRequest.newBuilder().setService("s".repeat(1 << 20)).build();
      StateHashRequest hash =
          StateHashRequest.newBuilder()
              .setAtLeastIndex(Long.MAX_VALUE)
              .mergeFrom(
                  PutRequest.newBuilder()
                      .setValue(ByteString.copyFrom(new byte[1 << 20]))
                      .build()
                      .toByteArray())
              .build();
      assertThatThrownBy(() -> HealthGrpc.newBlockingStub(cluster.channel(leader)).check(watch))
          .hasMessageContaining("grpc.health.v1.Health/Check takes at most 1,024");
      assertThatThrownBy(() -> cluster.node(leader).stateHash(hash))
          .hasMessageContaining("palisade.kv.v1.Node/StateHash takes at most 65,536");
    }
  }

  /** Sends a request and does not end the call; returns how the node ends it. */
  private static <Q, R> CompletableFuture<Status> leaveOpen(
      ManagedChannel channel, MethodDescriptor<Q, R> method, Q request) {
    // As a stream, because gRPC's client would otherwise send the request only with the end.
    ClientCall<Q, R> call =
        channel.newCall(
            method.toBuilder().setType(MethodDescriptor.MethodType.BIDI_STREAMING).build(),
            CallOptions.DEFAULT);
    CompletableFuture<Status> end = new CompletableFuture<>();
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onClose(Status status, Metadata trailers) {
            end.complete(status);
          }
        },
        new Metadata());
    call.request(1);
    call.sendMessage(request);
    return end;
  }
}
