package dev.palisade.internal.tls;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;

/** The extended key usages of TLS (RFC 5280, 4.2.1.12). */
enum Usage {
  SERVER("serverAuth", "1.3.6.1.5.5.7.3.1"),
  CLIENT("clientAuth", "1.3.6.1.5.5.7.3.2");

  private static final String ANY = "2.5.29.37.0";

  private final String label;
  private final String id;

  Usage(String label, String id) {
    this.label = label;
    this.id = id;
  }

  /** A certificate that lists no usage has all. */
  void requireOf(X509Certificate certificate) throws CertificateException {
    List<String> listed = certificate.getExtendedKeyUsage();
    if (listed != null && !listed.isEmpty() && !listed.contains(id) && !listed.contains(ANY)) {
      throw new CertificateException(
          "the extended key usage of %s lacks %s"
              .formatted(certificate.getSubjectX500Principal(), label));
    }
  }
}
