package dev.palisade.kv.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.internal.tls.Tls;
import dev.palisade.internal.tls.TlsFiles;
import dev.palisade.internal.tls.issue.CertificateFolder;
import dev.palisade.kv.server.bootstrap.FormerPeerProbe;
import dev.palisade.kv.server.config.ServerConfig;
import dev.palisade.kv.server.etcd.EtcdServices;
import dev.palisade.kv.server.takeover.Preflight;
import dev.palisade.proto.etcd.ClusterGrpc;
import dev.palisade.proto.etcd.MemberListRequest;
import dev.palisade.proto.kv.NodeGrpc;
import dev.palisade.proto.kv.StatusRequest;
import dev.palisade.raft.runtime.LoopbackPorts;
import dev.palisade.raft.sockets.BindAddress;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.URI;
import java.net.UnixDomainSocketAddress;
import java.net.http.HttpClient;
import java.net.http.HttpClient.Version;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The ports of real nodes, with the settings that stand in for etcd's. */
class ListenersTest {
  private final String peer = address();
  private final String client = address();
  private final String metrics = "http://" + address();
  private final List<NodeSupervisor> nodes = new ArrayList<>();
  private final List<ManagedChannel> channels = new ArrayList<>();
  private final List<Throwable> halts = new CopyOnWriteArrayList<>();
  private final HttpClient plain = HttpClient.newBuilder().version(Version.HTTP_1_1).build();
  private final Path folder;
  private String members = "1=" + peer + "," + client;

  ListenersTest(@TempDir Path folder) throws IOException {
    this.folder = folder;
  }

  @AfterEach
  void stop() {
    channels.forEach(ManagedChannel::shutdownNow);
    nodes.forEach(NodeSupervisor::stop);
    plain.close();
    assertThat(halts).isEmpty();
  }

  @Test
  @Tag("long")
  void aNodeWithoutItsFirstLeaderIsLiveAndHoldsItsClients() throws Exception {
    members += ";2=" + address() + "," + address();
    String other = address();
    ServerConfig config =
        config(
            1,
            "listen-etcd",
            client + "," + other,
            "listen-clients",
            "etcd",
            "listen-peers",
            address() + "," + peer,
            "listen-metrics",
            metrics,
            "await-first-leader",
            "true");
    try (var _ = MetricsPort.open(config)) {
      assertLiveAndNotReady(metrics);
    }
    start(config);
    ManagedChannel channel = channel(other);
    var status = NodeGrpc.newFutureStub(channel).status(StatusRequest.getDefaultInstance());
    assertLiveAndNotReady(metrics);
    assertLiveAndNotReady("http://" + client);
    assertThat(get(metrics + "/readyz?exclude=linearizable_read&verbose"))
        .isEqualTo("200 [+]data_corruption ok\n[+]serializable_read ok\n[+]non_learner ok\nok\n");
    assertThat(get(metrics + "/metrics")).contains("etcd_server_has_leader 0");
    assertThat(status.isDone()).isFalse();

    start(config(2));
    assertThat(status.get().getAppliedIndex()).isPositive();
    var listed =
        ClusterGrpc.newBlockingStub(channel).memberList(MemberListRequest.getDefaultInstance());
    assertThat(listed.getMembers(0).getClientURLsList())
        .containsExactly("http://" + client, "http://" + other);
    Awaitility.await()
        .atMost(Duration.ofSeconds(30))
        .until(() -> get(metrics + "/readyz"), "200 ok\n"::equals);
  }

  @Test
  void aSoleMemberServesWithoutAPortForPeers() throws Exception {
    start(config(1, "listen-metrics", metrics, "listen-peers", "none"));

    Awaitility.await()
        .atMost(Duration.ofSeconds(30))
        .until(() -> get(metrics + "/health").startsWith("200"));
    assertThat(FormerPeerProbe.listens(peer)).isFalse();
  }

