package dev.palisade.internal.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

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
import javax.net.ssl.SSLSession;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Who gets through a handshake, and who does not. */
class TlsTest {
  private static final long CLUSTER = 7;
  private static final List<String> HOSTS = List.of("127.0.0.1", "db1.example");

  @TempDir private Path root;
  private CertificateFolder certificates;
  private Tls one;
  private Tls two;
  private Tls client;

  @BeforeEach
  void makeCertificates() throws IOException {
    certificates = new CertificateFolder(root.resolve("certs"), Duration.ofDays(365));
    certificates.create(CLUSTER);
    one = Tls.open(certificates.issueNode(1, HOSTS));
    two = Tls.open(certificates.issueNode(2, HOSTS));
    client = Tls.open(certificates.issueClient("admin"));
  }

  @Test
  void nodesOfAClusterTrustEachOtherOverTls13() throws Exception {
    SSLSession session = Handshake.run(one.toNode(CLUSTER, 2), two.acceptingNodes(CLUSTER));

    assertThat(session.getProtocol()).isEqualTo("TLSv1.3");
    assertThat(session.getPeerPrincipal().getName()).contains("node 1");
  }

  @Test
  void aCertificateWithANameSpeaksForThatMemberUnderAnyIds() throws Exception {
    Tls a = Tls.open(certificates.issueMember("a", HOSTS));
    SslContext b = Tls.open(certificates.issueMember("b", HOSTS)).acceptingNodes(99);

    assertThat(
            Handshake.run(a.toNode(99, () -> new ExpectedPeer(5, "b", "db1.example")), b).isValid())
        .isTrue();
    assertRefused(a.toNode(99, () -> new ExpectedPeer(5, "c", "db1.example")), b, "expected");
    assertRefused(a.toNode(99, () -> new ExpectedPeer(5, null, "db1.example")), b, "expected");
    assertRefused(a.toNode(99, () -> new ExpectedPeer(5, "", "db2.example")), b, "expected");
    assertRefused(client.toServers(), b, "is not a node");
  }

  @Test
  void aNodeWithAnIdTakesACertificateWithANameForAnOrdinaryOne() throws Exception {
    Tls named = Tls.open(certificates.issueMember("a", HOSTS));

    assertRefused(named.toNode(CLUSTER, 2), two.acceptingNodes(CLUSTER), "it has no name");
    assertThat(Handshake.run(named.toNode(CLUSTER, 2), two.acceptingClients(99)).isValid())
        .isTrue();
  }

  @Test
  void aNodeCannotListenInPlaceOfAnother() {
    assertRefused(
        one.toNode(CLUSTER, 3), two.acceptingNodes(CLUSTER), "expected spiffe://7/node/3");
  }

  @Test
  void aClientCannotDialThePortForPeers() {
    assertRefused(client.toNode(CLUSTER, 2), two.acceptingNodes(CLUSTER), "is not a node");
  }

  @Test
  void aClientReachesAServerByTheNamesInItsCertificate() throws Exception {
    SslContext server = one.acceptingClients(CLUSTER);

    assertThat(Handshake.run(client.toServers(), server, "db1.example").isValid()).isTrue();
    assertThat(Handshake.run(client.toServers(), server, "127.0.0.1").isValid()).isTrue();
    assertThatThrownBy(() -> Handshake.run(client.toServers(), server, "db2.example"))
        .hasStackTraceContaining("db2.example");
  }

  @Test
  void aClientCannotServeOtherClients() throws Exception {
    Tls other = Tls.open(certificates.issueClient("other"));

    assertRefused(client.toServers(), other.acceptingClients(CLUSTER), "TLS server");
  }

  @Test
  void anotherAuthorityIsRefusedOnEveryPort() throws Exception {
    CertificateFolder foreign =
        new CertificateFolder(root.resolve("foreign"), Duration.ofDays(365));
    foreign.create(CLUSTER);
    Tls stranger = Tls.open(foreign.issueNode(1, HOSTS));

    assertRefused(stranger.toNode(CLUSTER, 2), two.acceptingNodes(CLUSTER), "unable to find valid");
    assertRefused(one.toNode(CLUSTER, 1), stranger.acceptingNodes(CLUSTER), "unable to find valid");
    assertRefused(client.toServers(), stranger.acceptingClients(CLUSTER), "unable to find valid");
  }

  @Test
  void aCertificateOfAnotherClusterIsRefusedEvenIfTheAuthorityIsTheSame() {
    assertRefused(one.toNode(8, 2), two.acceptingNodes(8), "not a node of cluster 8");
    assertRefused(client.toServers(), one.acceptingClients(8), "belongs to another cluster");
  }

