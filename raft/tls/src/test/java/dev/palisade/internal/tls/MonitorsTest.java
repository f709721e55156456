package dev.palisade.internal.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.internal.tls.TlsRules.Allowed;
import dev.palisade.internal.tls.TlsRules.PeerIdentity;
import dev.palisade.internal.tls.issue.CertificateFolder;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A monitor has its own kind of URI, or a CA of its own. */
class MonitorsTest {
  private static final long CLUSTER = 7;
  private static final List<String> HOSTS = List.of("127.0.0.1");

  private final CertificateFolder certificates;
  private final CertificateFolder monitoring;
  private final Path node;

  MonitorsTest(@TempDir Path root) throws IOException {
    certificates = new CertificateFolder(root.resolve("certs"), Duration.ofDays(1));
    monitoring = new CertificateFolder(root.resolve("monitoring"), Duration.ofDays(1));
    certificates.create(CLUSTER);
    monitoring.create(CLUSTER);
    node = certificates.issueNode(1, HOSTS);
  }

  @ParameterizedTest
  @EnumSource(names = {"URI", "HOST", "CA"})
  void aMonitorGetsThroughNoHandshakeButThatOfThePages(PeerIdentity peers) throws IOException {
    Path ofOwnCa = monitoring.issueNode(2, HOSTS); // Whatever it claims to be.
    trustForMonitoring(ofOwnCa);
    TlsRules rules =
        new TlsRules(Protocols.NEWEST, peers, Allowed.ALL, Allowed.ALL, peers != PeerIdentity.URI);
    Tls server = Tls.open(TlsFiles.ofFolder(node), rules, null);

    for (Path monitor : List.of(certificates.issueMonitor("prometheus"), ofOwnCa)) {
      assertThat(isMonitorAt(server, monitor)).isTrue();
      for (SslContext port :
          List.of(
              server.acceptingClients(CLUSTER),
              server.acceptingAnonymousClients(CLUSTER),
              server.acceptingNodes(CLUSTER))) {
        assertRefused(monitor, port, "it is for monitoring");
      }
    }
    assertThat(isMonitorAt(server, certificates.issueClient("prometheus"))).isFalse();
  }

  @Test
  void theCaOfMonitoringVouchesForNoServer() throws IOException {
    Path impostor = monitoring.issueNode(2, HOSTS);
    trustForMonitoring(impostor);

    assertRefused(
        node, Tls.open(impostor).acceptingAnonymousClients(CLUSTER), "it is for monitoring");
  }

  @Test
  void aMonitorOfAnotherClusterIsRefused() throws IOException {
    assertRefused(
        certificates.issueMonitor("a"), Tls.open(node).acceptingVisitors(8), "another cluster");
  }

  @Test
  void aRunningNodeFollowsTheCaOfMonitoringAndItsRevocations() throws IOException {
    Tls server = Tls.open(node);
    SslContext pages = server.acceptingVisitors(CLUSTER);
    Path kept = monitoring.issueClient("kept");
    SslContext gone = dialling(monitoring.issueClient("gone"));
    assertRefused(kept, pages, "unable to find valid");

    trustForMonitoring(kept);
    look(server);
    assertThat(Handshake.run(gone, pages).isValid()).isTrue();

    monitoring.revoke("client-gone");
    Files.copy(kept.resolve(TlsFolder.REVOKED), node.resolve(TlsFolder.REVOKED));
    look(server);
    assertThatThrownBy(() -> Handshake.run(gone, pages)).hasStackTraceContaining("was revoked");
    assertThat(isMonitorAt(server, kept)).isTrue();

    Files.delete(node.resolve(TlsFolder.MONITORING_AUTHORITIES));
    look(server);
    assertRefused(kept, pages, "unable to find valid");
  }

  @Test
  void aMonitorStaysOneAtARotationAndIsRevokedApartFromTheClientOfItsName() throws IOException {
    Path monitor = certificates.issueMonitor("prometheus");
    certificates.issueClient("prometheus");
    certificates.renewAll();
    certificates.revoke("client-prometheus");
    assertThat(isMonitorAt(Tls.open(node), monitor)).isTrue();
    SslContext revoked = dialling(monitor);

    Files.delete(monitor.resolve(TlsFolder.CERTIFICATE)); // The CA remembers it.
    certificates.revoke("monitor-prometheus");

    assertThatThrownBy(() -> Handshake.run(revoked, Tls.open(node).acceptingVisitors(CLUSTER)))
        .hasStackTraceContaining("was revoked");
    assertThat(isMonitorAt(Tls.open(node), certificates.issueMonitor("prometheus"))).isTrue();
  }

  @Test
  void theCaOfClientsCannotBeThatOfMonitoring() throws IOException {
    trustForMonitoring(node);

    assertThatThrownBy(() -> Tls.open(node))
        .hasMessageContaining("give monitoring a CA of its own");
  }

  private void trustForMonitoring(Path holder) throws IOException {
    Files.copy(
        holder.resolve(TlsFolder.AUTHORITIES),
        node.resolve(TlsFolder.MONITORING_AUTHORITIES),
        StandardCopyOption.REPLACE_EXISTING);
  }

  /** Shows this holder's certificate, and trusts the node's CA. */
  private SslContext dialling(Path holder) throws IOException {
    TlsFiles files =
        holder.equals(node)
            ? TlsFiles.ofFolder(node)
            : TlsFiles.of(
                node.resolve(TlsFolder.AUTHORITIES),
                holder.resolve(TlsFolder.CERTIFICATE),
                holder.resolve(TlsFolder.KEY));
    return Tls.openForClient(files).toServers();
  }

  private boolean isMonitorAt(Tls server, Path holder) throws IOException {
    return server.isMonitor(Handshake.run(dialling(holder), server.acceptingVisitors(CLUSTER)));
  }

  private void assertRefused(Path holder, SslContext port, String why) {
    assertThatThrownBy(() -> Handshake.run(dialling(holder), port))
        .isInstanceOf(SSLException.class)
        .hasStackTraceContaining(why);
  }

  /** The first look sees a change, the second one that it is complete. */
  private static void look(Tls tls) {
    tls.look(Instant.now());
    tls.look(Instant.now());
  }
}