  @Test
  @Tag("long")
  void healthFailsAsSoonAsNoMajorityAnswers() throws Exception {
    members += ";2=" + address() + "," + address();
    start(config(1, "listen-metrics", metrics));
    start(config(2));
    Awaitility.await()
        .atMost(Duration.ofSeconds(30))
        .until(() -> get(metrics + "/health").startsWith("200"));

    nodes.removeLast().stop();

    assertThat(get(metrics + "/health")).startsWith("503");
    assertThat(get(metrics + "/health?serializable=true")).startsWith("200");
  }

  @Test
  @Tag("long")
  void eachUrlHasItsOwnSchemeAndTheMetricsPortServesNothingElse() throws Exception {
    CertificateFolder certificates =
        new CertificateFolder(folder.resolve("certs"), Duration.ofDays(1));
    certificates.create(7);
    Path own = certificates.issueNode(1, List.of("127.0.0.1"));
    String open = "http://localhost:" + LoopbackPorts.next();
    String secure = "https://" + client;
    String secureMetrics = "https://" + address();
    start(
        config(
            1,
            "tls",
            own.toString(),
            "listen-etcd",
            secure + "," + open,
            "listen-clients",
            "etcd",
            "etcd-pages",
            "all",
            "admin-listen",
            "",
            "listen-metrics",
            metrics + "," + secureMetrics));

    try (HttpClient known = https(TlsFiles.ofFolder(certificates.issueClient("known")));
        HttpClient stranger = https(TlsFiles.of(own.resolve("ca.crt"), null, null))) {
      for (String url : List.of(secure, open, metrics, secureMetrics)) {
        assertThat(get(known, url + "/metrics"))
            .startsWith("200")
            .contains("etcd_server_has_leader");
        assertThat(get(known, url + "/readyz/non_learner")).isEqualTo("200 ok\n");
      }
      assertThatIOException().isThrownBy(() -> get(stranger, secure + "/metrics"));
      assertThat(get(stranger, secureMetrics + "/metrics")).startsWith("403");
    }
    var status =
        NodeGrpc.newBlockingStub(channel(URI.create(open).getAuthority()))
            .status(StatusRequest.getDefaultInstance());
    assertThat(status.getServesMetrics()).isTrue();
    assertThat(status.getAdminEndpoint()).isEmpty();
    for (String page :
        List.of("/", "/console/", "/version", "/v3/kv/range", "/healthz/deep", "/readyz/x")) {
      assertThat(get(metrics + page)).startsWith("404");
    }
  }

  @Test
  @Tag("long")
  void aPortTakesExactlyTheSchemesThatItIsListedWith() throws Exception {
    CertificateFolder certificates =
        new CertificateFolder(folder.resolve("certs"), Duration.ofDays(1));
    certificates.create(7);
    Path own = certificates.issueNode(1, List.of("127.0.0.1"));
    String both = address();
    String secure = address();
    Path socket = folder.resolve("s");
    start(
        config(
            1,
            "tls",
            own.toString(),
            "listen-etcd",
            "http://%1$s,https://%2$s,https://%1$s,unixs://%3$s".formatted(both, secure, socket)));

    try (HttpClient known = https(TlsFiles.ofFolder(certificates.issueClient("known")));
        HttpClient stranger = https(TlsFiles.of(own.resolve("ca.crt"), null, null))) {
      assertThat(get(known, "https://" + both + "/version")).startsWith("200");
      assertThat(get("http://" + both + "/version")).startsWith("200");
      assertThatIOException().isThrownBy(() -> get(stranger, "https://" + both + "/version"));
      assertThatIOException().isThrownBy(() -> get("http://" + secure + "/version"));
      assertThat(get(socket, "/version")).doesNotContain("HTTP");
    }
  }

