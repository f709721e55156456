package dev.palisade.kv.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.palisade.internal.tls.Tls;
import dev.palisade.internal.tls.issue.CertificateFolder;
import dev.palisade.kv.server.config.NodeTls;
import dev.palisade.kv.server.config.ServerConfig;
import dev.palisade.kv.server.observe.CertificateWatch;
import dev.palisade.kv.server.service.NodeStorage;
import dev.palisade.kv.state.store.MemoryStore;
import dev.palisade.proto.kv.AccessGrpc;
import dev.palisade.proto.kv.DiagnosticsGrpc;
import dev.palisade.proto.kv.FencesGrpc;
import dev.palisade.proto.kv.KvGrpc;
import dev.palisade.proto.kv.LeasesGrpc;
import dev.palisade.proto.kv.LocksGrpc;
import dev.palisade.proto.kv.NodeGrpc;
import dev.palisade.proto.kv.QuotasGrpc;
import dev.palisade.proto.kv.SessionsGrpc;
import dev.palisade.proto.kv.SnapshotsGrpc;
import dev.palisade.proto.kv.WatchesGrpc;
import dev.palisade.proto.raft.Hello;
import dev.palisade.proto.raft.PeerFrame;
import dev.palisade.proto.raft.PeerGrpc;
import dev.palisade.proto.raft.SnapshotFrame;
import dev.palisade.raft.FeatureLevel;
import dev.palisade.raft.replica.NoSnapshots;
import dev.palisade.raft.runtime.LoopbackPorts;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/**
 * A node with TLS and its two ports. Each test is a hole that another store had: a second listener
 * that does not check (GHSA-3wh4), calls that skip authentication (CVE-2026-33413), no timeout of
 * the handshake (GHSA-6vch).
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CertificatesOnEveryPortTest {
  private static final long CLUSTER = 7;
  private static final List<String> HOSTS = List.of("127.0.0.1");
  private static final List<ServiceDescriptor> OF_CLIENTS =
      List.of(
          KvGrpc.getServiceDescriptor(),
          FencesGrpc.getServiceDescriptor(),
          SessionsGrpc.getServiceDescriptor(),
          WatchesGrpc.getServiceDescriptor(),
          LeasesGrpc.getServiceDescriptor(),
          LocksGrpc.getServiceDescriptor(),
          AccessGrpc.getServiceDescriptor(),
          QuotasGrpc.getServiceDescriptor(),
          DiagnosticsGrpc.getServiceDescriptor(),
          NodeGrpc.getServiceDescriptor(),
          SnapshotsGrpc.getServiceDescriptor(),
          HealthGrpc.getServiceDescriptor(),
          ServerReflectionGrpc.getServiceDescriptor());

  private final int peers = LoopbackPorts.next();
  private final int clients = LoopbackPorts.next();
  private final List<ManagedChannel> channels = new ArrayList<>();
  private final CertificateFolder certificates;
  private final CertificateFolder foreign;
  private final Path folder;
  private @Nullable PalisadeServer server;

  CertificatesOnEveryPortTest(@TempDir Path folder) throws IOException {
    this.folder = folder;
    certificates = new CertificateFolder(folder.resolve("certs"), Duration.ofDays(1));
    foreign = new CertificateFolder(folder.resolve("foreign"), Duration.ofDays(1));
  }

  @BeforeAll
  void start() throws IOException {
    certificates.create(CLUSTER);
    foreign.create(CLUSTER);
    server =
        PalisadeServer.start(
            config(Map.of("tls", certificates.issueNode(1, HOSTS).toString())),
            new NodeStorage(new StoreWithoutSnapshots(new MemoryStore()), new NoSnapshots()),
            (actor, cause) -> {
              throw new AssertionError(actor, cause);
            });
  }

  @AfterAll
  void stop() throws IOException {
    channels.forEach(ManagedChannel::shutdownNow);
    if (server != null) {
      server.close();
    }
  }

  private ServerConfig config(Map<String, String> more) throws IOException {
    Map<String, String> flags = new TreeMap<>(more);
    flags.put("node-id", "1");
    flags.put("cluster-id", String.valueOf(CLUSTER));
    flags.put("data", folder.resolve("data").toString());
    flags.put("members", "1=127.0.0.1:%d,127.0.0.1:%d".formatted(peers, clients));
    flags.put("segment-bytes", "1048576");
    return ServerConfig.load(flags, Map.of(), Optional.empty());
  }

  @Test
  void noCallOfAStrangerReachesAService() throws Exception {
    Tls stranger = Tls.open(foreign.issueClient("stranger"));
    Tls strangeNode = Tls.open(foreign.issueNode(2, HOSTS));
    Tls client = Tls.open(certificates.issueClient("known"));
    Tls node = Tls.open(certificates.issueNode(2, HOSTS));

    assertThat(reached(clients, null, OF_CLIENTS)).as("plain text").isEmpty();
    assertThat(reached(clients, trustingAnybody(), OF_CLIENTS)).as("no certificate").isEmpty();
    assertThat(reached(clients, stranger.toServers(), OF_CLIENTS)).as("another CA").isEmpty();
    List<ServiceDescriptor> harmless = // A node in memory stops if it is asked for a snapshot.
        OF_CLIENTS.stream().filter(each -> each != SnapshotsGrpc.getServiceDescriptor()).toList();
    assertThat(reached(clients, client.toServers(), harmless)).hasSize(count(harmless));

    List<ServiceDescriptor> ofPeers = List.of(PeerGrpc.getServiceDescriptor());
    assertThat(reached(peers, null, ofPeers)).as("plain text").isEmpty();
    assertThat(reached(peers, trustingAnybody(), ofPeers)).as("no certificate").isEmpty();
    assertThat(reached(peers, strangeNode.toNode(CLUSTER, 1), ofPeers)).as("another CA").isEmpty();
    assertThat(reached(peers, client.toNode(CLUSTER, 1), ofPeers)).as("a client").isEmpty();
    assertThat(reached(peers, node.toNode(CLUSTER, 1), ofPeers)).hasSize(count(ofPeers));
  }

  @Test
  void aMembersCertificateCannotSpeakForAnotherMember() throws Exception {
    Tls two = Tls.open(certificates.issueNode(2, HOSTS));
    ManagedChannel channel = channel(peers, two.toNode(CLUSTER, 1));

    for (MethodDescriptor<PeerFrame, PeerFrame> stream :
        List.of(PeerGrpc.getReplicateMethod(), PeerGrpc.getHeartbeatMethod())) {
      assertThat(greeting(channel, stream, 2).get(5, TimeUnit.SECONDS).getFrom()).isEqualTo(1);
      assertThatThrownBy(() -> greeting(channel, stream, 3).get(5, TimeUnit.SECONDS))
          .hasMessageContaining("the certificate of n2 cannot speak for n3");
    }
    SnapshotFrame question = SnapshotFrame.newBuilder().setHello(hello(3)).build();
    assertThatThrownBy(() -> PeerGrpc.newBlockingStub(channel).snapshot(question))
        .hasMessageContaining("the certificate of n2 cannot speak for n3");
  }

  @Test
  void aNodeThatIsNotAMemberGetsNoSnapshotAlthoughItsCertificateIsValid() throws Exception {
    Tls removed = Tls.open(certificates.issueNode(4, HOSTS));
    var stub = PeerGrpc.newBlockingStub(channel(peers, removed.toNode(CLUSTER, 1)));
    SnapshotFrame.Builder question = SnapshotFrame.newBuilder().setHello(hello(4));
    question.getAskPartsBuilder();
    assertThatThrownBy(() -> stub.snapshot(question.build()))
        .hasMessageContaining("n4 is not a member of this cluster");
  }

  @Test
  void withoutTlsANodeListensToItsOwnMachineAlone() throws IOException {
    Map<String, String> open = Map.of("listen-clients", "0.0.0.0:" + clients);

    assertThatThrownBy(() -> Exposure.check(config(open)))
        .isInstanceOf(NodeFailedException.class)
        .hasMessageStartingWith("refused to listen on 0.0.0.0:" + clients + " without TLS")
        .hasMessageContaining("--insecure=true");

    Exposure.check(config(Map.of()));
  }

  @Test
  void aNodeWarnsOnceIfItsPortForPeersTakesClients() throws IOException {
    String files = certificates.issueNode(1, HOSTS).toString();
    ListAppender<ILoggingEvent> logged = new ListAppender<>();
    logged.start();
    Logger logger = (Logger) LoggerFactory.getLogger("palisade.node");
    logger.addAppender(logged);
    try {
      for (String identity : List.of("uri", "host", "ca")) {
        NodeTls tls = NodeTls.open(config(Map.of("tls", files, "peer-identity", identity)));
        CertificateWatch watch = new CertificateWatch(tls, () -> true, _ -> {});
        watch.look();
        watch.look();
      }
    } finally {
      logger.detachAppender(logged);
    }

    assertThat(logged.list)
        .filteredOn(each -> each.getThreadName().equals(Thread.currentThread().getName()))
        .extracting(ILoggingEvent::getFormattedMessage)
        .singleElement()
        .asString()
        .startsWith("a client could pass as a peer");
  }

  @Test
  void aNodeThatIsOpenOnPurposeWarnsAtEveryStart() throws IOException {
    ListAppender<ILoggingEvent> logged = new ListAppender<>();
    logged.start();
    Logger logger = (Logger) LoggerFactory.getLogger("palisade.node");
    logger.addAppender(logged);
    try {
      Map<String, String> open = Map.of("listen-clients", "0.0.0.0:" + clients, "insecure", "true");
      Exposure.check(config(open));
      Exposure.check(config(open));
    } finally {
      logger.detachAppender(logged);
    }
    assertThat(logged.list)
        .extracting(ILoggingEvent::getFormattedMessage)
        .filteredOn(line -> line.startsWith("insecure: anyone who can reach 0.0.0.0:" + clients))
        .hasSize(2);
  }

  /** The methods that answer with anything but a failed connection. */
  private List<String> reached(int port, @Nullable SslContext tls, List<ServiceDescriptor> services)
      throws Exception {
    ManagedChannel channel = channel(port, tls);
    Map<String, CompletableFuture<Status>> ends = new TreeMap<>();
    for (MethodDescriptor<?, ?> method : methods(services).toList()) {
      ends.put(method.getFullMethodName(), end(channel, method));
    }
    List<String> reached = new ArrayList<>();
    for (Map.Entry<String, CompletableFuture<Status>> each : ends.entrySet()) {
      Status status = each.getValue().get(60, TimeUnit.SECONDS);
      if (status.getCode() != Status.Code.UNAVAILABLE || isOfTheNode(status)) {
        reached.add(each.getKey());
      }
    }
    return reached;
  }

  /** A node without a leader refuses with the same code; a failed connection has a cause. */
  private static boolean isOfTheNode(Status status) {
    return status.getCause() == null && !String.valueOf(status.getDescription()).contains("etwork");
  }

  private static Stream<MethodDescriptor<?, ?>> methods(List<ServiceDescriptor> services) {
    return services.stream().flatMap(service -> service.getMethods().stream());
  }

  private static int count(List<ServiceDescriptor> services) {
    return Math.toIntExact(methods(services).count());
  }

  private static CompletableFuture<Status> end(
      ManagedChannel channel, MethodDescriptor<?, ?> method) {
    CompletableFuture<Status> end = new CompletableFuture<>();
    ClientCall<byte[], byte[]> call =
        channel.newCall(method.toBuilder(new Bytes(), new Bytes()).build(), CallOptions.DEFAULT);
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onHeaders(Metadata headers) {
            end.complete(Status.OK); // A stream need not end.
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            end.complete(status);
          }
        },
        new Metadata());
    call.request(100);
    call.sendMessage(new byte[0]);
    call.halfClose();
    return end;
  }

  private static final class Bytes implements MethodDescriptor.Marshaller<byte[]> {
    @Override
    public InputStream stream(byte[] value) {
      return new ByteArrayInputStream(value);
    }

    @Override
    public byte[] parse(InputStream stream) {
      return new byte[0];
    }
  }

  private static CompletableFuture<Hello> greeting(
      ManagedChannel channel, MethodDescriptor<PeerFrame, PeerFrame> stream, int from) {
    CompletableFuture<Hello> answer = new CompletableFuture<>();
    StreamObserver<PeerFrame> requests =
        ClientCalls.asyncBidiStreamingCall(
            channel.newCall(stream, CallOptions.DEFAULT), new FirstHello(answer));
    requests.onNext(PeerFrame.newBuilder().setHello(hello(from)).build());
    return answer;
  }

  private record FirstHello(CompletableFuture<Hello> answer) implements StreamObserver<PeerFrame> {
    @Override
    public void onNext(PeerFrame frame) {
      answer.complete(frame.getHello());
    }

    @Override
    public void onError(Throwable error) {
      answer.completeExceptionally(error);
    }

    @Override
    public void onCompleted() {}
  }

  private static Hello hello(int from) {
    return Hello.newBuilder()
        .setProtocol(1)
        .setClusterId(CLUSTER)
        .setFrom(from)
        .setTo(1)
        .setFeatureLevel(FeatureLevel.newest())
        .build();
  }

  private static SslContext trustingAnybody() throws IOException {
    return GrpcSslContexts.forClient().trustManager(InsecureTrustManagerFactory.INSTANCE).build();
  }

  private ManagedChannel channel(int port, @Nullable SslContext tls) {
    NettyChannelBuilder builder = NettyChannelBuilder.forAddress("127.0.0.1", port);
    ManagedChannel channel =
        (tls == null ? builder.usePlaintext() : builder.sslContext(tls)).build();
    channels.add(channel);
    return channel;
  }
}
