package dev.palisade.internal.tls;

import static dev.palisade.internal.tls.CertificateTable.HOST;
import static dev.palisade.internal.tls.CertificateTable.showing;
import static dev.palisade.internal.tls.CertificateTable.verdict;
import static dev.palisade.internal.tls.CertificateTable.write;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.internal.tls.issue.GeneratedChain;
import io.netty.handler.ssl.SslContext;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Handshakes with the certificates of {@code certificates.txt}. */
class CertificateTableTest {
  private static final String OF_KUBERNETES =
      "key=RSA:2048 usage=encipher,data for=server,client < .";
  private static final NodeIdentity NODE =
      new NodeIdentity(CertificateName.ofNode(7, 1), HOST, HOST);

  @TempDir private Path folder;

  @Test
  @Tag("long")
  void etcdsRulesAcceptWhatEtcdOrTheReleaseAcceptsWithinTheLimitsOfTheCas() throws Exception {
    assertTable(true);
  }

  @Test
  @Tag("long")
  void theDefaultRulesAcceptOnlyWhatTheReleaseAcceptsWithinTheLimitsOfTheCas() throws Exception {
    assertTable(false);
  }

  @Test
  @Tag("long")
  void everyPortAndEveryCallerJudgesAlikeInBothVersionsOfTls() throws Exception {
    for (Protocols protocols :
        List.of(Protocols.NEWEST, new Protocols(false, Protocols.SUITES_OF_12))) {
      for (String description : List.of(OF_KUBERNETES, ". < for=mail < .")) {
        GeneratedChain other = GeneratedChain.of("other", description);
        TlsFiles files = write(folder, GeneratedChain.of("own", OF_KUBERNETES), other.trusted());
        Tls node = Tls.open(files, rules(protocols, true), NODE);

        assertThat(
                List.of(
                    verdictOn(other, node.acceptingNodes(7), node.toNode(7, 2)),
                    verdictOn(other, node.acceptingVisitors(7), node.toServers()),
                    verdictOn(
                        other,
                        node.acceptingAnonymousClients(7),
                        Tls.openForClient(files).toServers())))
            .as("%s with %s", description, protocols)
            .containsOnly(description.equals(OF_KUBERNETES) ? "cs" : "--");
      }
    }
  }

  @Test
  void aNodeJudgesItsOwnCertificateAsItsPeersDo() throws Exception {
    assertThat(ownProblem(OF_KUBERNETES, true)).isEmpty();
    assertThat(ownProblem(OF_KUBERNETES, false)).contains("KeyUsage");
    assertThat(ownProblem(". < for=server", true)).endsWith("usage of CN=own-1 lacks clientAuth");
    assertThat(ownProblem(". < permit=dns:a.test", true)).endsWith("CN=own-1 forbid 'localhost'");
    assertThat(ownProblem(". < . < ca=0", true)).contains("CN=own-2 allows 0 CAs below it");
  }

  @Test
  void anExcludedDomainMayEndWithADot() throws Exception {
    assertThat(ownProblem(". < exclude=dns:localhost.", true)).endsWith("forbid 'localhost'");
    assertThat(ownProblem("names=dns:b.a.test < exclude=dns:a.test.", true))
        .endsWith("forbid 'b.a.test'");
    assertThat(ownProblem("names=dns:*.a.test. < exclude=dns:b.a.test", true))
        .endsWith("forbid '*.a.test.'");
    assertThat(ownProblem(". < exclude=dns:a.test.", true)).isEmpty();
  }

  private String ownProblem(String description, boolean asEtcd) throws Exception {
    GeneratedChain own = GeneratedChain.of("own", description);
    return Tls.open(write(folder, own, own.trusted()), rules(Protocols.BOTH, asEtcd), NODE)
        .blockingProblem(Instant.now(), true)
        .orElse("");
  }

  private void assertTable(boolean asEtcd) throws Exception {
    GeneratedChain own = GeneratedChain.of("own", ".");
    List<String> wrong = new ArrayList<>();
    for (CertificateTable.Row row : CertificateTable.rows()) {
      Tls node =
          Tls.open(
              write(folder, own, row.chain().trusted()), rules(Protocols.NEWEST, asEtcd), null);
      String accepted = row.released() + (asEtcd ? row.etcd() : "");
      String expected =
          verdict(
              accepted.contains("c") && !row.barred().contains("c"),
              accepted.contains("s") && !row.barred().contains("s"));
      String found = verdictOn(row.chain(), node.acceptingClients(7), node.toPeers());
      if (!found.equals(expected)) {
        wrong.add("%s, not %s: %s".formatted(found, expected, row.description()));
      }
    }
    assertThat(wrong).isEmpty();
  }

  private static TlsRules rules(Protocols protocols, boolean asEtcd) {
    return new TlsRules(
        protocols, TlsRules.PeerIdentity.HOST, TlsRules.Allowed.ALL, TlsRules.Allowed.ALL, asEtcd);
  }

  private static String verdictOn(GeneratedChain chain, SslContext port, SslContext caller)
      throws SSLException {
    return verdict(connects(showing(chain, true), port), connects(caller, showing(chain, false)));
  }

  private static boolean connects(SslContext client, SslContext server) {
    try {
      Handshake.run(client, server, HOST);
      return true;
    } catch (SSLException refused) {
      return false;
    }
  }
}
