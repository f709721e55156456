package dev.palisade.kv.server.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.internal.tls.Tls;
import dev.palisade.internal.tls.issue.CertificateFolder;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PracticeTest {
  private final AtomicInteger canaries = new AtomicInteger();

  @Test
  @Tag("long")
  void aQuietNodeMakesAllItsCallsOverTls(@TempDir Path folder) throws IOException {
    CertificateFolder certificates =
        new CertificateFolder(folder.resolve("certs"), Duration.ofDays(1));
    certificates.create(7);
    try (Tls tls = Tls.open(certificates.issueNode(1, List.of("node.test")))) {
      new Practice(
              tls.acceptingAnonymousClients(7),
              () -> true,
              () -> 0,
              () -> canaries.incrementAndGet() > 0)
          .run();
    }
    assertThat(canaries).hasValue(Practice.CONNECTIONS * Practice.CALLS_OF_CONNECTION);
  }

  @Test
  void itEndsWhenTheClusterDoesNotAnswer() {
    new Practice(null, () -> true, () -> 0, () -> canaries.incrementAndGet() < 6).run();
    assertThat(canaries).hasValue(6);
  }

  @Test
  void itWaitsWhileClientsCall() {
    AtomicLong bytes = new AtomicLong();
    AtomicLong bytesAtFirstCall = new AtomicLong();
    new Practice(
            null,
            () -> true,
            () -> Math.min(bytes.incrementAndGet(), 3),
            () -> {
              bytesAtFirstCall.set(bytes.get());
              return false;
            })
        .run();
    assertThat(bytesAtFirstCall).hasValueGreaterThan(3);
  }
}
