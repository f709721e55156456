package dev.palisade.kv.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import dev.palisade.internal.tls.Tls;
import dev.palisade.internal.tls.issue.CertificateFolder;
import dev.palisade.kv.server.config.ServerConfig;
import dev.palisade.kv.server.service.NodeStorage;
import dev.palisade.kv.state.store.MemoryStore;
import dev.palisade.proto.raft.PeerFrame;
import dev.palisade.proto.raft.PeerGrpc;
import dev.palisade.raft.FeatureLevel;
import dev.palisade.raft.MemberAddress;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.core.Effect;
import dev.palisade.raft.core.Event;
import dev.palisade.raft.replica.NoSnapshots;
import dev.palisade.raft.runtime.LoopbackPorts;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Peers and clients share one CA, and a peer proves only its host, as in a cluster of kubeadm. The
 * members are at 127.0.0.1, and another certificate of that CA has the host 127.0.0.2.
 */
class UnknownPeersTest {
  private static final long CLUSTER = 7;
  private static final String OTHER_HOST = "127.0.0.2";
  private static final NodeId NINE = new NodeId(9);
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private final Path folder;
  private final CertificateFolder certificates;
  private final Map<Integer, Integer> peerPorts =
      Map.of(1, LoopbackPorts.next(), 2, LoopbackPorts.next());
  private final Map<Integer, Integer> clientPorts =
      Map.of(1, LoopbackPorts.next(), 2, LoopbackPorts.next());
  private final MemberAddress other =
      new MemberAddress(
          OTHER_HOST + ":" + LoopbackPorts.next(), OTHER_HOST + ":" + LoopbackPorts.next());
  private final Map<Integer, PalisadeServer> servers = new TreeMap<>();
  private final List<ManagedChannel> channels = new ArrayList<>();
  private final Tls otherCertificate;

  UnknownPeersTest(@TempDir Path folder) throws IOException {
    this.folder = folder;
    certificates = new CertificateFolder(folder.resolve("certs"), Duration.ofDays(1));
    certificates.create(CLUSTER);
    otherCertificate = Tls.open(certificates.issueNode(9, List.of(OTHER_HOST)));
  }

  @AfterEach
  void stop() throws IOException {
    channels.forEach(ManagedChannel::shutdownNow);
    for (PalisadeServer server : servers.values()) {
      server.abandon();
    }
  }

  @Test
  void aCertificateOfTheSameCaCannotInventAMemberAtItsOwnHost() throws Exception {
    start(1, false);

    assertRefusedBy(1);
  }

  @Test
  @Tag("long")
  void aNodeAcceptsAnUnknownIdOnceAMemberConfirmsIt() throws Exception {
    start(1, false);
    start(2, true); // It has not been added, so the leader sends it no configuration.
    assertRefusedBy(2);

    change(this::withNine);

    await().atMost(PATIENCE).ignoreExceptions().until(() -> new Call(2).accepted());
  }

  @Test
  @Tag("long")
  void aRemovedIdMayOnlyAskWhetherItWasRemoved() throws Exception {
    start(1, false);
    change(this::withNine);
    change(now -> new Membership(now.voters(), List.of(), List.of()));
    long term = server(1).node().status().term();

    Call call = new Call(1);
    assertThat(call.accepted()).isTrue();
    PeerFrame.Builder frame = PeerFrame.newBuilder();
    frame.getHeartbeatBuilder().setTerm(term + 1);
    call.requests.onNext(frame.build());
    call.requests.onCompleted();
    call.ended.get(60, TimeUnit.SECONDS);
    change(now -> now);

    assertThat(server(1).node().status().term()).isEqualTo(term);
  }

  /** On a busy machine, a handshake may time out. */
  private void assertRefusedBy(int node) {
    await()
        .atMost(PATIENCE)
        .until(
            () -> {
              Throwable refusal = catchThrowable(() -> new Call(node).accepted());
              assertThat(refusal).as("the refusal of n9").isNotNull();
              return refusal.toString().contains("n9 is no member that this node knows");
            });
  }

  private void start(int node, boolean joins) throws IOException {
    Map<String, String> flags = new TreeMap<>();
    flags.put("node-id", String.valueOf(node));
    flags.put("cluster-id", String.valueOf(CLUSTER));
    flags.put("data", folder.resolve("data" + node).toString());
    flags.put(
        "members",
        IntStream.rangeClosed(1, node).mapToObj(this::member).collect(Collectors.joining(";")));
    flags.put("join", String.valueOf(joins));
    flags.put("segment-bytes", "1048576");
    flags.put("tls", certificates.issueNode(node, List.of("127.0.0.1")).toString());
    flags.put("peer-identity", "host");
    servers.put(
        node,
        PalisadeServer.start(
            ServerConfig.load(flags, Map.of(), Optional.empty()),
            new NodeStorage(new StoreWithoutSnapshots(new MemoryStore()), new NoSnapshots()),
            (actor, cause) -> {
              throw new AssertionError(actor, cause);
            }));
  }

  private String member(int node) {
    return "%d=127.0.0.1:%d,127.0.0.1:%d"
        .formatted(node, peerPorts.get(node), clientPorts.get(node));
  }

  private Membership withNine(Membership now) {
    return new Membership(now.voters(), List.of(), List.of(NINE))
        .withAddresses(Map.of(NINE, other));
  }

  private PalisadeServer server(int node) {
    return Objects.requireNonNull(servers.get(node));
  }

  /** Repeats the change until the leader has made it. */
  private void change(UnaryOperator<Membership> target) {
    await()
        .atMost(PATIENCE)
        .ignoreExceptions()
        .until(
            () -> {
              PalisadeServer server = server(1);
              Membership now = server.node().replica().membership();
              CompletableFuture<Effect.Outcome> ended = new CompletableFuture<>();
              server
                  .node()
                  .replica()
                  .change(
                      new Event.MembershipRequested(
                          now, target.apply(now), Event.Caution.WAIT_FOR_MAJORITIES),
                      (outcome, _) -> ended.complete(outcome));
              return ended.get(10, TimeUnit.SECONDS) == Effect.Outcome.DONE;
            });
  }

  /** A stream to a member, which begins with the greeting of n9 at the other host. */
  private final class Call implements StreamObserver<PeerFrame> {
    private final CompletableFuture<Boolean> answered = new CompletableFuture<>();
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
    private final StreamObserver<PeerFrame> requests;

    Call(int to) {
      ManagedChannel channel =
          NettyChannelBuilder.forAddress("127.0.0.1", Objects.requireNonNull(peerPorts.get(to)))
              .sslContext(otherCertificate.toNode(CLUSTER, to))
              .build();
      channels.add(channel);
      requests = PeerGrpc.newStub(channel).heartbeat(this);
      PeerFrame.Builder frame = PeerFrame.newBuilder();
      frame
          .getHelloBuilder()
          .setProtocol(1)
          .setClusterId(CLUSTER)
          .setFrom(9)
          .setTo(to)
          .setAddress(other.peer())
          .setFeatureLevel(FeatureLevel.newest());
      requests.onNext(frame.build());
    }

    boolean accepted() throws Exception {
      return answered.get(60, TimeUnit.SECONDS);
    }

    @Override
    public void onNext(PeerFrame frame) {
      answered.complete(frame.hasHello());
    }

    @Override
    public void onError(Throwable error) {
      answered.completeExceptionally(error);
      ended.complete(false);
    }

    @Override
    public void onCompleted() {
      ended.complete(true);
    }
  }
}
