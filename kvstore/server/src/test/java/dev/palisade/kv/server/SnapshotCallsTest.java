package dev.palisade.kv.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.palisade.kv.rocks.SnapshotManifest;
import dev.palisade.kv.server.config.ServerConfig;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.KvGrpc;
import dev.palisade.proto.kv.PutRequest;
import dev.palisade.proto.kv.SaveSnapshotHeader;
import dev.palisade.proto.kv.SaveSnapshotRequest;
import dev.palisade.proto.kv.SnapshotsGrpc;
import dev.palisade.proto.kv.TakeSnapshotRequest;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.QueueUse;
import dev.palisade.raft.runtime.LoopbackPorts;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotCallsTest {
  /** Of 16, one address gets three quarters. */
  private static final int TAKES_OF_ADDRESS = 12;

  private final List<Throwable> failures = new CopyOnWriteArrayList<>();
  private final List<NodeSupervisor> nodes = new ArrayList<>();
  private final List<ManagedChannel> channels = new ArrayList<>();

  @AfterEach
  void stop() {
    channels.forEach(ManagedChannel::shutdownNow);
    nodes.forEach(NodeSupervisor::stop);
  }

  @Test
  void callsThatWaitForSnapshotsAreLimitedAndCounted(@TempDir Path directory) throws Exception {
    Semaphore held = new Semaphore(0);
    try (ServerCluster cluster = ServerCluster.of(directory)) {
      NodeId node = cluster.leader();
      PalisadeServer server = cluster.server(node);
      try {
        server.node().replica().snapshotter().takeNow(_ -> held.acquireUninterruptibly());
        await(held::hasQueuedThreads);
        SnapshotsGrpc.SnapshotsStub calls = SnapshotsGrpc.newStub(cluster.channel(node));
        for (int i = 0; i < TAKES_OF_ADDRESS + 5; i++) {
          calls.take(TakeSnapshotRequest.getDefaultInstance(), new Failures<>());
        }
        for (int i = 0; i < 2; i++) {
          calls.save(SaveSnapshotRequest.newBuilder().setStale(true).build(), new Failures<>());
        }

        await(() -> failures.size() == 6);
        assertThat(failures)
            .allMatch(each -> ServerCluster.errorOf(each).getCode() == ErrorCode.OVERLOADED);
        assertThat(server.queues())
            .contains(
                new QueueUse("snapshot_takes", TAKES_OF_ADDRESS, 16),
                new QueueUse("snapshot_saves", 1, 2));
      } finally {
        held.release();
      }
      await(() -> server.queues().contains(new QueueUse("snapshot_takes", 0, 16)));
    }
  }

  @Test
  void anyNodeSavesWhatWasAcknowledgedAndWithoutAQuorumOnlyIfItMayBeStale(@TempDir Path directory)
      throws Exception {
    startTwoWithRealSnapshots(directory);
    byte[] noise = new byte[600_000];
    new Random(1).nextBytes(noise);
    PutRequest put =
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("k"))
            .setValue(ByteString.copyFrom(noise))
            .build();
    long revision =
        withALeader(() -> KvGrpc.newBlockingStub(channels.getFirst()).put(put)).getRevision();

    for (int node : List.of(1, 2)) {
      SnapshotManifest saved = withALeader(() -> save(node, false));
      assertThat(saved.state().revision()).isGreaterThanOrEqualTo(revision);
      var taken = snapshots(node).take(TakeSnapshotRequest.getDefaultInstance());
      assertThat(taken.getIndex()).isGreaterThanOrEqualTo(saved.snapshot().index());
      assertThat(taken.getBytes()).isGreaterThan(noise.length);
    }

    nodes.removeLast().stop();
    assertThatThrownBy(() -> save(1, false))
        .extracting(each -> ServerCluster.errorOf(each).getCode())
        .isIn(ErrorCode.NO_QUORUM, ErrorCode.NOT_LEADER);
    assertThat(save(1, true).state().revision()).isGreaterThanOrEqualTo(revision);
    assertThat(failures).isEmpty();
  }

  /** Checks the header and the chunks too. */
  private SnapshotManifest save(int node, boolean mayBeStale) throws IOException {
    long beganMillis = System.currentTimeMillis();
    var messages =
        snapshots(node).save(SaveSnapshotRequest.newBuilder().setStale(mayBeStale).build());
    SaveSnapshotHeader header = messages.next().getHeader();
    assertThat(header.getClusterId()).isEqualTo(7);
    assertThat(header.getNode()).isEqualTo(node);
    assertThat(header.getCreatedMillis()).isBetween(beganMillis, System.currentTimeMillis());
    SnapshotManifest manifest =
        SnapshotManifest.decode(header.getManifest().asReadOnlyByteBuffer());
    IntSummaryStatistics chunkBytes = new IntSummaryStatistics();
    messages.forEachRemaining(each -> chunkBytes.accept(each.getChunk().size()));
    assertThat(chunkBytes.getMin()).isPositive();
    assertThat(chunkBytes.getMax()).isEqualTo(262_144);
    assertThat(chunkBytes.getSum()).isEqualTo(manifest.totalBytes());
    return manifest;
  }

  private SnapshotsGrpc.SnapshotsBlockingStub snapshots(int node) {
    return SnapshotsGrpc.newBlockingStub(channels.get(node - 1))
        .withDeadlineAfter(Duration.ofSeconds(60));
  }

  private void startTwoWithRealSnapshots(Path directory) throws IOException {
    StringJoiner members = new StringJoiner(";");
    for (int id = 1; id <= 2; id++) {
      String client = "127.0.0.1:" + LoopbackPorts.next();
      members.add(id + "=127.0.0.1:" + LoopbackPorts.next() + "," + client);
      channels.add(NettyChannelBuilder.forTarget(client).usePlaintext().build());
    }
    for (String id : List.of("1", "2")) {
      Map<String, String> flags =
          new TreeMap<>(Map.of("node-id", id, "cluster-id", "7", "members", members.toString()));
      flags.put("data", directory.resolve(id).toString());
      flags.put("segment-bytes", "1048576");
      flags.put("admin-listen", "");
      ServerConfig config = ServerConfig.load(flags, Map.of(), Optional.empty());
      nodes.add(new NodeSupervisor(config, (_, cause) -> failures.add(cause)));
      nodes.getLast().start();
    }
  }

  private static <T> T withALeader(Callable<T> call) {
    return Awaitility.await()
        .atMost(Duration.ofSeconds(60))
        .ignoreException(StatusRuntimeException.class)
        .until(call, _ -> true);
  }

  private static void await(Callable<Boolean> condition) {
    Awaitility.await().atMost(Duration.ofSeconds(30)).until(condition);
  }

  private final class Failures<T> implements StreamObserver<T> {
    @Override
    public void onNext(T answer) {}

    @Override
    public void onError(Throwable failure) {
      failures.add(failure);
    }

    @Override
    public void onCompleted() {}
  }
}
