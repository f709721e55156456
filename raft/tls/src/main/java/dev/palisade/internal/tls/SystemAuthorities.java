package dev.palisade.internal.tls;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The CAs of a program that names none: the JVM's and, unless that has a store of its own, the
 * machine's bundle, which etcd reads.
 */
final class SystemAuthorities {
  private SystemAuthorities() {}

  static List<X509Certificate> all() throws IOException, GeneralSecurityException {
    Optional<Path> bundle =
        Stream.of(
                System.getenv("SSL_CERT_FILE"),
                "/etc/ssl/certs/ca-certificates.crt",
                "/etc/pki/tls/certs/ca-bundle.crt",
                "/etc/ssl/ca-bundle.pem")
            .filter(Objects::nonNull)
            .map(Path::of)
            .filter(Files::isRegularFile)
            .findFirst();
    List<X509Certificate> all =
        new ArrayList<>(List.of(Credentials.trusting(null).getAcceptedIssuers()));
    if (bundle.isPresent() && System.getProperty("javax.net.ssl.trustStore") == null) {
      all.addAll(
          Pem.certificates(
              bundle.get().toString(),
              Files.readString(bundle.get(), StandardCharsets.ISO_8859_1)));
    }
    return all;
  }
}
