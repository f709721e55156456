package dev.palisade.internal.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.palisade.internal.tls.TlsRules.Allowed;
import dev.palisade.internal.tls.TlsRules.PeerIdentity;
import dev.palisade.internal.tls.issue.CertificateAuthority;
import dev.palisade.internal.tls.issue.CertificateAuthority.Validity;
import dev.palisade.internal.tls.issue.CertificateFolder;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.logging.Logger;
import javax.net.ssl.SSLException;
import javax.security.auth.x500.X500Principal;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Files under paths of their own, the looser rules, and files that cannot be read. */
class FilesByPathTest {
  private static final List<String> HOSTS = List.of("127.0.0.1", "*.db.example");
  private static final TlsRules ONLY_12 = TlsRules.of(new Protocols(false, Protocols.SUITES_OF_12));

  private final CertificateFolder certificates;
  private final Path node;
  private final Path client;

  FilesByPathTest(@TempDir Path root) throws IOException {
    certificates = new CertificateFolder(root.resolve("own"), Duration.ofDays(365));
    certificates.create(7);
    node = certificates.issueNode(1, HOSTS);
    client = certificates.issueClient("app");
  }

  @Test
  void tls12IsRefusedByDefault() throws IOException {
    SslContext old = open(client, ONLY_12).toServers();

    assertThatThrownBy(() -> Handshake.run(old, Tls.open(node).acceptingClients(7)))
        .isInstanceOf(SSLException.class);
    assertThat(
            Handshake.run(old, open(node, TlsRules.of(Protocols.BOTH)).acceptingClients(7))
                .getProtocol())
        .isEqualTo("TLSv1.2");
    assertThatThrownBy(
            () ->
                Handshake.run(
                    Tls.open(client).toServers(), open(node, ONLY_12).acceptingClients(7)))
        .isInstanceOf(SSLException.class);
  }

  @ParameterizedTest
  @CsvSource({"HOST, '', true", "CA, '', true", "HOST, a.db.example, false", "URI, '', false"})
  void aPortForPeersTellsWhetherItTakesClients(
      PeerIdentity identity, String allowedHost, boolean takesClients, @TempDir Path other)
      throws IOException {
    Allowed peers =
        new Allowed(List.of(), allowedHost.isEmpty() ? List.of() : List.of(allowedHost));
    Tls port = open(node, new TlsRules(Protocols.NEWEST, identity, peers, Allowed.ALL));
    CertificateFolder ofClients = new CertificateFolder(other.resolve("ca"), Duration.ofDays(1));
    ofClients.create(7);

    // With hosts as identities, a client gets through the handshake, but can speak for nobody.
    assertThat(port.authoritySharedWith(Tls.open(node)).isPresent())
        .isEqualTo(takesClients && identity == PeerIdentity.CA);
    assertThat(port.authoritySharedWith(Tls.open(ofClients.issueNode(1, HOSTS)))).isEmpty();
    assertThat(
            catchThrowable(
                    () -> Handshake.run(Tls.open(client).toServers(), port.acceptingNodes(7)))
                == null)
        .isEqualTo(takesClients);
  }

  @Test
  void aWeakSuiteIsRefused() throws IOException {
    SslContext weak =
        ordinaryClient("TLSv1.2").ciphers(List.of("TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA")).build();

    assertThatThrownBy(() -> Handshake.run(weak, open(node, ONLY_12).acceptingClients(7)))
        .hasMessageContaining("no cipher suites in common");
  }

  @ParameterizedTest
  @CsvSource({"TLSv1.2, true", "TLSv1.2, false", "TLSv1.3, true"})
  @Tag("long")
  void aRevokedClientCannotResumeItsSession(String version, String takesTickets)
      throws IOException {
    Tls server = Tls.open(TlsFiles.ofFolder(node), TlsRules.of(Protocols.BOTH), null);
    SslContext port = server.acceptingVisitors(7);
    // A client that takes no tickets resumes by the id of its session.
    String tickets = "jdk.tls.client.enableSessionTicketExtension";
    SslContext returning;
    System.setProperty(tickets, takesTickets);
    try {
      returning = ordinaryClient(version).build();
    } finally {
      System.clearProperty(tickets);
    }
    Handshake.run(returning, port);

    certificates.revoke("client-app");
    look(server);

    assertThatThrownBy(() -> Handshake.run(returning, port)).hasStackTraceContaining("was revoked");
  }

