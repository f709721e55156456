package dev.palisade.kv.server.observe;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.internal.tls.CertificateName;
import dev.palisade.internal.tls.NodeIdentity;
import dev.palisade.internal.tls.Tls;
import dev.palisade.internal.tls.TlsFiles;
import dev.palisade.internal.tls.TlsRules;
import dev.palisade.internal.tls.issue.CertificateFolder;
import dev.palisade.kv.admin.HealthCheck;
import dev.palisade.kv.server.config.NodeTls;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node is ready with every certificate with which it can serve. */
class CertificateWatchTest {
  private static final String HOST = "db.example";

  private final CertificateFolder certificates;

  CertificateWatchTest(@TempDir Path folder) throws IOException {
    certificates = new CertificateFolder(folder, Duration.ofDays(1));
    certificates.create(7);
  }

  @Test
  void aNodeThatClientsReachUnderAnotherNameIsReady() throws IOException {
    HealthCheck check = check(certificates.issueNode(1, List.of("outside.example")), 3);
    assertThat(check.passed()).isTrue();
    assertThat(check.detail()).contains("lacks the host " + HOST);
  }

  @Test
  void onlyANodeWithPeersNeedsItsUri() throws IOException {
    Path ofAnother = certificates.issueNode(2, List.of(HOST));
    assertThat(check(ofAnother, 1).passed()).isTrue();
    assertThat(check(ofAnother, 1).detail()).contains("lacks the URI");
    assertThat(check(ofAnother, 2).passed()).isFalse();
  }

  @Test
  void noNodeIsReadyWithoutTheUsageOfAServer() throws IOException {
    HealthCheck check = check(certificates.issueClient("ops"), 1);
    assertThat(check.passed()).isFalse();
    assertThat(check.detail()).contains("must serve as a server's");
  }

  private static HealthCheck check(Path folder, int members) throws IOException {
    List<HealthCheck> checks = new ArrayList<>();
    try (Tls tls =
        Tls.open(
            TlsFiles.ofFolder(folder),
            TlsRules.STRICT,
            new NodeIdentity(CertificateName.ofNode(7, 1), HOST, HOST))) {
      new CertificateWatch(new NodeTls(tls, tls, null), () -> members > 1, checks::add).look();
    }
    return checks.getFirst();
  }
}