  @Test
  void aRevokedCertificateIsRefusedOnBothPorts() throws Exception {
    Path holder = certificates.issueNode(4, HOSTS);
    Tls gone = Tls.open(holder);
    assertThat(Handshake.run(gone.toNode(CLUSTER, 2), two.acceptingNodes(CLUSTER)).isValid())
        .isTrue();

    certificates.revoke("node-4");

    Tls informed = Tls.open(certificates.nodeFolder(2));
    assertRefused(gone.toNode(CLUSTER, 2), informed.acceptingNodes(CLUSTER), "was revoked");
    assertRefused(gone.toServers(), informed.acceptingClients(CLUSTER), "was revoked");
    assertRefused(informed.toNode(CLUSTER, 4), gone.acceptingNodes(CLUSTER), "was revoked");
  }

  @Test
  void anExpiredCertificateIsRefusedAtTheStartWithItsDateAndWhatToDo() throws Exception {
    CertificateFolder old = new CertificateFolder(root.resolve("old"), Duration.ofMinutes(-10));
    old.create(CLUSTER);
    Path holder = old.issueNode(1, HOSTS);

    assertThatThrownBy(() -> Tls.open(holder))
        .hasMessageContaining("expired at 20")
        .hasMessageContaining("certs rotate");
  }

  /** Resuming skips the check of the certificate. */
  @Test
  @Tag("long")
  void aRevokedCertificateCannotResumeItsSession() throws Exception {
    Tls gone = Tls.open(certificates.issueNode(4, HOSTS));
    SslContext dialling = gone.toNode(CLUSTER, 2);
    SslContext peers = two.acceptingNodes(CLUSTER);
    Instant begin = Instant.now();
    assertThat(Handshake.run(dialling, peers).isValid()).isTrue();

    certificates.revoke("node-4");
    look(two);
    await().until(() -> Instant.now().isAfter(begin.plusMillis(2_500)));

    assertRefused(dialling, peers, "was revoked");
  }

  @Test
  @Tag("long")
  void anExpiredCertificateIsRefusedWhenItIsShownAndWhenItIsRead() throws Exception {
    CertificateFolder brief = new CertificateFolder(root.resolve("certs"), Duration.ofSeconds(3));
    Path holder = brief.issueNode(3, HOSTS);
    Tls three = Tls.open(holder);
    assertThat(Handshake.run(three.toNode(CLUSTER, 2), two.acceptingNodes(CLUSTER)).isValid())
        .isTrue();

    await().until(() -> Instant.now().isAfter(three.expiresAt().plusSeconds(1)));

    assertRefused(three.toNode(CLUSTER, 2), two.acceptingNodes(CLUSTER), "NotAfter");
    assertThatThrownBy(() -> Tls.open(holder)).hasMessageContaining("node-3");
  }

  @Test
  void changedFilesApplyToNewConnectionsAndUnusableOnesDoNot() throws Exception {
    SslContext peers = two.acceptingNodes(CLUSTER);
    SslContext dialling = one.toNode(CLUSTER, 2);
    Instant before = two.expiresAt();
    Path key = certificates.nodeFolder(2).resolve(TlsFolder.KEY);

    Files.copy(
        certificates.nodeFolder(1).resolve(TlsFolder.KEY),
        key,
        StandardCopyOption.REPLACE_EXISTING);
    look(two);
    assertThat(Handshake.run(dialling, peers).isValid()).isTrue(); // With the earlier pair.

    new CertificateFolder(root.resolve("certs"), Duration.ofDays(800)).issueNode(2, HOSTS);
    look(two);
    assertThat(two.expiresAt()).isAfter(before.plus(Duration.ofDays(400)));
    assertThat(Handshake.run(dialling, peers).isValid()).isTrue();
  }

  @Test
  void theAuthorityIsReplacedWithoutAMomentInWhichTwoNodesDistrustEachOther() throws Exception {
    List<Runnable> steps =
        List.of(
            step(certificates::addAuthority),
            step(certificates::renewAll),
            step(certificates::dropOldAuthorities));
    for (Runnable step : steps) {
      step.run();
      assertTrustEachOther();
      look(one); // The two notice the change one after the other.
      assertTrustEachOther();
      look(two);
      assertTrustEachOther();
    }
  }

  private void assertTrustEachOther() throws SSLException {
    assertThat(Handshake.run(one.toNode(CLUSTER, 2), two.acceptingNodes(CLUSTER)).isValid())
        .isTrue();
    assertThat(Handshake.run(two.toNode(CLUSTER, 1), one.acceptingNodes(CLUSTER)).isValid())
        .isTrue();
  }

  private interface Step {
    void run() throws IOException;
  }

  private static Runnable step(Step step) {
    return () -> {
      try {
        step.run();
      } catch (IOException e) {
        throw new AssertionError(e);
      }
    };
  }

  /** The first look sees a change, the second one that it is complete. */
  private static void look(Tls tls) {
    tls.look(Instant.now());
    tls.look(Instant.now());
  }

  private static void assertRefused(SslContext client, SslContext server, String why) {
    assertThatThrownBy(() -> Handshake.run(client, server))
        .isInstanceOf(SSLException.class)
        .hasStackTraceContaining(why);
  }
}