  @Test
  void aServersCertificateMayBeOfAnotherAuthorityThanItsClients(@TempDir Path folder)
      throws IOException {
    CertificateFolder other = new CertificateFolder(folder.resolve("other"), Duration.ofDays(365));
    other.create(7);
    Path foreign = other.issueNode(1, HOSTS);
    TlsFiles files = new TlsFiles(authorities(node), pair(foreign), pair(client), null, null);
    Tls server =
        Tls.open(
            files,
            TlsRules.STRICT,
            new NodeIdentity(CertificateName.ofNode(7, 9), "127.0.0.1", null));

    assertThat(server.problem(Instant.now())).isEmpty();
    assertThat(
            Handshake.run(server.toServers(), server.acceptingClients(7))
                .getPeerPrincipal()
                .getName())
        .contains("client app");
    assertThatThrownBy(
            () -> Handshake.run(Tls.open(foreign).toServers(), server.acceptingClients(7)))
        .isInstanceOf(SSLException.class);
  }

  @Test
  void allowedNamesKeepOtherHoldersOut() throws IOException {
    Tls one =
        open(
            node,
            new TlsRules(
                Protocols.NEWEST,
                PeerIdentity.CA,
                new Allowed(List.of("node 1 of Palisade cluster 7"), List.of()),
                new Allowed(List.of(), List.of("a.db.example"))));
    Tls two = Tls.open(certificates.issueNode(2, List.of("127.0.0.1")));

    Handshake.run(one.toPeers(), one.acceptingNodes(7));
    Handshake.run(one.toServers(), one.acceptingClients(7));
    assertThatThrownBy(() -> Handshake.run(two.toPeers(), one.acceptingNodes(7)))
        .hasStackTraceContaining("its common name is none");
    assertThatThrownBy(() -> Handshake.run(one.toPeers(), two.acceptingNodes(7)))
        .hasStackTraceContaining("its common name is none");
    assertThatThrownBy(() -> Handshake.run(two.toServers(), one.acceptingClients(7)))
        .hasStackTraceContaining("none of the allowed hosts");
  }

  @Test
  void aCertificateWithoutHostsSpeaksForAMemberOnlyIfMembersDialWithSuch() throws IOException {
    Tls usual = open(node, peers(PeerIdentity.HOST));
    Tls apart =
        Tls.open(
            new TlsFiles(authorities(node), pair(node), pair(client), null, null),
            peers(PeerIdentity.HOST),
            null);
    var withoutHosts = Handshake.run(apart.toPeers(), usual.acceptingNodes(7));
    var withHosts = Handshake.run(usual.toPeers(), apart.acceptingNodes(7));

    assertThat(usual.speaksFor(withoutHosts, "127.0.0.1")).isFalse();
    assertThat(apart.speaksFor(withoutHosts, "127.0.0.1")).isTrue();
    assertThat(open(node, peers(PeerIdentity.CA)).speaksFor(withoutHosts, "127.0.0.1")).isTrue();
    assertThat(
            List.of("127.0.0.1", "A.db.example", "a.b.db.example", "db.example", "127.0.0.2", ""))
        .filteredOn(host -> apart.speaksFor(withHosts, host))
        .containsExactly("127.0.0.1", "A.db.example");
  }

  @Test
  void peersThatOnlyEncryptStillCheckWhomTheyDial() throws IOException {
    Tls open = open(node, peers(PeerIdentity.NONE));
    SslContext nameless = Tls.openForClient(TlsFiles.of(authorities(node), null, null)).toPeers();

    assertThat(open.speaksFor(Handshake.run(nameless, open.acceptingNodes(7)), "any")).isTrue();
    for (PeerIdentity each : List.of(PeerIdentity.URI, PeerIdentity.HOST, PeerIdentity.CA)) {
      assertThatThrownBy(() -> Handshake.run(nameless, open(node, peers(each)).acceptingNodes(7)))
          .isInstanceOf(SSLException.class);
    }
    assertThatThrownBy(() -> Handshake.run(open.toNode(7, 2), open.acceptingNodes(7), "127.0.0.2"))
        .isInstanceOf(SSLException.class);
    SslContext withSystemAuthorities = Tls.openForClient(TlsFiles.NONE).toPeers();
    assertThatThrownBy(() -> Handshake.run(withSystemAuthorities, open.acceptingNodes(7)))
        .isInstanceOf(SSLException.class);
  }

