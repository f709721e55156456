package dev.palisade.kv.server.port;

import dev.palisade.kv.access.Proof;
import dev.palisade.tls.CertificateName;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Optional;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** Reads the name in the certificate of a connection. Stateless, thread-safe. */
public final class ShownCertificate {
  private ShownCertificate() {}

  /**
   * The name of a client of this cluster, such as {@code billing}; {@code node/1} for a node; for
   * all others the whole subject, which always contains an equals sign.
   *
   * @param session null without TLS
   */
  public static Proof of(@Nullable SSLSession session) {
    if (session == null) {
      return Proof.NOTHING;
    }
    try {
      Certificate[] chain = session.getPeerCertificates();
      if (chain.length > 0 && chain[0] instanceof X509Certificate own) {
        Optional<CertificateName> name = CertificateName.of(own);
        return new Proof.Certificate(
            name.isEmpty()
                ? own.getSubjectX500Principal().getName()
                : name.get().kind() == CertificateName.Kind.CLIENT
                    ? name.get().name()
                    : "node/" + name.get().name());
      }
      return Proof.NOTHING;
    } catch (SSLPeerUnverifiedException | CertificateException none) {
      return Proof.NOTHING;
    }
  }
}
