package dev.palisade.kv.server.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.ListenableFuture;
import dev.palisade.kv.server.ServerCluster;
import dev.palisade.proto.kv.DiagnosticsGrpc;
import dev.palisade.proto.kv.FollowRequest;
import dev.palisade.proto.kv.FollowResponse;
import dev.palisade.proto.kv.NodeGrpc;
import dev.palisade.proto.kv.StateHashRequest;
import dev.palisade.proto.kv.StateHashResponse;
import io.grpc.Attributes;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A client takes as many calls as it can get; another one, at another address, is served. */
class GreedyClientTest {
  private final ServerCluster cluster;
  private ManagedChannel greedy;
  private ManagedChannel other;

  GreedyClientTest(@TempDir Path folder) throws IOException {
    cluster = ServerCluster.ofOne(folder, Map.of());
  }

  @BeforeEach
  void connect() {
    String endpoint = cluster.endpoint(cluster.leader());
    greedy = connect(endpoint, "127.0.0.1");
    other = connect(endpoint, "127.0.0.2");
  }

  @AfterEach
  void close() throws Exception {
    greedy.shutdownNow();
    other.shutdownNow();
    cluster.close();
  }

  @Test
  void whoFollowsANodeManyTimesLeavesCallsToOthers() {
    int served = 0;
    while (follows(greedy)) {
      served++;
    }
    assertThat(served).isEqualTo(12);
    assertThat(follows(other)).isTrue();
  }

  @Test
  void whoWaitsForManyHashesLeavesCallsToOthers() {
    StateHashRequest never = StateHashRequest.newBuilder().setAtLeastIndex(1L << 40).build();
    List<ListenableFuture<StateHashResponse>> waiting = new ArrayList<>();
    for (int i = 0; i < 300; i++) {
      waiting.add(NodeGrpc.newFutureStub(greedy).stateHash(never));
    }
    await("those beyond the share are refused")
        .atMost(Duration.ofSeconds(60))
        .until(() -> waiting.stream().filter(Future::isDone).count() >= 300 - 256);

    StateHashResponse answer =
        NodeGrpc.newBlockingStub(other)
            .withDeadlineAfter(60, TimeUnit.SECONDS)
            .stateHash(StateHashRequest.getDefaultInstance());
    assertThat(answer.getHash().size()).isPositive();
  }

  /** Whether a further call gets events and figures; it stays open. */
  private static boolean follows(ManagedChannel client) {
    Iterator<FollowResponse> events =
        DiagnosticsGrpc.newBlockingStub(client)
            .withDeadlineAfter(60, TimeUnit.SECONDS)
            .follow(FollowRequest.getDefaultInstance());
    try {
      return events.next().hasFigures();
    } catch (StatusRuntimeException e) {
      assertThat(e.getStatus().getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
      return false;
    }
  }

  private static ManagedChannel connect(String endpoint, String from) {
    return NettyChannelBuilder.forTarget("dns:///" + endpoint)
        .usePlaintext()
        .localSocketPicker(
            new NettyChannelBuilder.LocalSocketPicker() {
              @Override
              public InetSocketAddress createSocketAddress(
                  SocketAddress remote, Attributes attributes) {
                return new InetSocketAddress(from, 0);
              }
            })
        .build();
  }
}