  @Test
  void aDeletedKeyGetsOneWarningAndRevocationsStillArrive() throws IOException {
    Tls server = Tls.open(node);
    SslContext lost = Tls.open(client).toServers();
    List<String> logged = new ArrayList<>();
    Logger log = Logger.getLogger("palisade.tls");
    log.setFilter(line -> !logged.add(Arrays.toString(line.getParameters())));
    try {
      certificates.revoke("client-app");
      Files.delete(node.resolve(TlsFolder.KEY));
      look(server);
      Files.delete(node.resolve(TlsFolder.REVOKED));
      look(server);
    } finally {
      log.setFilter(null);
    }

    assertThat(logged)
        .filteredOn(line -> line.contains(node.resolve(TlsFolder.KEY) + " is missing"))
        .hasSize(1);
    assertThatThrownBy(() -> Handshake.run(lost, server.acceptingClients(7)))
        .hasStackTraceContaining("was revoked");
  }

  @Test
  void everyFileIsReadAgainAndAListThatVanishesStaysInForce(@TempDir Path folder)
      throws IOException {
    SslContext lost = Tls.open(certificates.issueClient("lost")).toServers();
    certificates.revoke("client-lost");
    Path list = Files.copy(node.resolve(TlsFolder.REVOKED), folder.resolve("list"));
    TlsFiles files = new TlsFiles(authorities(node), pair(node), pair(client), list, null);
    Tls server = Tls.open(files, TlsRules.STRICT, null);
    var before = Handshake.run(server.toServers(), server.acceptingClients(7));

    Files.delete(list);
    certificates.renewAll();
    look(server);

    var after = Handshake.run(server.toServers(), server.acceptingClients(7));
    assertThat(after.getLocalCertificates()).isNotEqualTo(before.getLocalCertificates());
    assertThat(after.getPeerCertificates()).isNotEqualTo(before.getPeerCertificates());
    assertThatThrownBy(() -> Handshake.run(lost, server.acceptingClients(7)))
        .hasStackTraceContaining("was revoked");
    assertThatThrownBy(() -> Tls.open(files, TlsRules.STRICT, null))
        .hasMessage(list + " is missing");

    Files.createFile(list);
    look(server);

    assertThatThrownBy(() -> Handshake.run(lost, server.acceptingClients(7)))
        .hasStackTraceContaining("was revoked");
    assertThatThrownBy(() -> Tls.open(files, TlsRules.STRICT, null))
        .hasMessageContaining(list + " is empty");
  }

  @Test
  void anExpiredAuthorityVouchesForNobody() throws Exception {
    Instant now = Instant.now();
    var old =
        CertificateAuthority.create(
            7, Validity.from(now.minus(Duration.ofDays(9)), Duration.ofDays(1)));
    var held =
        old.issue(new X500Principal("CN=root"), List.of(), Validity.from(now, Duration.ofDays(1)));
    SslContext holder =
        ordinaryClient("TLSv1.3").keyManager(held.key(), held.certificate()).build();
    Files.writeString(
        authorities(node),
        Files.readString(authorities(node))
            + "-----BEGIN CERTIFICATE-----\n"
            + Base64.getMimeEncoder().encodeToString(old.certificate().getEncoded())
            + "\n-----END CERTIFICATE-----\n");
    SslContext port = open(node, TlsRules.STRICT).acceptingVisitors(7);

    Handshake.run(ordinaryClient("TLSv1.3").build(), port);
    assertThatThrownBy(() -> Handshake.run(holder, port)).isInstanceOf(SSLException.class);
    // A folder keeps the rule of earlier releases.
    assertThat(Handshake.run(holder, Tls.open(node).acceptingVisitors(7)).getPeerPrincipal())
        .hasToString("CN=root");
  }

  /** Unlike ours, it tries to resume sessions. */
  private SslContextBuilder ordinaryClient(String version) {
    return SslContextBuilder.forClient()
        .protocols(version)
        .trustManager(authorities(node).toFile())
        .keyManager(pair(client).certificate().toFile(), pair(client).key().toFile());
  }

  private static TlsRules peers(PeerIdentity identity) {
    return new TlsRules(Protocols.NEWEST, identity, Allowed.ALL, Allowed.ALL);
  }

  private static Tls open(Path holder, TlsRules rules) throws IOException {
    return Tls.open(new TlsFiles(authorities(holder), pair(holder), null, null, null), rules, null);
  }

  private static Path authorities(Path holder) {
    return holder.resolve(TlsFolder.AUTHORITIES);
  }

  private static TlsFiles.Pair pair(Path holder) {
    return new TlsFiles.Pair(holder.resolve(TlsFolder.CERTIFICATE), holder.resolve(TlsFolder.KEY));
  }

  private static void look(Tls tls) {
    tls.look(Instant.now());
    tls.look(Instant.now());
  }
}
