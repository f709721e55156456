package dev.palisade.kv.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import dev.palisade.internal.tls.Tls;
import dev.palisade.internal.tls.issue.CertificateFolder;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EtcdProbeTest {
  @Test
  void etcdIsRecognizedThroughThePeersTls(@TempDir Path folder) throws Exception {
    CertificateFolder certificates =
        new CertificateFolder(folder.resolve("certs"), Duration.ofDays(1));
    certificates.create(7);
    Path own = certificates.issueNode(1, List.of("127.0.0.1"));
    HttpsServer etcd = HttpsServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    String peer = "127.0.0.1:" + etcd.getAddress().getPort();
    try (Tls tls = Tls.open(own)) {
      etcd.setHttpsConfigurator(new HttpsConfigurator(tls.toPages()));
      etcd.createContext(
          "/version",
          exchange -> {
            byte[] body =
                "{\"etcdserver\":\"3.5.30\",\"etcdcluster\":\"3.5.0\"}"
                    .getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
          });
      etcd.start();
      Awaitility.await()
          .atMost(Duration.ofSeconds(60))
          .untilAsserted(() -> assertThat(EtcdProbe.versionAt(peer, tls)).contains("3.5.30"));
      etcd.removeContext("/version");
      assertThat(EtcdProbe.versionAt(peer, tls)).isEmpty();
    } finally {
      etcd.stop(0);
    }
  }
}
