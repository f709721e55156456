package dev.palisade.tls;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.tls.issue.CertificateFolder;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HandshakesTest {
  private static final long SECOND = Duration.ofSeconds(1).toNanos();

  @Test
  void strangersHoldALimitedNumberOfConnectionsAndTheSlowestMakesRoom(@TempDir Path folder)
      throws IOException {
    CertificateFolder certificates =
        new CertificateFolder(folder.resolve("certs"), Duration.ofDays(1));
    certificates.create(7);
    try (Tls tls = Tls.open(certificates.issueNode(1, List.of("127.0.0.1")))) {
      Handshakes handshakes = new Handshakes(tls, true);
      List<EmbeddedChannel> strangers = new ArrayList<>();
      while (handshakes.makeRoom(0) && strangers.size() < 1_000) {
        strangers.add(fromPort(1 + strangers.size()));
        handshakes.began(strangers.get(strangers.size() - 1), 0);
      }
      assertThat(strangers).hasSize(256).allMatch(EmbeddedChannel::isOpen);

      assertThat(handshakes.makeRoom(SECOND)).isTrue();
      strangers.forEach(EmbeddedChannel::runPendingTasks);
      assertThat(strangers).filteredOn(each -> !each.isOpen()).containsExactly(strangers.get(0));
    }
  }

  private static EmbeddedChannel fromPort(int port) {
    return new EmbeddedChannel() {
      @Override
      protected SocketAddress remoteAddress0() {
        return new InetSocketAddress("127.0.0.1", port);
      }
    };
  }
}
