package dev.palisade.kv.server.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.palisade.kv.rocks.SnapshotManifest;
import dev.palisade.kv.server.NodeSupervisor;
import dev.palisade.kv.server.PalisadeServer;
import dev.palisade.kv.server.ServerCluster;
import dev.palisade.kv.server.config.ServerConfig;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.KvGrpc;
import dev.palisade.proto.kv.NodeGrpc;
import dev.palisade.proto.kv.PutRequest;
import dev.palisade.proto.kv.SaveSnapshotHeader;
import dev.palisade.proto.kv.SaveSnapshotRequest;
import dev.palisade.proto.kv.SnapshotsGrpc;
import dev.palisade.proto.kv.StatusRequest;
import dev.palisade.proto.kv.StatusResponse;
import dev.palisade.proto.kv.TakeSnapshotRequest;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.QueueUse;
import dev.palisade.raft.runtime.LoopbackPorts;
import io.grpc.Attributes;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.file.Files;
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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("long")
class SnapshotCallsTest {
  /** Of 16, one address gets three quarters. */
  private static final int TAKES_OF_ADDRESS = 12;

  private final List<Throwable> failures = new CopyOnWriteArrayList<>();
  private final List<NodeSupervisor> nodes = new ArrayList<>();
  private final List<ManagedChannel> channels = new ArrayList<>();
  private final Map<String, String> settings = new TreeMap<>();

  @AfterEach
  void stop() {
    channels.forEach(ManagedChannel::shutdownNow);
    nodes.forEach(NodeSupervisor::stop);
  }

  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "it needs several loopback addresses")
  void callsThatWaitForSnapshotsAreLimitedAndCounted(@TempDir Path directory) throws Exception {
    Semaphore held = new Semaphore(0);
    try (ServerCluster cluster = ServerCluster.ofOne(directory, Map.of())) {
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
        assertThat(cluster.queues(node))
            .contains(
                new QueueUse("snapshot_takes", TAKES_OF_ADDRESS, 16),
                new QueueUse("snapshot_saves", 1, 2));

        String endpoint = cluster.endpoint(node);
        saveFrom("127.0.0.2", endpoint);
        await(() -> cluster.queues(node).contains(new QueueUse("snapshot_saves", 2, 2)));
        saveFrom("127.0.0.3", endpoint);
        await(() -> failures.size() == 7);
        assertThat(ServerCluster.errorOf(failures.getLast()).getCode())
            .isEqualTo(ErrorCode.OVERLOADED);
      } finally {
        held.release();
      }
      await(() -> cluster.queues(node).contains(new QueueUse("snapshot_takes", 0, 16)));
    }
  }

  @Test
  void anyNodeSavesWhatWasAcknowledgedAndWithoutAQuorumOnlyIfItMayBeStale(@TempDir Path directory)
      throws Exception {
    startWithRealSnapshots(directory, 2);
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

  @ParameterizedTest
  @CsvSource({"0, false", "3600, true"})
  void theStatusOfABackupHasARehearsalOnlyIfTheNodeRehearses(
      String seconds, boolean rehearses, @TempDir Path directory) throws IOException {
    settings.put("backup-to", Files.createDirectory(directory.resolve("archive")).toString());
    settings.put("backup-rehearse-seconds", seconds);
    startWithRealSnapshots(directory, 1);

    await(() -> status(1).getBackup().getRestorableHlc() != 0);

    assertThat(status(1).getBackup().hasRehearsal()).isEqualTo(rehearses);
  }

  private StatusResponse status(int node) {
    return NodeGrpc.newBlockingStub(channels.get(node - 1))
        .status(StatusRequest.getDefaultInstance());
  }

  private void saveFrom(String ownHost, String endpoint) {
    var picker =
        new NettyChannelBuilder.LocalSocketPicker() {
          @Override
          public SocketAddress createSocketAddress(SocketAddress remote, Attributes attributes) {
            return new InetSocketAddress(ownHost, 0);
          }
        };
    channels.add(
        NettyChannelBuilder.forTarget(endpoint).localSocketPicker(picker).usePlaintext().build());
    SnapshotsGrpc.newStub(channels.getLast())
        .save(SaveSnapshotRequest.newBuilder().setStale(true).build(), new Failures<>());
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

  private void startWithRealSnapshots(Path directory, int size) throws IOException {
    StringJoiner members = new StringJoiner(";");
    for (int id = 1; id <= size; id++) {
      String client = "127.0.0.1:" + LoopbackPorts.next();
      members.add(id + "=127.0.0.1:" + LoopbackPorts.next() + "," + client);
      channels.add(NettyChannelBuilder.forTarget(client).usePlaintext().build());
    }
    for (int node = 1; node <= size; node++) {
      String id = Integer.toString(node);
      Map<String, String> flags =
          new TreeMap<>(Map.of("node-id", id, "cluster-id", "7", "members", members.toString()));
      flags.put("data", directory.resolve(id).toString());
      flags.put("segment-bytes", "1048576");
      flags.put("admin-listen", "");
      flags.putAll(settings);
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
