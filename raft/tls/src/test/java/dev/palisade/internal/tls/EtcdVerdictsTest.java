package dev.palisade.internal.tls;

import static dev.palisade.internal.tls.CertificateTable.HOST;
import static dev.palisade.internal.tls.CertificateTable.showing;
import static dev.palisade.internal.tls.CertificateTable.verdict;
import static dev.palisade.internal.tls.CertificateTable.write;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.internal.tls.issue.GeneratedChain;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** Asks a real etcd for the verdicts that {@code certificates.txt} records. */
@Tag("slow")
@EnabledIf(
    value = "hasEtcd",
    disabledReason = "no etcd that was built with Go 1.26 or later is installed")
class EtcdVerdictsTest {
  private static final int PATIENCE_MILLIS = 60_000;
  private static final String LOOPBACK = "127.0.0.1";

  @TempDir private Path folder;

  static boolean hasEtcd() {
    try (InputStream output = new ProcessBuilder("etcd", "--version").start().getInputStream()) {
      Matcher go =
          Pattern.compile("go1\\.(\\d+)")
              .matcher(new String(output.readAllBytes(), StandardCharsets.UTF_8));
      return go.find() && Integer.parseInt(go.group(1)) >= 26;
    } catch (IOException missing) {
      return false;
    }
  }

  @Test
  void etcdGivesTheRecordedVerdictsOnItsPortsForClientsPeersAndMetrics() throws Exception {
    List<CertificateTable.Row> rows = CertificateTable.rows();
    GeneratedChain good = rows.get(0).chain();
    write(folder, good, rows.stream().flatMap(row -> row.chain().trusted().stream()).toList());
    List<Integer> ports;
    try (ServerSocket clients = listen();
        ServerSocket peers = listen();
        ServerSocket metrics = listen()) {
      ports = List.of(clients.getLocalPort(), peers.getLocalPort(), metrics.getLocalPort());
    }
    Process etcd =
        start(
            """
        etcd --unsafe-no-fsync --listen-client-urls=%1$s:%2$d --advertise-client-urls=%1$s:%2$d
        --listen-peer-urls=%1$s:%3$d --initial-advertise-peer-urls=%1$s:%3$d
        --initial-cluster=default=%1$s:%3$d --listen-metrics-urls=%1$s:%4$d
        --cert-file=tls.crt --key-file=tls.key --trusted-ca-file=ca.crt --client-cert-auth
        --peer-cert-file=tls.crt --peer-key-file=tls.key --peer-trusted-ca-file=ca.crt
        --experimental-peer-skip-client-san-verification --enable-grpc-gateway=false
        """
                .formatted("https://" + LOOPBACK, ports.get(0), ports.get(1), ports.get(2)));
    try {
      Instant deadline = Instant.now().plusMillis(PATIENCE_MILLIS);
      while (!ports.stream().allMatch(port -> serves(port, good))) {
        boolean hasEnded = etcd.waitFor(100, TimeUnit.MILLISECONDS);
        assertThat(hasEnded || Instant.now().isAfter(deadline))
            .as(Files.readString(folder.resolve("log")))
            .isFalse();
      }
      List<String> wrong = new ArrayList<>();
      for (CertificateTable.Row row : rows) {
        boolean asServer = etcdctlAccepts(row.chain());
        List<String> found =
            ports.stream().map(port -> verdict(serves(port, row.chain()), asServer)).toList();
        if (!found.stream().allMatch(row.etcd()::equals)) {
          wrong.add("%s, not %s: %s".formatted(found, row.etcd(), row.description()));
        }
      }
      assertThat(wrong).isEmpty();
    } finally {
      etcd.destroyForcibly().waitFor();
    }
  }

  private static boolean serves(int port, GeneratedChain chain) {
    try (Socket socket =
        showing(chain, true).context().getSocketFactory().createSocket(LOOPBACK, port)) {
      socket.setSoTimeout(PATIENCE_MILLIS);
      socket.setTcpNoDelay(true);
      socket
          .getOutputStream()
          .write(
              "GET /version HTTP/1.1\r\nHost: localhost\r\n\r\n"
                  .getBytes(StandardCharsets.US_ASCII));
      return socket.getInputStream().read() == 'H';
    } catch (IOException refused) {
      return false;
    }
  }

  /** etcdctl checks a server with the code with which etcd checks a peer that it dials. */
  private boolean etcdctlAccepts(GeneratedChain chain) throws IOException, InterruptedException {
    try (ServerSocket port = listen()) {
      port.setSoTimeout(PATIENCE_MILLIS);
      Process etcdctl =
          start(
              "etcdctl --cacert=ca.crt --dial-timeout=60s --command-timeout=60s --endpoints=https://%s:%d get k"
                  .formatted(HOST, port.getLocalPort()));
      try (Socket plain = port.accept()) {
        plain.setSoTimeout(PATIENCE_MILLIS);
        return shakesHands(plain, chain);
      } finally {
        etcdctl.destroyForcibly().waitFor();
      }
    }
  }

  private static boolean shakesHands(Socket plain, GeneratedChain chain) {
    try (SSLSocket socket =
        (SSLSocket)
            showing(chain, false).context().getSocketFactory().createSocket(plain, null, true)) {
      socket.setHandshakeApplicationProtocolSelector((unused, offered) -> "h2");
      return socket.getInputStream().read() == 'P'; // The preface of HTTP/2.
    } catch (IOException refused) {
      return false;
    }
  }

  private static ServerSocket listen() throws IOException {
    return new ServerSocket(0, 1, InetAddress.getByName(LOOPBACK));
  }

  private Process start(String command) throws IOException {
    ProcessBuilder builder = new ProcessBuilder(command.strip().split("\\s+"));
    // The defaults of these two depend on how etcd was built.
    builder.environment().put("GODEBUG", "rsa1024min=0,x509negativeserial=1");
    return builder
        .directory(folder.toFile())
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(folder.resolve("log").toFile()))
        .start();
  }
}
