package dev.palisade.internal.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.internal.tls.issue.CertificateFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Revoking a holder reaches all of its certificates, and lasts. */
class RevocationTest {
  @TempDir private Path root;
  private CertificateFolder certificates;
  private Path node;
  private Path laptop;

  @BeforeEach
  void makeCertificates() throws IOException {
    certificates = new CertificateFolder(root, Duration.ofDays(365));
    certificates.create(7);
    node = certificates.issueNode(1, List.of("127.0.0.1"));
    laptop = certificates.issueClient("laptop");
  }

  @Test
  void everyCertificateOfAHolderStaysRevokedWhileTheAuthorityIsReplaced() throws Exception {
    X509Certificate first = certificateIn(laptop);
    certificates.renewAll();
    X509Certificate second = certificateIn(laptop);
    certificates.addAuthority();
    certificates.renewAll();
    X509Certificate third = certificateIn(laptop);

    certificates.revoke("client-laptop");
    certificates.addAuthority();
    certificates.issueClient("other");
    certificates.revoke("client-other");

    for (X509Certificate each : List.of(first, second, third)) {
      assertRevoked(each);
      assertThat(Pem.lists("test", Files.readString(node.resolve(TlsFolder.REVOKED))))
          .as("for programs that know only serial numbers")
          .anyMatch(list -> list.isRevoked(each));
    }
  }

  @Test
  void droppingTheOldAuthorityKeepsWhatTheNewOneRevoked() throws Exception {
    certificates.addAuthority();
    certificates.renewAll();
    X509Certificate revoked = certificateIn(laptop);
    certificates.revoke("client-laptop");

    certificates.dropOldAuthorities();

    assertRevoked(revoked);
    assertThat(oldKeys()).isEmpty();
  }

  /** Version 0.1.0 kept neither. */
  @Test
  void aRevocationNeedsNeitherARecordNorTheKeyOfTheOldAuthority() throws Exception {
    X509Certificate forgotten = certificateIn(laptop);
    certificates.addAuthority();
    certificates.renewAll();
    Files.delete(root.resolve("ca/issued"));
    Files.delete(oldKeys().get(0));

    certificates.revoke("client-laptop");

    assertRevoked(forgotten);
  }

  @Test
  void aNameThatIsIssuedAgainWorksWithItsNewCertificateAlone() throws Exception {
    X509Certificate lost = certificateIn(laptop);
    certificates.revoke("client-laptop");

    certificates.issueClient("laptop");

    assertRevoked(lost);
    assertThat(
            Handshake.run(Tls.open(laptop).toServers(), Tls.open(node).acceptingClients(7))
                .isValid())
        .isTrue();
  }

  @Test
  void aRotationGivesNothingToARevokedHolderWhoseFolderCameBack() throws Exception {
    String copy = Files.readString(laptop.resolve(TlsFolder.CERTIFICATE));
    certificates.revoke("client-laptop");
    Files.writeString(Files.createDirectory(laptop).resolve(TlsFolder.CERTIFICATE), copy);

    assertThat(certificates.renewAll()).containsExactly(node);
  }

  @Test
  void aHolderWhoseFolderWasDeletedCanBeRevoked() throws Exception {
    X509Certificate handedOut = certificateIn(laptop);
    Files.delete(laptop.resolve(TlsFolder.CERTIFICATE));

    certificates.revoke("client-laptop");

    assertRevoked(handedOut);
  }

  private List<Path> oldKeys() throws IOException {
    try (Stream<Path> files = Files.list(root.resolve("ca"))) {
      return files.filter(each -> each.getFileName().toString().startsWith("old-")).toList();
    }
  }

  private static X509Certificate certificateIn(Path holder) throws IOException {
    return Pem.certificates("test", Files.readString(holder.resolve(TlsFolder.CERTIFICATE))).get(0);
  }

  private void assertRevoked(X509Certificate certificate) throws IOException {
    TlsFiles files = TlsFiles.ofFolder(node);
    Credentials ofNode = Credentials.of(files, files.read(), TlsRules.STRICT);
    assertThatThrownBy(() -> ofNode.requireNotRevoked(new X509Certificate[] {certificate}))
        .hasMessageContaining("was revoked");
  }
}
