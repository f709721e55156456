package dev.palisade.internal.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** Keys, chains and revocation lists that openssl wrote. */
@Tag("slow")
@EnabledIf(value = "hasOpenssl", disabledReason = "openssl is not installed")
class OtherAuthoritiesTest {
  private static final String EC = "ec -pkeyopt ec_paramgen_curve:P-256";
  private static final String AUTHORITY = "basicConstraints=critical,CA:TRUE";
  private static final String NODE = "subjectAltName=URI:spiffe://7/node/1,IP:127.0.0.1";
  private static final String CLIENT = "extendedKeyUsage=clientAuth";

  @TempDir private static Path pki;

  static boolean hasOpenssl() throws InterruptedException {
    try {
      return new ProcessBuilder("openssl", "version").start().waitFor() == 0;
    } catch (IOException missing) {
      return false;
    }
  }

  @BeforeAll
  static void makeCertificates() throws Exception {
    openssl(
        "req -x509 -days 900 -nodes -subj /CN=root -keyout root.key -out root.crt -newkey " + EC);
    issue("nodes", "root", 20, EC, AUTHORITY);
    issue("clients", "root", 800, EC, AUTHORITY);
    issue("node", "nodes", 365, EC, NODE);
    issue("rsa", "nodes", 365, "rsa:2048", NODE);
    issue("app", "clients", 365, EC, CLIENT);
    issue("near", "nodes", 365, EC, CLIENT);
  }

  @Test
  void traditionalKeysWorkAsEditorsSaveThem() throws Exception {
    for (String name : List.of("node", "rsa")) {
      Path node = folder(name + " nodes", "root");
      String key =
          openssl("ecparam -name prime256v1") + openssl("pkey -traditional -in " + name + ".key");
      assertThat(key).containsPattern("BEGIN (EC|RSA) PRIVATE KEY");
      Files.writeString(node.resolve(TlsFolder.KEY), key);
      for (String file : List.of(TlsFolder.KEY, TlsFolder.CERTIFICATE, TlsFolder.AUTHORITIES)) {
        String text = Files.readString(node.resolve(file)).replace("\n", "\r\n");
        Files.writeString(node.resolve(file), "\uFEFF" + text, name.equals("rsa") ? UTF_16 : UTF_8);
      }
      assertThat(connects(folder("app clients", "root"), node)).isTrue();
    }
  }

  @Test
  void anEncryptedKeyAndAMissingIntermediateAreNamed() throws Exception {
    Path node = folder("node", "root");
    assertThatThrownBy(() -> Tls.open(node)).hasMessageContaining("from the issuer CN=nodes");
    for (String form : List.of("", "-traditional ")) {
      Files.writeString(
          node.resolve(TlsFolder.KEY),
          openssl("pkey " + form + "-aes128 -passout pass:secret -in node.key"));
      assertThatThrownBy(() -> Tls.open(node)).hasMessageContaining("is encrypted");
    }
  }

  @Test
  void aChainMayEndBelowAtOrAboveTheTrustedAuthorityAndEndsWithItsFirstCertificate()
      throws Exception {
    for (String chain : List.of("node", "node nodes", "node nodes root")) {
      Path node = folder(chain, "nodes");
      assertThat(connects(folder("near nodes", "nodes"), node)).isTrue();
      assertThat(Tls.open(node).expiresAt()).isBefore(Instant.now().plus(Duration.ofDays(21)));
    }
  }

  @Test
  void theListOfAnIntermediateCountsWhoeverShowsThatIntermediate() throws Exception {
    Path node = folder("node nodes", "root");
    Files.writeString(node.resolve(TlsFolder.REVOKED), list("nodes", "near"));
    assertThat(connects(folder("app clients", "root"), node)).isTrue();
    assertRevoked(folder("near nodes", "root"), node);

    byte[] der = Pem.lists("test", list("clients", "app")).get(0).getEncoded();
    Files.write(node.resolve(TlsFolder.REVOKED), der);
    assertRevoked(folder("app clients", "root"), node);
  }

  @Test
  void aRevokedIntermediateIsRefusedEvenIfItIsTrustedAndNotShown() throws Exception {
    Path node = folder("node nodes", "root clients");
    Files.writeString(node.resolve(TlsFolder.REVOKED), list("root", "clients"));

    assertRevoked(folder("app", "root clients"), node);
  }

  @Test
  void aListThatIsCutOffIsRefused() throws Exception {
    Path node = folder("node nodes", "root");
    String list = list("nodes", "near");
    Files.writeString(node.resolve(TlsFolder.REVOKED), list + list.substring(0, 80));

    assertThatThrownBy(() -> Tls.open(node)).hasMessageContaining("ca.crl is cut off");
  }

  private static void assertRevoked(Path client, Path node) {
    assertThatThrownBy(() -> connects(client, node))
        .isInstanceOf(SSLException.class)
        .hasStackTraceContaining("was revoked");
  }

  private static boolean connects(Path client, Path node) throws IOException {
    return Handshake.run(Tls.open(client).toServers(), Tls.open(node).acceptingClients(7))
        .isValid();
  }

  private static Path folder(String chain, String trusted) throws IOException {
    Path folder = Files.createTempDirectory(pki, "tls");
    Files.writeString(folder.resolve(TlsFolder.CERTIFICATE), joined(chain));
    Files.writeString(folder.resolve(TlsFolder.AUTHORITIES), joined(trusted));
    Files.copy(pki.resolve(chain.split(" ", -1)[0] + ".key"), folder.resolve(TlsFolder.KEY));
    return folder;
  }

  /** Without line ends between them, as Vault's fields are when they are put together. */
  private static String joined(String names) throws IOException {
    StringBuilder text = new StringBuilder();
    for (String name : names.split(" ", -1)) {
      text.append(Files.readString(pki.resolve(name + ".crt")).strip());
    }
    return text.toString();
  }

  private static void issue(String name, String issuer, int days, String key, String extension)
      throws Exception {
    Files.writeString(pki.resolve("extension"), extension);
    openssl(
        "req -new -nodes -subj /CN=%s -keyout %s.key -out request -newkey %s"
            .formatted(name, name, key));
    openssl(
        "x509 -req -in request -CA %s.crt -CAkey %s.key -CAcreateserial -days %d -extfile extension -out %s.crt"
            .formatted(issuer, issuer, days, name));
  }

  private static String list(String issuer, String revoked) throws Exception {
    Files.writeString(pki.resolve("index"), "");
    Files.writeString(
        pki.resolve("config"), "[ca]\ndefault_ca=own\n[own]\ndatabase=index\ndefault_md=sha256\n");
    String authority = "ca -config config -cert %s.crt -keyfile %s.key ".formatted(issuer, issuer);
    openssl(authority + "-revoke " + revoked + ".crt");
    return openssl(authority + "-gencrl -crldays 30");
  }

  private static String openssl(String arguments) throws IOException, InterruptedException {
    Path errors = pki.resolve("errors");
    Process process =
        new ProcessBuilder(("openssl " + arguments).split(" ", -1))
            .directory(pki.toFile())
            .redirectError(errors.toFile())
            .start();
    String output = new String(process.getInputStream().readAllBytes(), ISO_8859_1);
    assertThat(process.waitFor()).as("%s: %s", arguments, Files.readString(errors)).isZero();
    return output;
  }
}
