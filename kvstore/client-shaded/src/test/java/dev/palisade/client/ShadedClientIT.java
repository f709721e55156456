package dev.palisade.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.test.Palisade;
import dev.palisade.tls.Tls;
import dev.palisade.tls.issue.CertificateFolder;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Palisade(nodes = 1)
class ShadedClientIT {
  @Test
  void itLocksWritesAndReadsWithoutNettyOnTheClassPath(PalisadeClient client) {
    assertThatThrownBy(() -> Class.forName("io.netty.channel.Channel"))
        .isInstanceOf(ClassNotFoundException.class);
    try (LockHandle held = client.locks().acquire("report", AcquireOptions.standard())) {
      client.put("report/today", "42 rows", WriteOptions.fencedBy(held));
    }
    assertThat(client.get("report/today").text()).contains("42 rows");
  }

  /** By reflection, because this test is compiled against the original classes. */
  @Test
  void itsTlsUsesTheShadedNettyToo(@TempDir Path folder) throws Exception {
    CertificateFolder certificates = new CertificateFolder(folder, Duration.ofDays(1));
    certificates.create(1);
    try (Tls tls = Tls.open(certificates.issueClient("billing"))) {
      Object context = Tls.class.getMethod("toServers").invoke(tls);
      assertThat(context.getClass().getName()).startsWith("io.grpc.netty.shaded.");
    }
  }
}
