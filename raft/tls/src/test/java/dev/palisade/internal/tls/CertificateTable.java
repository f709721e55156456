package dev.palisade.internal.tls;

import dev.palisade.internal.tls.issue.GeneratedChain;
import io.grpc.util.AdvancedTlsX509KeyManager;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.SSLException;

/** The rows of {@code certificates.txt}, and what it takes to show their certificates. */
final class CertificateTable {
  static final String HOST = "localhost";

  /** The verdicts are as in the file. */
  record Row(
      String etcd, String released, String barred, String description, GeneratedChain chain) {}

  private CertificateTable() {}

  static List<Row> rows() throws IOException, GeneralSecurityException {
    List<Row> rows = new ArrayList<>();
    try (InputStream file =
        Objects.requireNonNull(CertificateTable.class.getResourceAsStream("certificates.txt"))) {
      for (String line : new String(file.readAllBytes(), StandardCharsets.UTF_8).lines().toList()) {
        if (!line.isBlank() && !line.startsWith("#")) {
          String[] cells = line.split(" +", 4);
          rows.add(
              new Row(
                  cells[0],
                  cells[1],
                  cells[2],
                  cells[3],
                  GeneratedChain.of("row" + rows.size(), cells[3])));
        }
      }
    }
    return rows;
  }

  static String verdict(boolean asClient, boolean asServer) {
    return (asClient ? "c" : "-") + (asServer ? "s" : "-");
  }

  /** Shows this chain whatever is wrong with it, and accepts everybody. */
  static JdkSslContext showing(GeneratedChain chain, boolean isClient) throws SSLException {
    AdvancedTlsX509KeyManager keys = new AdvancedTlsX509KeyManager();
    keys.updateIdentityCredentials(chain.shown().toArray(X509Certificate[]::new), chain.key());
    SslContextBuilder builder =
        isClient
            ? SslContextBuilder.forClient().keyManager(keys)
            : SslContextBuilder.forServer(keys);
    return (JdkSslContext)
        builder
            .sslProvider(SslProvider.JDK)
            .trustManager(InsecureTrustManagerFactory.INSTANCE)
            .build();
  }

  /** Writes {@code ca.crt}, {@code tls.crt} and {@code tls.key}. */
  static TlsFiles write(Path folder, GeneratedChain own, List<X509Certificate> trusted)
      throws IOException, GeneralSecurityException {
    return TlsFiles.of(
        Files.writeString(folder.resolve("ca.crt"), pem(trusted)),
        Files.writeString(folder.resolve("tls.crt"), pem(own.shown())),
        Files.writeString(folder.resolve("tls.key"), pem("PRIVATE KEY", own.key().getEncoded())));
  }

  private static String pem(List<X509Certificate> certificates) throws GeneralSecurityException {
    StringBuilder text = new StringBuilder();
    for (X509Certificate each : certificates) {
      text.append(pem("CERTIFICATE", each.getEncoded()));
    }
    return text.toString();
  }

  private static String pem(String label, byte[] der) {
    return "-----BEGIN %1$s-----\n%2$s\n-----END %1$s-----\n"
        .formatted(label, Base64.getMimeEncoder().encodeToString(der));
  }
}
