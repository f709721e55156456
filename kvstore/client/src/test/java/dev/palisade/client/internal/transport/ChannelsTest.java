package dev.palisade.client.internal.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.internal.tls.Tls;
import dev.palisade.internal.tls.issue.CertificateFolder;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ChannelsTest {
  @Test
  void onlyAClientWithAnotherNodeWaitsLongForAHandshake(@TempDir Path folder) throws IOException {
    CertificateFolder certificates =
        new CertificateFolder(folder.resolve("certs"), Duration.ofDays(1));
    certificates.create(7);
    try (Tls tls = Tls.open(certificates.issueClient("app"))) {
      assertThat(leastAttempt(tls, "127.0.0.1:1", "127.0.0.1:2")).hasSeconds(8);
      assertThat(leastAttempt(tls, "127.0.0.1:1")).as("perhaps a load balancer").isZero();
      assertThat(leastAttempt(null, "127.0.0.1:1", "127.0.0.1:2")).hasSeconds(8);
    }
  }

  /** A channel without calls does not connect. */
  private static Duration leastAttempt(@Nullable Tls tls, String... endpoints) {
    Loop loop = new Loop();
    Channels channels = new Channels(loop, 500, null, new Identity(tls, null));
    try {
      List.of(endpoints).forEach(channels::to);
      return Duration.ofNanos(channels.leastAttemptNanos());
    } finally {
      channels.closeAll();
      loop.shutDown();
    }
  }
}
