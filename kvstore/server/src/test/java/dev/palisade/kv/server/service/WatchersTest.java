package dev.palisade.kv.server.service;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.palisade.kv.server.ServerCluster;
import dev.palisade.kv.server.etcd.EtcdCluster;
import dev.palisade.proto.kv.DeleteRequest;
import dev.palisade.proto.kv.KvGrpc;
import dev.palisade.proto.kv.PutRequest;
import dev.palisade.proto.kv.WatchItem;
import dev.palisade.proto.kv.WatchRequest;
import dev.palisade.proto.kv.WatchResponse;
import dev.palisade.proto.kv.WatchStart;
import dev.palisade.proto.kv.WatchesGrpc;
import dev.palisade.raft.NodeId;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Watches over real connections. */
@Tag("long")
class WatchersTest {
  /** After this time, a node may close the connection of a client that reads nothing. */
  private static final Duration STALLED = Duration.ofSeconds(15);

  private static final int PUTS = 100;
  private static final int UNREAD_PUTS = Boolean.getBoolean("tests.full") ? 100 : 50;
  private static final int VALUE_BYTES = 100_000;

  @TempDir private Path directory = Path.of("");

  @Test
  void aWatcherThatDoesNotReadCostsNobodyElseAnythingAndMissesNothing() throws Exception {
    // At least 5 MB of changes, and their previous values: a queue of them would exceed the memory
    // for one connection.
    try (ServerCluster cluster =
        ServerCluster.ofTwo(directory, Map.of("max-answer-bytes", "4194304"))) {
      NodeId leader = cluster.leader();
      long began = System.nanoTime();
      try (Watcher slow = new Watcher(cluster, leader);
          Watcher fast = new Watcher(cluster, leader);
          Watcher atFollower = new Watcher(cluster, cluster.follower())) {
        fast.call.request(Integer.MAX_VALUE);
        atFollower.call.request(Integer.MAX_VALUE);
        List<Long> revisions = new ArrayList<>();
        for (int i = 0; i < UNREAD_PUTS; i++) {
          revisions.add(cluster.kv(leader).put(put()).getRevision());
        }
        fast.awaits(revisions);
        atFollower.awaits(revisions);
        assertThat(slow.revisions).isEmpty();

        slow.call.request(Integer.MAX_VALUE);
        slow.awaitsEndOr(UNREAD_PUTS);
        int got = slow.revisions.size();
        assertThat(slow.revisions).isEqualTo(revisions.subList(0, got));
        if (got < UNREAD_PUTS) { // On a busy machine, the puts outlast the node's patience.
          assertThat(Duration.ofNanos(System.nanoTime() - began)).isGreaterThan(STALLED);
          assertThat(slow.end.join().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
          try (Watcher again = new Watcher(cluster, leader, revisions.get(got))) {
            again.call.request(Integer.MAX_VALUE);
            again.awaits(revisions.subList(got, UNREAD_PUTS));
          }
        }
      }
      assertThat(cluster.halts).isEmpty();
    }
  }

  @Test
  void aClientThatTakesNoFragmentsGetsAWideRevisionInOneMessage() throws Exception {
    try (EtcdCluster one = EtcdCluster.ofOne(directory);
        Watcher watcher = new Watcher(one.nodes(), one.nodes().leader())) {
      KvGrpc.KvBlockingStub kv =
          one.nodes().kv(one.nodes().leader()).withDeadlineAfter(2, TimeUnit.MINUTES);
      watcher.call.request(Integer.MAX_VALUE);
      List<Long> revisions = new ArrayList<>();
      for (int i = 0; i < PUTS; i++) {
        revisions.add(
            kv.put(put().toBuilder().setKey(copyFromUtf8("k" + i)).build()).getRevision());
      }
      revisions.add(
          kv.delete(
                  DeleteRequest.newBuilder()
                      .setKey(copyFromUtf8("k"))
                      .setRangeEnd(copyFromUtf8("l"))
                      .build())
              .getRevision());
      revisions.add(kv.put(put()).getRevision());

      watcher.awaits(revisions);
      assertThat(watcher.previousBytes).hasValue((long) PUTS * VALUE_BYTES);
    }
  }

  private static PutRequest put() {
    return PutRequest.newBuilder()
        .setKey(copyFromUtf8("k"))
        .setValue(ByteString.copyFrom(new byte[VALUE_BYTES]))
        .build();
  }

  /** Watches everything, over a connection of its own; reads when told to. */
  private static final class Watcher implements AutoCloseable {
    final List<Long> revisions = new CopyOnWriteArrayList<>();
    final AtomicLong previousBytes = new AtomicLong();
    final CompletableFuture<Status> end = new CompletableFuture<>();
    final ClientCall<WatchRequest, WatchResponse> call;
    private final ManagedChannel channel;

    Watcher(ServerCluster cluster, NodeId at) {
      this(cluster, at, 1);
    }

    Watcher(ServerCluster cluster, NodeId at, long fromRevision) {
      channel =
          NettyChannelBuilder.forTarget("dns:///" + cluster.channel(at).authority())
              .usePlaintext()
              .maxInboundMessageSize(64 << 20)
              .build();
      call = channel.newCall(WatchesGrpc.getWatchMethod(), CallOptions.DEFAULT);
      call.start(
          new ClientCall.Listener<>() {
            @Override
            public void onMessage(WatchResponse response) {
              response.getItemsList().stream()
                  .flatMap(item -> item.getRevision().getEventsList().stream())
                  .forEach(event -> previousBytes.addAndGet(event.getPrevious().getValue().size()));
              response.getItemsList().stream()
                  .filter(WatchItem::hasRevision)
                  .forEach(item -> revisions.add(item.getRevision().getRevision()));
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
              end.complete(status);
            }
          },
          new Metadata());
      call.sendMessage(
          WatchRequest.newBuilder()
              .addStart(
                  WatchStart.newBuilder()
                      .setWatch(1)
                      .setRangeEnd(ByteString.copyFrom(new byte[1]))
                      .setPrevious(true)
                      .setEveryPrevious(true)
                      .setFromRevision(fromRevision))
              .build());
    }

    void awaits(List<Long> expected) {
      awaitsEndOr(expected.size());
      assertThat(revisions).as("the stream's end: %s", end.getNow(null)).isEqualTo(expected);
    }

    void awaitsEndOr(int count) {
      Awaitility.await(count + " revisions")
          .atMost(Duration.ofSeconds(60))
          .until(revisions::size, size -> size >= count || end.isDone());
    }

    @Override
    public void close() {
      channel.shutdownNow();
    }
  }
}