  @Test
  @Tag("long")
  void aNodeServesOnUnixSocketsAndReplacesOnlyAnAbandonedOne() throws Exception {
    Path socket = folder.resolve("s");
    Path probes = folder.resolve("m");
    members = "1=a,http://" + peer + ",unix://" + socket;
    ServerSocketChannel.open(StandardProtocolFamily.UNIX)
        .bind(UnixDomainSocketAddress.of(socket))
        .close();
    ServerConfig config =
        config(
            1,
            "listen-etcd",
            "http://127.0.0.1:0,unix://" + socket,
            "listen-peers",
            "127.0.0.1:0",
            "listen-metrics",
            "unix://" + probes);
    start(config);

    assertThatIOException()
        .isThrownBy(() -> MetricsPort.open(config))
        .withMessageContaining("in use");
    assertThatIOException()
        .isThrownBy(() -> Preflight.requireFreePorts(config.listen()))
        .withMessageContaining("cannot listen on " + socket);
    assertThat(get(probes, "/livez")).startsWith("HTTP/1.1 200");
    assertThat(get(socket, "/version")).contains("etcdserver");
    assertThat(get(socket, "/v2/keys/a")).contains(" 404 ", "there is no v2 API");

    nodes.removeLast().stop();
    assertThat(socket).doesNotExist();
    Preflight.requireFreePorts(config.listen());
    Files.writeString(probes, "kept");
    assertThatIOException()
        .isThrownBy(() -> MetricsPort.open(config))
        .withMessageContaining("is not a socket");
    assertThat(probes).hasContent("kept");
  }

  @Test
  void theWildcardOfIpv6IsBoundInAFormThatNeedsNoIpv6() {
    assertThat(BindAddress.of(InetSocketAddress.createUnresolved("[::]", 1)))
        .isEqualTo(new InetSocketAddress("0.0.0.0", 1));
    assertThat(BindAddress.of(InetSocketAddress.createUnresolved("[::1]", 1)))
        .isEqualTo(new InetSocketAddress("::1", 1));
  }

  @Test
  @Tag("long")
  void aHandshakeWaitsForTheFirstLeader() throws Exception {
    members += ";2=" + address() + "," + address();
    CertificateFolder certificates =
        new CertificateFolder(folder.resolve("certs"), Duration.ofDays(1));
    certificates.create(7);
    Path first = certificates.issueNode(1, List.of("127.0.0.1"));
    start(
        config(
            1,
            "tls",
            first.toString(),
            "listen-etcd",
            client,
            "listen-clients",
            "etcd",
            "await-first-leader",
            "true"));

    try (HttpClient known =
        HttpClient.newBuilder()
            .sslContext(Tls.open(first).toPages())
            .version(Version.HTTP_1_1)
            .build()) {
      var health =
          known.sendAsync(
              HttpRequest.newBuilder(URI.create("https://" + client + "/health")).build(),
              BodyHandlers.discarding());
      start(config(2, "tls", certificates.issueNode(2, List.of("127.0.0.1")).toString()));
      assertThat(health.get().statusCode()).isEqualTo(200);
    }
  }

  @Test
  void byDefaultTheEtcdPortShowsNeitherMetricsNorRolesNorTheNativeApi() throws Exception {
    members += ";2=" + address() + "," + address();
    String etcd = address();
    start(config(1, "listen-etcd", etcd, "listen-metrics", metrics, "join", "true"));

    assertThat(get(metrics + "/readyz/non_learner")).startsWith("503 [-]non_learner failed");
    assertThat(get("http://" + etcd + "/readyz/non_learner")).startsWith("404");
    assertThat(get("http://" + etcd + "/metrics")).startsWith("404");
    assertThatThrownBy(
            () ->
                NodeGrpc.newBlockingStub(channel(etcd)).status(StatusRequest.getDefaultInstance()))
        .hasMessageStartingWith("UNIMPLEMENTED");
  }

