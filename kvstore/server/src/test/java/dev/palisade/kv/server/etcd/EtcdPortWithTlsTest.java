package dev.palisade.kv.server.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.internal.tls.Tls;
import dev.palisade.internal.tls.issue.CertificateFolder;
import dev.palisade.proto.etcd.ClusterGrpc;
import dev.palisade.proto.etcd.MemberListRequest;
import dev.palisade.proto.etcd.MemberListResponse;
import dev.palisade.raft.NodeId;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpClient.Version;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The etcd port with TLS, and two holes that etcd had: its listener for HTTP ignored the list of
 * revoked certificates (GHSA-3wh4), and a handshake had no timeout (GHSA-6vch).
 */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class EtcdPortWithTlsTest {
  private static final NodeId NODE = new NodeId(1);
  private static final String STATUS = "/v3/maintenance/status";

  private final CertificateFolder certificates;
  private final Tls known;
  private final EtcdCluster cluster;

  EtcdPortWithTlsTest(@TempDir Path folder) throws IOException {
    certificates = new CertificateFolder(folder.resolve("certs"), Duration.ofDays(1));
    certificates.create(7);
    Path own = certificates.issueNode(1, List.of("127.0.0.1"));
    known = Tls.open(certificates.issueClient("known"));
    cluster = new EtcdCluster(folder, 1, Map.of("tls", own.toString()));
  }

  @AfterAll
  void stop() {
    cluster.close();
    assertThat(cluster.nodes().halts).isEmpty();
  }

  @Test
  void grpcIsServedAndNamesAnHttpsUrl() {
    assertThat(membersFor(known).getMembers(0).getClientURLs(0))
        .isEqualTo("https://" + cluster.endpoint(NODE));
  }

  @ParameterizedTest
  @EnumSource(names = {"HTTP_1_1", "HTTP_2"})
  void jsonIsServedInBothVersionsOfHttp(Version version) throws Exception {
    String value = "A".repeat(1 << 20); // More than a window of HTTP/2.
    try (HttpClient client = client(known, version)) {
      HttpResponse<String> put =
          post(client, "/v3/kv/put", "{\"key\":\"YQ==\",\"value\":\"" + value + "\"}");

      assertThat(put.version()).isEqualTo(version);
      assertThat(put.statusCode()).as(put.body()).isEqualTo(200);
      assertThat(post(client, "/v3/kv/range", "{\"key\":\"YQ==\"}").body()).contains(value);
      assertThat(post(client, "/v3/kv/put", "{").statusCode()).isEqualTo(400);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"HTTP_1_1", "HTTP_2"})
  void aRevocationEndsStreamsOfJsonAndRefusesNewConnections(Version version) throws Exception {
    String name = "lost-" + version.ordinal();
    Tls lost = Tls.open(certificates.issueClient(name));
    try (HttpClient client = client(lost, version)) {
      HttpRequest watch = request("/v3/watch", "{\"create_request\":{\"key\":\"Yg==\"}}");
      InputStream events = client.send(watch, BodyHandlers.ofInputStream()).body();
      BufferedReader lines = new BufferedReader(new InputStreamReader(events, UTF_8));
      assertThat(lines.readLine()).contains("\"created\":true");

      certificates.revoke("client-" + name);

      assertThatIOException().isThrownBy(lines::readLine);
      assertThatIOException().isThrownBy(() -> post(client, STATUS, "{}"));
    }
    assertThatThrownBy(() -> membersFor(lost)).hasMessageStartingWith("UNAVAILABLE");
    assertThat(membersFor(known).getMembersCount()).isOne();
  }

  @Test
  void plainTextGetsNoAnswer() throws IOException {
    try (Socket plain = new Socket("127.0.0.1", cluster.port(NODE))) {
      plain.setSoTimeout(30_000);
      plain.getOutputStream().write("GET /version HTTP/1.0\r\n\r\n".getBytes(UTF_8));

      assertThat(new String(plain.getInputStream().readAllBytes(), UTF_8)).doesNotContain("HTTP");
    }
  }

  @Test
  void aHandshakeThatDoesNotEndIsClosedAndAnIdleConnectionOfHttpStays() throws Exception {
    int port = cluster.port(NODE);
    try (HttpClient client = client(known, Version.HTTP_1_1)) {
      HttpRequest watch = request("/v3/watch", "{\"create_request\":{\"key\":\"Yw==\"}}");
      InputStream events = client.send(watch, BodyHandlers.ofInputStream()).body();
      try (Socket silent = new Socket("127.0.0.1", port);
          Socket halfway = new Socket("127.0.0.1", port)) {
        halfway.getOutputStream().write(new byte[] {22, 3, 3, 1});
        for (Socket each : List.of(silent, halfway)) {
          each.setSoTimeout(30_000);
          assertThat(each.getInputStream().readAllBytes()).as("an alert").hasSizeLessThan(16);
        }
      }
      post(client, "/v3/kv/put", "{\"key\":\"Yw==\"}");
      try (BufferedReader lines = new BufferedReader(new InputStreamReader(events, UTF_8))) {
        assertThat(lines.readLine() + lines.readLine()).contains("\"events\"");
      }
    }
  }

  private MemberListResponse membersFor(Tls client) {
    ManagedChannel channel =
        NettyChannelBuilder.forAddress("127.0.0.1", cluster.port(NODE))
            .sslContext(client.toServers())
            .build();
    try {
      return ClusterGrpc.newBlockingStub(channel)
          .memberList(MemberListRequest.getDefaultInstance());
    } finally {
      channel.shutdownNow();
    }
  }

  private static HttpClient client(Tls identity, Version version) {
    return HttpClient.newBuilder().sslContext(identity.toPages()).version(version).build();
  }

  private HttpResponse<String> post(HttpClient client, String path, String json)
      throws IOException, InterruptedException {
    return client.send(request(path, json), BodyHandlers.ofString());
  }

  private HttpRequest request(String path, String json) {
    return HttpRequest.newBuilder(URI.create("https://" + cluster.endpoint(NODE) + path))
        .POST(BodyPublishers.ofString(json))
        .build();
  }
}
