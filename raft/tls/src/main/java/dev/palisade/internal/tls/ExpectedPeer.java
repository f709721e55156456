package dev.palisade.internal.tls;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * The member whose URI a certificate must have.
 *
 * @param name null if it has none; empty if that is not known yet, and then its host counts
 */
public record ExpectedPeer(int id, @Nullable String name, String host) {
  /** Whether the other side of this session is that member. */
  public boolean holds(SSLSession session) {
    X509Certificate[] chain = Handshakes.chainOf(session);
    try {
      return chain.length > 0 && holds(chain[0]);
    } catch (CertificateException ambiguous) {
      return false;
    }
  }

  @Override
  public String toString() {
    return "n"
        + id
        + (name == null ? "" : name.isEmpty() ? " at " + host : " with the name " + name);
  }

  boolean holds(X509Certificate certificate) throws CertificateException {
    CertificateName found = CertificateName.of(certificate).orElse(null);
    if (found == null || found.kind() != CertificateName.Kind.NODE) {
      return false;
    }
    if (!found.isOfMember()) {
      return found.name().equals(Integer.toString(id));
    }
    return "".equals(name) ? HolderNames.covers(certificate, host) : found.name().equals(name);
  }
}
