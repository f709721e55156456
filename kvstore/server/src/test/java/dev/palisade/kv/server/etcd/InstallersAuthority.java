package dev.palisade.kv.server.etcd;

import dev.palisade.internal.tls.Tls;
import dev.palisade.internal.tls.TlsFiles;
import dev.palisade.internal.tls.issue.CertificateAuthority;
import dev.palisade.internal.tls.issue.CertificateAuthority.Validity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import javax.security.auth.x500.X500Principal;

/** A CA that issues certificates without a URI, as the installers of etcd do. */
final class InstallersAuthority {
  private static final Validity VALIDITY = Validity.from(Instant.now(), Duration.ofDays(365));

  private final CertificateAuthority authority = CertificateAuthority.create(1, VALIDITY);
  private final Path folder;
  private final Path own;

  InstallersAuthority(Path folder) throws Exception {
    this.folder = folder;
    own = write("CERTIFICATE", authority.certificate().getEncoded());
  }

  /** The settings of a node on loopback; the prefix is "peer-" or empty. */
  Map<String, String> settings(String prefix) throws Exception {
    TlsFiles.Pair pair = issue("CN=member", "127.0.0.1");
    return Map.of(
        prefix + "cert-file",
        pair.certificate().toString(),
        prefix + "key-file",
        pair.key().toString(),
        prefix + "trusted-ca-file",
        own.toString());
  }

  Tls client(String subject, String... hosts) throws Exception {
    return Tls.openForClient(new TlsFiles(own, issue(subject, hosts), null, null, null));
  }

  Tls anonymous() throws IOException {
    return Tls.openForClient(TlsFiles.of(own, null, null));
  }

  TlsFiles.Pair issue(String subject, String... hosts) throws Exception {
    var issued = authority.issue(new X500Principal(subject), List.of(hosts), VALIDITY);
    return new TlsFiles.Pair(
        write("CERTIFICATE", issued.certificate().getEncoded()),
        write("PRIVATE KEY", issued.key().getEncoded()));
  }

  /** Trusts this CA, but has a certificate of another. */
  Tls showing(TlsFiles.Pair pair) throws IOException {
    return Tls.openForClient(new TlsFiles(own, pair, null, null, null));
  }

  private Path write(String label, byte[] der) throws IOException {
    return Files.writeString(
        Files.createTempFile(folder, "", ".pem"),
        "-----BEGIN %s-----\n%s\n-----END %s-----\n"
            .formatted(label, Base64.getMimeEncoder().encodeToString(der), label));
  }
}