  @Test
  void withoutTlsThePortListensToItsOwnMachineAlone() throws IOException {
    Map<String, String> open =
        Map.of(
            "node-id", "1",
            "cluster-id", "7",
            "data", "/unused",
            "members", "1=127.0.0.1:1,localhost:2",
            "listen-etcd", "0.0.0.0:2379");
    ServerConfig config = ServerConfig.load(open, Map.of(), Optional.empty());

    assertThat(EtcdServices.urlOf(config)).isEqualTo("http://localhost:2379");
    assertThatThrownBy(() -> Exposure.check(config))
        .hasMessageStartingWith("refused to listen on 0.0.0.0:2379 without TLS");
  }

  @Test
  void aPlainUrlBesideTlsListensToItsOwnMachineAlone() throws IOException {
    ServerConfig config =
        config(1, "tls", "/unused", "listen-etcd", "[::]:1,http://[::1]:2,http://0.0.0.0:3");

    assertThatThrownBy(() -> Exposure.check(config))
        .hasMessageStartingWith("refused to listen on 0.0.0.0:3 without TLS");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "listen-etcd | tcp://a:1 | expected http, https, unix or unixs",
        "listen-etcd | unix:// | needs a path",
        "listen-etcd | unixs://a | needs a certificate",
        "listen-etcd | http://a:1, | expected HOST:PORT",
        "listen-etcd | https://a:1 | needs a certificate",
        "listen-metrics | https://a:1 | needs a certificate",
        "listen-metrics | http://a | expected HOST:PORT",
        "listen-clients | etcd | needs listen-etcd",
        "etcd-pages | some | neither basic nor all"
      })
  void aWrongSettingIsNamed(String key, String value, String why) {
    assertThatThrownBy(() -> config(1, key, value)).hasMessageContainingAll(key, value, why);
  }

  private void assertLiveAndNotReady(String url) throws Exception {
    for (String page : List.of("/livez", "/livez/serializable_read", "/health?serializable=true")) {
      assertThat(get(url + page)).startsWith("200");
    }
    for (String page : List.of("/readyz", "/readyz/linearizable_read", "/health")) {
      assertThat(get(url + page)).startsWith("503");
    }
  }

  private ServerConfig config(int id, String... keysAndValues) throws IOException {
    Map<String, String> flags =
        new HashMap<>(Map.of("node-id", "" + id, "cluster-id", "7", "members", members));
    flags.put("data", folder.resolve("n" + id).toString());
    flags.put("segment-bytes", "1048576");
    for (int i = 0; i < keysAndValues.length; i += 2) {
      flags.put(keysAndValues[i], keysAndValues[i + 1]);
    }
    return ServerConfig.load(flags, Map.of(), Optional.empty());
  }

  private void start(ServerConfig config) throws IOException {
    nodes.add(new NodeSupervisor(config, (_, cause) -> halts.add(cause)));
    nodes.getLast().start();
  }

  private ManagedChannel channel(String endpoint) {
    channels.add(NettyChannelBuilder.forTarget(endpoint).usePlaintext().build());
    return channels.getLast();
  }

  private String get(String url) throws Exception {
    return get(plain, url);
  }

  private static String get(HttpClient http, String url) throws Exception {
    HttpResponse<String> page =
        http.send(HttpRequest.newBuilder(URI.create(url)).build(), BodyHandlers.ofString());
    return page.statusCode() + " " + page.body();
  }

  private static String get(Path socket, String page) throws IOException {
    try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
      channel.write(UTF_8.encode("GET " + page + " HTTP/1.1\r\nConnection: close\r\n\r\n"));
      return new String(Channels.newInputStream(channel).readAllBytes(), UTF_8);
    }
  }

  private static HttpClient https(TlsFiles files) throws IOException {
    return HttpClient.newBuilder().sslContext(Tls.openForClient(files).toPages()).build();
  }

  private static String address() throws IOException {
    return "127.0.0.1:" + LoopbackPorts.next();
  }
}
