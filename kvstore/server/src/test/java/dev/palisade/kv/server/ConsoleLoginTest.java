package dev.palisade.kv.server;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.palisade.internal.tls.Tls;
import dev.palisade.internal.tls.issue.CertificateFolder;
import dev.palisade.kv.server.config.ServerConfig;
import dev.palisade.kv.server.observe.ConsoleKeys;
import dev.palisade.kv.server.service.NodeStorage;
import dev.palisade.kv.state.store.MemoryStore;
import dev.palisade.proto.kv.AccessCredential;
import dev.palisade.proto.kv.AccessGrpc;
import dev.palisade.proto.kv.AccessPrincipal;
import dev.palisade.proto.kv.ChangeAccessRequest;
import dev.palisade.proto.kv.KvGrpc;
import dev.palisade.proto.kv.PrincipalCredential;
import dev.palisade.proto.kv.PutRequest;
import dev.palisade.raft.jobs.Jobs;
import dev.palisade.raft.replica.NoSnapshots;
import dev.palisade.raft.runtime.LoopbackPorts;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.net.Socket;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The console calls with the node's certificate, which must give a visitor nothing. */
@Tag("long")
class ConsoleLoginTest {
  private static final String TOKEN = "token-of-the-boss";
  private static final List<String> NO_LOGINS =
      List.of(
          "", " ", "Bearer", "Bearer ", "Bearer \u00e9", "\u00e9", "x\ty", "Bearer x", "Basic x");

  /** The value "secret" in Base64, as the console sends it. */
  private static final String SECRET = "c2VjcmV0";

  @TempDir Path folder;

  private final int clients = LoopbackPorts.next();
  private final int admin = LoopbackPorts.next();

  ConsoleLoginTest() throws Exception {}

  @Test
  void aVisitorWithoutACertificateSeesOnlyWhatEnforcedRolesGiveItsLogin() throws Exception {
    CertificateFolder certificates =
        new CertificateFolder(folder.resolve("certs"), Duration.ofDays(1));
    certificates.create(7);
    ServerConfig config = config(certificates.issueNode(1, List.of("127.0.0.1")));
    ManagedChannel boss =
        NettyChannelBuilder.forAddress("127.0.0.1", clients)
            .sslContext(Tls.open(certificates.issueClient("boss")).toServers())
            .build();
    NodeStorage storage =
        new NodeStorage(new StoreWithoutSnapshots(new MemoryStore()), new NoSnapshots());
    try (OperatorPort _ = OperatorPort.open(config, new ConsoleKeys(true), Jobs.withoutNode());
        PalisadeServer _ = PalisadeServer.start(config, storage, (_, _) -> {})) {
      addSecretAndPrincipal(boss);

      for (String login : NO_LOGINS) {
        assertThat(get(login)).as("'%s'", login).startsWith("HTTP/1.1 4").doesNotContain(SECRET);
      }
      assertThat(get("Bearer " + TOKEN)).as("without roles").startsWith("HTTP/1.1 403");

      change(boss, ChangeAccessRequest.newBuilder().setEnforce(true));
      assertThat(get("Bearer " + TOKEN)).contains(SECRET);
      for (String login : NO_LOGINS) {
        assertThat(get(login)).as("'%s'", login).startsWith("HTTP/1.1 4").doesNotContain(SECRET);
      }

      change(boss, ChangeAccessRequest.newBuilder().setEnforce(false));
      assertThat(get("Bearer " + TOKEN)).as("without roles again").startsWith("HTTP/1.1 403");
    } finally {
      boss.shutdownNow();
    }
  }

  private ServerConfig config(Path tls) throws Exception {
    return ServerConfig.load(
        Map.of(
            "tls",
            tls.toString(),
            "node-id",
            "1",
            "cluster-id",
            "7",
            "data",
            folder.resolve("data").toString(),
            "members",
            "1=127.0.0.1:%d,127.0.0.1:%d".formatted(LoopbackPorts.next(), clients),
            "admin-listen",
            "127.0.0.1:" + admin,
            "disk-deadline-millis",
            "20000",
            "segment-bytes",
            "1048576"),
        Map.of(),
        Optional.empty());
  }

  private static void addSecretAndPrincipal(ManagedChannel boss) throws Exception {
    PutRequest put =
        PutRequest.newBuilder().setKey(copyFromUtf8("k")).setValue(copyFromUtf8("secret")).build();
    await("a leader")
        .atMost(Duration.ofMinutes(1))
        .ignoreExceptions()
        .until(() -> KvGrpc.newBlockingStub(boss).put(put).getRevision() > 0);
    change(
        boss,
        ChangeAccessRequest.newBuilder()
            .setPutPrincipal(AccessPrincipal.newBuilder().setName("boss").addRoles("root")));
    byte[] digest = MessageDigest.getInstance("SHA-256").digest(TOKEN.getBytes(ISO_8859_1));
    for (AccessCredential.Builder credential :
        List.of(
            AccessCredential.newBuilder().setCertificate("boss"),
            AccessCredential.newBuilder().setTokenDigest(HexFormat.of().formatHex(digest)))) {
      change(
          boss,
          ChangeAccessRequest.newBuilder()
              .setAddCredential(
                  PrincipalCredential.newBuilder().setPrincipal("boss").setCredential(credential)));
    }
  }

  private static void change(ManagedChannel boss, ChangeAccessRequest.Builder change) {
    AccessGrpc.newBlockingStub(boss).change(change.build());
  }

  /** Asks for the key "k". An HTTP client would refuse to send some of these headers. */
  private String get(String login) throws Exception {
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(null, InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
    try (Socket socket = tls.getSocketFactory().createSocket("127.0.0.1", admin)) {
      socket.setSoTimeout(60_000);
      String request =
          "GET /console/api/get?key=aw== HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: close\r\n"
              + "Authorization: %s\r\n\r\n".formatted(login);
      socket.getOutputStream().write(request.getBytes(ISO_8859_1));
      return new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
    }
  }
}
