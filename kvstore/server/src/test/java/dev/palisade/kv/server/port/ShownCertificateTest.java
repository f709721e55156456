package dev.palisade.kv.server.port;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.internal.tls.Tls;
import dev.palisade.internal.tls.issue.CertificateFolder;
import dev.palisade.kv.access.Proof;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ShownCertificateTest {
  private static final List<String> HOSTS = List.of("127.0.0.1");

  @Test
  void aMembersNameMakesItANodeOnlyAtANamedNode(@TempDir Path root) throws IOException {
    CertificateFolder certificates = new CertificateFolder(root, Duration.ofDays(365));
    certificates.create(7);
    Path caller = certificates.issueMember("a", HOSTS);

    assertThat(proofOf(caller, certificates.issueMember("b", HOSTS)))
        .isEqualTo(new Proof.Certificate("node/a"));
    assertThat(proofOf(caller, certificates.issueNode(2, HOSTS)))
        .isInstanceOfSatisfying(
            Proof.Certificate.class, proof -> assertThat(proof.name()).contains("CN="));
  }

  private static Proof proofOf(Path caller, Path node) throws IOException {
    try (Tls client = Tls.open(caller);
        Tls server = Tls.open(node)) {
      SslHandler accepting = server.acceptingClients(7).newHandler(ByteBufAllocator.DEFAULT);
      EmbeddedChannel listening = new EmbeddedChannel(accepting);
      EmbeddedChannel dialling =
          new EmbeddedChannel(
              client.toServers().newHandler(ByteBufAllocator.DEFAULT, HOSTS.getFirst(), 7002));
      while (!dialling.outboundMessages().isEmpty()) {
        carry(dialling, listening);
        carry(listening, dialling);
      }
      assertThat(accepting.handshakeFuture().isSuccess()).isTrue();
      Proof proof = ShownCertificate.of(accepting.engine().getSession(), false);
      dialling.finishAndReleaseAll();
      listening.finishAndReleaseAll();
      return proof;
    }
  }

  private static void carry(EmbeddedChannel from, EmbeddedChannel to) {
    while (!from.outboundMessages().isEmpty()) {
      to.writeInbound(from.outboundMessages().remove());
    }
  }
}
