package dev.palisade.kv.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.palisade.kv.admin.Health;
import dev.palisade.kv.rocks.DataFolder;
import dev.palisade.kv.server.config.ServerConfig;
import dev.palisade.kv.server.service.NodeStorage;
import dev.palisade.kv.state.store.MemoryStore;
import dev.palisade.proto.kv.KvGrpc;
import dev.palisade.proto.kv.NodeGrpc;
import dev.palisade.proto.kv.PutRequest;
import dev.palisade.proto.kv.PutResponse;
import dev.palisade.proto.kv.StatusRequest;
import dev.palisade.proto.kv.StatusResponse;
import dev.palisade.raft.FeatureLevel;
import dev.palisade.raft.log.RosterFile;
import dev.palisade.raft.replica.NoSnapshots;
import dev.palisade.raft.runtime.FileDisk;
import dev.palisade.raft.runtime.LoopbackPorts;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three founders have heard each other, and the third has died at once. */
class FirstCallTest {
  private final List<PalisadeServer> servers = new ArrayList<>();
  private @Nullable ManagedChannel channel;

  @AfterEach
  void stop() throws IOException {
    if (channel != null) {
      channel.shutdownNow();
    }
    for (PalisadeServer server : servers) {
      server.abandon();
    }
  }

  @Test
  void aCallThatArrivesBeforeTheFirstLeaderGetsTheNewestRules(@TempDir Path folder)
      throws Exception {
    int clients = LoopbackPorts.next();
    String members =
        "1=127.0.0.1:%d,127.0.0.1:%d;2=127.0.0.1:%d,127.0.0.1:%d;3=127.0.0.1:%d,127.0.0.1:%d"
            .formatted(
                LoopbackPorts.next(),
                clients,
                LoopbackPorts.next(),
                LoopbackPorts.next(),
                LoopbackPorts.next(),
                LoopbackPorts.next());
    PalisadeServer first = start(1, folder.resolve("1"), members);
    channel = NettyChannelBuilder.forAddress("127.0.0.1", clients).usePlaintext().build();
    Future<PutResponse> put =
        KvGrpc.newFutureStub(channel)
            .withDeadlineAfter(120, TimeUnit.SECONDS)
            .put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("key")).build());
    // It follows the put on the same connection, so the put has arrived when this is answered.
    assertThat(
            NodeGrpc.newBlockingStub(channel)
                .withDeadlineAfter(60, TimeUnit.SECONDS)
                .status(StatusRequest.getDefaultInstance())
                .getFeatureLevel())
        .isEqualTo(FeatureLevel.OLDEST);
    assertThat(Health.ready(first.figures().readings()))
        .anyMatch(check -> check.name().equals("founding") && !check.passed());

    start(2, folder.resolve("2"), members);

    assertThat(put.get().getRevision()).isEqualTo(2);
    assertThat(first.node().replica().membership().featureLevel()).isEqualTo(FeatureLevel.newest());
    StatusResponse brief =
        NodeGrpc.newBlockingStub(channel)
            .withDeadlineAfter(60, TimeUnit.SECONDS)
            .status(StatusRequest.newBuilder().setBrief(true).build());
    assertThat(brief.getMembersList()).hasSize(3);
    assertThat(brief.getTerm()).isPositive();
    assertThat(brief.getChecksList()).isEmpty();
  }

  private PalisadeServer start(int node, Path data, String members) throws IOException {
    try (FileDisk log = FileDisk.open(new DataFolder(data).log())) {
      RosterFile.prepare(log, FeatureLevel.newest());
    }
    Map<String, String> flags =
        Map.of(
            "node-id",
            String.valueOf(node),
            "cluster-id",
            "7",
            "data",
            data.toString(),
            "members",
            members,
            "segment-bytes",
            "1048576",
            "canary-seconds",
            "0",
            // Node 1 must not report a lost quorum before node 2 has started and leads.
            "election-timeout-millis",
            node == 1 ? "30000" : "1000");
    servers.add(
        PalisadeServer.start(
            ServerConfig.load(flags, Map.of(), Optional.empty()),
            new NodeStorage(new StoreWithoutSnapshots(new MemoryStore()), new NoSnapshots()),
            (actor, cause) -> {
              throw new AssertionError(actor, cause);
            }));
    return servers.getLast();
  }
}
