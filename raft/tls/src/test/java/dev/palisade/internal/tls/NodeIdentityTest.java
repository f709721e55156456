package dev.palisade.internal.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.internal.tls.issue.CertificateFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node knows whether its certificate serves it, and takes no worse one. */
class NodeIdentityTest {
  private static final List<String> HOSTS = List.of("*.db.example", "::1");

  @TempDir private Path root;
  private CertificateFolder certificates;
  private Path folder;

  @BeforeEach
  void makeCertificates() throws IOException {
    certificates = new CertificateFolder(root, Duration.ofDays(365));
    certificates.create(7);
    folder = certificates.issueNode(1, HOSTS);
  }

  @Test
  void aProblemNamesTheHostOrTheEndThatKeepsClientsOut() throws IOException {
    assertThat(open("A.db.example").problem(Instant.now())).isEmpty();
    assertThat(open("0:0:0:0:0:0:0:1").problem(Instant.now())).isEmpty();
    assertThat(open("a.b.db.example").problem(Instant.now()).orElseThrow())
        .contains("lacks the host a.b.db.example");
    Tls node = open("::1");
    assertThat(node.problem(node.expiresAt().plusSeconds(1)).orElseThrow()).contains("expired at");
  }

  @Test
  void aMissingHostDoesNotHideThatTheCertificateHasExpired() throws IOException {
    Tls node = open("elsewhere.example");
    assertThat(node.blockingProblem(Instant.now(), true)).isEmpty();
    assertThat(node.blockingProblem(node.expiresAt().plusSeconds(1), false).orElseThrow())
        .contains("expired at");
  }

  @Test
  void filesOfAnotherHolderOrWithoutTheHostAreNotTaken() throws IOException {
    Tls node = open("::1");
    Instant before = node.expiresAt();
    CertificateFolder longer = new CertificateFolder(root, Duration.ofDays(800));

    longer.issueNode(1, List.of("other.example"));
    look(node);
    for (Path other : List.of(longer.issueNode(2, HOSTS), longer.issueClient("admin"))) {
      copyIdentity(other);
      look(node);
    }
    assertThat(node.expiresAt()).isEqualTo(before);
    assertThat(node.problem(Instant.now())).isEmpty();

    longer.issueNode(1, HOSTS);
    look(node);
    assertThat(node.expiresAt()).isAfter(before);
  }

  @Test
  void aNodeThatLacksItsHostStillRenewsItsCertificate() throws IOException {
    Tls node = open("elsewhere.example");
    Instant before = node.expiresAt();

    new CertificateFolder(root, Duration.ofDays(800)).renewAll();
    look(node);

    assertThat(node.expiresAt()).isAfter(before);
  }

  @Test
  void aRevocationCountsThoughTheFilesBesideItAreRefused() throws IOException {
    Tls node = open("::1");
    Tls laptop = Tls.open(certificates.issueClient("laptop"));
    copyIdentity(certificates.issueNode(2, HOSTS));

    certificates.revoke("client-laptop");
    look(node);

    assertThatThrownBy(
            () -> Handshake.run(laptop.toServers(), node.acceptingClients(7), "a.db.example"))
        .hasStackTraceContaining("was revoked");
  }

  private void copyIdentity(Path from) throws IOException {
    for (String file : List.of(TlsFolder.CERTIFICATE, TlsFolder.KEY)) {
      Files.copy(from.resolve(file), folder.resolve(file), StandardCopyOption.REPLACE_EXISTING);
    }
  }

  private Tls open(String host) throws IOException {
    return Tls.openForNode(folder, CertificateName.ofNode(7, 1), host);
  }

  private static void look(Tls tls) {
    tls.look(Instant.now());
    tls.look(Instant.now());
  }
}
