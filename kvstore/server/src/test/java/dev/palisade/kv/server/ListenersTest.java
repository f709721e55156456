package dev.palisade.kv.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.kv.access.Proof;
import dev.palisade.kv.server.config.ServerConfig;
import dev.palisade.kv.server.observe.ConsoleKeys;
import dev.palisade.kv.server.service.NodeStorage;
import dev.palisade.kv.state.store.MemoryStore;
import dev.palisade.raft.replica.NoSnapshots;
import dev.palisade.raft.runtime.LoopbackPorts;
import dev.palisade.tls.Tls;
import dev.palisade.tls.TlsFolder;
import dev.palisade.tls.issue.CertificateFolder;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** The three listeners of a node with TLS, as a scanner sees them: peers, clients and admin. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ListenersTest {
  private static final long CLUSTER = 7;
  private static final List<String> HOSTS = List.of("127.0.0.1");
  private static final List<String> PUBLIC = List.of("/livez", "/readyz");
  private static final List<String> CLOSED = List.of("/metrics", "/healthz/deep", "/console/feed");

  private final int peers = LoopbackPorts.next();
  private final int clients = LoopbackPorts.next();
  private final int admin = LoopbackPorts.next();
  private final Path folder;
  private final CertificateFolder certificates;
  private final ConsoleKeys keys = new ConsoleKeys(true);
  private @Nullable PalisadeServer server;
  private @Nullable OperatorPort operators;

  ListenersTest(@TempDir Path folder) throws IOException {
    this.folder = folder;
    certificates = new CertificateFolder(folder.resolve("certs"), Duration.ofDays(1));
  }

  @BeforeAll
  void start() throws IOException {
    certificates.create(CLUSTER);
    Map<String, String> flags = new TreeMap<>();
    flags.put("tls", certificates.issueNode(1, HOSTS).toString());
    flags.put("node-id", "1");
    flags.put("cluster-id", String.valueOf(CLUSTER));
    flags.put("data", folder.resolve("data").toString());
    flags.put("members", "1=127.0.0.1:%d,127.0.0.1:%d".formatted(peers, clients));
    flags.put("admin-listen", "127.0.0.1:" + admin);
    flags.put("segment-bytes", "1048576");
    ServerConfig config = ServerConfig.load(flags, Map.of(), Optional.empty());
    operators = OperatorPort.open(config, keys);
    server =
        PalisadeServer.start(
            config,
            new NodeStorage(new StoreWithoutSnapshots(new MemoryStore()), new NoSnapshots()),
            (actor, cause) -> {
              throw new AssertionError(actor, cause);
            });
  }

  @AfterAll
  void stop() throws IOException {
    if (operators != null) {
      operators.close();
    }
    if (server != null) {
      server.close();
    }
  }

  /** TLS 1.3 has no renegotiation, so refusing 1.2 refuses that too. */
  @Test
  void everyListenerSpeaksTls13AndNothingElse() throws Exception {
    SSLContext node = Tls.open(certificates.issueNode(2, HOSTS)).toPages();
    for (int port : List.of(peers, clients, admin)) {
      assertThat(answers(port, node, "TLSv1.3")).as("port %d with TLS 1.3", port).isTrue();
      assertThat(answers(port, node, "TLSv1.2")).as("port %d with TLS 1.2", port).isFalse();
      assertThat(answersPlainText(port)).as("port %d without TLS", port).isFalse();
    }
  }

  @Test
  void theNodeKnowsWhenItsCertificateExpires() {
    Instant expires = Objects.requireNonNull(server).certificateExpiresAt().orElseThrow();
    assertThat(Duration.between(Instant.now(), expires))
        .isBetween(Duration.ofHours(23), Duration.ofHours(25));
    assertThat(Objects.requireNonNull(server).figures().readings().certificate())
        .hasValueSatisfying(
            check -> assertThat(check.detail()).isEqualTo("is valid until " + expires));
  }

  @Test
  void noListenerAcceptsACipherOfAnEarlierProtocol() throws Exception {
    SSLContext node = Tls.open(certificates.issueNode(2, HOSTS)).toPages();
    String[] earlier =
        Stream.of(node.getSupportedSSLParameters().getCipherSuites())
            .filter(suite -> suite.contains("_WITH_"))
            .toArray(String[]::new);
    assertThat(earlier).isNotEmpty();
    for (int port : List.of(peers, clients, admin)) {
      try (SSLSocket socket = (SSLSocket) node.getSocketFactory().createSocket("127.0.0.1", port)) {
        socket.setSoTimeout(30_000);
        socket.setEnabledCipherSuites(earlier);
        assertThatThrownBy(socket::startHandshake)
            .as("port %d", port)
            .isInstanceOf(SSLException.class);
      }
    }
  }

  @Test
  void aCertificateOfAnotherAuthorityGetsNothingFromAnyListener() throws Exception {
    CertificateFolder foreign =
        new CertificateFolder(folder.resolve("foreign"), Duration.ofDays(1));
    foreign.create(CLUSTER);
    Path stranger = foreign.issueNode(2, HOSTS);
    Files.writeString( // The stranger trusts the node, so that only the node can refuse.
        stranger.resolve(TlsFolder.AUTHORITIES),
        Files.readString(certificates.nodeFolder(1).resolve(TlsFolder.AUTHORITIES)),
        StandardOpenOption.APPEND);
    SSLContext trusting = Tls.open(stranger).toPages();
    for (int port : List.of(peers, clients, admin)) {
      assertThat(answers(port, trusting, "TLSv1.3")).as("port %d", port).isFalse();
    }
  }

  /**
   * Another store read its revocation list for one listener only (GHSA-3wh4). This client keeps its
   * sessions for a day, and would resume them if the node allowed it.
   */
  @Test
  void ghsa3wh4ARevokedCertificateIsRefusedByEveryListenerWithoutARestart() throws Exception {
    SSLContext gone = Tls.open(certificates.issueNode(5, HOSTS)).toPages();
    for (int port : List.of(peers, clients, admin)) {
      assertThat(answers(port, gone, "TLSv1.3")).as("port %d before", port).isTrue();
    }
    certificates.revoke("node-5");
    for (int port : List.of(peers, clients, admin)) {
      Awaitility.await("port %d refuses it".formatted(port))
          .atMost(Duration.ofSeconds(30))
          .until(() -> !answers(port, gone, "TLSv1.3"));
    }
  }

  @Test
  void aRevocationEndsTheRunningCallsOfThatCertificateAndDrainsOtherConnections() throws Exception {
    ManagedChannel thief = connect(certificates.issueClient("stolen"), clients);
    ManagedChannel honest = connect(certificates.issueClient("honest"), clients);
    try {
      CompletableFuture<Status> stolenCall = endlessCall(thief);
      CompletableFuture<Status> honestCall = endlessCall(honest);

      certificates.revoke("client-stolen");

      assertThat(stolenCall.get(30, TimeUnit.SECONDS).getCode()).isEqualTo(Status.Code.UNAVAILABLE);
      Awaitility.await("the other client is asked to reconnect")
          .atMost(Duration.ofSeconds(30))
          .until(() -> honest.getState(false) == ConnectivityState.IDLE);
      assertThat(endlessCall(honest)).as("a new call").isNotDone();
      assertThat(honestCall).as("the running call").isNotDone();
    } finally {
      thief.shutdownNow();
      honest.shutdownNow();
    }
  }

  private static ManagedChannel connect(Path identity, int port) throws IOException {
    return NettyChannelBuilder.forAddress("127.0.0.1", port)
        .sslContext(Tls.open(identity).toServers())
        .build();
  }

  /** Returns after the first answer; the future completes when the call ends. */
  private static CompletableFuture<Status> endlessCall(ManagedChannel channel) {
    Iterator<?> answers =
        HealthGrpc.newBlockingStub(channel).watch(HealthCheckRequest.getDefaultInstance());
    answers.next();
    return CompletableFuture.runAsync(
            () -> answers.forEachRemaining(_ -> {}), Thread::startVirtualThread)
        .handle((_, failure) -> failure == null ? Status.OK : Status.fromThrowable(failure));
  }

  @Test
  void probesNeedNoCertificateAndLearnOnlyWhetherTheNodeIsReady() throws Exception {
    SSLContext nobody = withoutCertificate();
    assertThat(page(nobody, "/livez").body()).isEqualTo("[+] process\nok\n");
    assertThat(page(nobody, "/readyz").body()).isEqualTo("[-] started\nfailed\n");
    for (String path : CLOSED) {
      assertThat(page(nobody, path).statusCode()).as(path).isEqualTo(403);
    }
    SSLContext client = Tls.open(certificates.issueClient("prometheus")).toPages();
    for (String path : PUBLIC) {
      assertThat(page(client, path).body()).as(path).contains(": ");
    }
    assertThat(page(client, "/metrics").body()).contains("process_start_time_seconds");
  }

  @Test
  void aKeyOpensTheConsoleAndTravelsEncrypted() throws Exception {
    SSLContext browser = withoutCertificate();
    String key = keys.create(Proof.NOTHING);
    HttpResponse<String> opened = page(browser, "/console/?key=" + key);
    assertThat(opened.statusCode()).isEqualTo(303);
    assertThat(opened.headers().firstValue("Set-Cookie").orElseThrow())
        .contains(key, "HttpOnly", "; Secure");
    HttpResponse<String> closed = page(browser, "/console/?key=" + "0".repeat(32));
    assertThat(closed.headers().firstValue("Set-Cookie")).isEmpty();
    assertThat(page(browser, "/console/api/who").body()).startsWith("{\"closed\":");
    assertThat(page(browser, "/console/api/range").statusCode()).isEqualTo(403);
  }

  /** Another store had no limit (GHSA-6vch). */
  @Test
  void ghsa6vchEveryListenerClosesAHandshakeThatDoesNotEnd() throws Exception {
    long begin = System.nanoTime();
    try (Socket peer = new Socket("127.0.0.1", peers);
        Socket client = new Socket("127.0.0.1", clients);
        Socket visitor = new Socket("127.0.0.1", admin);
        Socket silentPeer = new Socket("127.0.0.1", peers);
        Socket silentClient = new Socket("127.0.0.1", clients);
        Socket silentVisitor = new Socket("127.0.0.1", admin)) {
      for (Socket slow : List.of(peer, client, visitor)) {
        slow.getOutputStream().write(new byte[] {22, 3, 1}); // A record of a handshake begins.
      }
      for (Socket slow : List.of(peer, client, visitor, silentPeer, silentClient, silentVisitor)) {
        slow.setSoTimeout(30_000);
        InputStream in = slow.getInputStream();
        while (in.read() >= 0) {} // An alert may come first.
      }
    }
    // Netty alone would close them after ten seconds.
    assertThat(Duration.ofNanos(System.nanoTime() - begin)).isLessThan(Duration.ofSeconds(9));
  }

  private static SSLContext withoutCertificate() throws GeneralSecurityException {
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
    return context;
  }

  private HttpResponse<String> page(SSLContext tls, String path) throws Exception {
    return get(admin, path, tls, "TLSv1.3");
  }

  /** Whether anything but the end of the connection comes back. */
  private static boolean answers(int port, SSLContext tls, String protocol) throws Exception {
    try {
      return get(port, "/", tls, protocol).statusCode() > 0;
    } catch (IOException refused) {
      return false;
    }
  }

  private static HttpResponse<String> get(int port, String path, SSLContext tls, String protocol)
      throws IOException, InterruptedException {
    SSLParameters parameters = new SSLParameters();
    parameters.setProtocols(new String[] {protocol});
    try (HttpClient client =
        HttpClient.newBuilder().sslContext(tls).sslParameters(parameters).build()) {
      return client.send(
          HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + port + path))
              .timeout(Duration.ofSeconds(30))
              .build(),
          HttpResponse.BodyHandlers.ofString());
    }
  }

  private static boolean answersPlainText(int port) throws Exception {
    try (HttpClient client = HttpClient.newHttpClient()) {
      return client
              .send(
                  HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/livez"))
                      .timeout(Duration.ofSeconds(30))
                      .build(),
                  HttpResponse.BodyHandlers.ofString())
              .statusCode()
          < 400;
    } catch (IOException refused) {
      return false;
    }
  }
}
