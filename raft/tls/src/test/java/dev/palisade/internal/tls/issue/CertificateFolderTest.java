package dev.palisade.internal.tls.issue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.internal.tls.Tls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CertificateFolderTest {
  @TempDir private Path root;

  @Test
  void onlyTheOwnerCanReadWhatIsWritten() throws IOException {
    Path folder = root.resolve("certs");
    CertificateFolder certificates = new CertificateFolder(folder, Duration.ofDays(365));
    certificates.create(7);
    certificates.issueNode(1, List.of("127.0.0.1", "::1", "db1.example"));
    certificates.issueClient("admin");

    try (Stream<Path> all = Files.walk(folder)) {
      assertThat(all)
          .hasSize(14)
          .allSatisfy(
              path ->
                  assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(path)))
                      .isEqualTo(Files.isDirectory(path) ? "rwx------" : "rw-------"));
    }
  }

  @Test
  void theClusterOfTheAuthorityIsRemembered() throws IOException {
    new CertificateFolder(root, Duration.ofDays(365)).create(8_231_407_730_114_187L);

    assertThat(new CertificateFolder(root, Duration.ofDays(365)).clusterId())
        .isEqualTo(8_231_407_730_114_187L);
    assertThatThrownBy(() -> new CertificateFolder(root, Duration.ofDays(365)).create(7))
        .hasMessageContaining("there is already a CA");
  }

  @Test
  void renewedCertificatesKeepTheirNamesAndHosts() throws Exception {
    CertificateFolder certificates = new CertificateFolder(root, Duration.ofDays(365));
    certificates.create(7);
    Path node = certificates.issueNode(1, List.of("10.0.0.1", "db1.example"));
    String before = Files.readString(node.resolve("tls.crt"));

    assertThat(certificates.renewAll()).containsExactly(node);

    assertThat(Files.readString(node.resolve("tls.crt"))).isNotEqualTo(before);
    assertThat(namesIn(node))
        .contains("spiffe://7/node/1")
        .contains("10.0.0.1")
        .contains("db1.example");
    Tls.open(node).close(); // Its files fit together.
  }

  @Test
  void theOldAuthorityStaysWhileACertificateNeedsIt() throws IOException {
    CertificateFolder certificates = new CertificateFolder(root, Duration.ofDays(365));
    certificates.create(7);
    certificates.issueNode(1, List.of());
    certificates.addAuthority();

    assertThatThrownBy(certificates::dropOldAuthorities)
        .hasMessageContaining("run 'palisade certs rotate' first");
  }

  private static String namesIn(Path holder) throws Exception {
    try (var in = Files.newInputStream(holder.resolve("tls.crt"))) {
      return String.valueOf(
          ((X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(in))
              .getSubjectAlternativeNames());
    }
  }
}
