package dev.palisade.kv.server.port;

import dev.palisade.internal.tls.CertificateName;
import dev.palisade.internal.tls.HolderNames;
import dev.palisade.kv.access.Policy;
import dev.palisade.kv.access.Proof;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Optional;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/** Reads the name in the certificate of a connection. Stateless, thread-safe. */
public final class ShownCertificate {
  private ShownCertificate() {}

  /**
   * The name of a client of this cluster, such as {@code billing}; {@code node/1} for a node; for
   * all others the whole subject, which always contains an equals sign.
   *
   * @param session null without TLS
   * @param isCommonNameUser whether the proof of those others has their common name
   */
  public static Proof of(@Nullable SSLSession session, boolean isCommonNameUser) {
    if (session == null) {
      return Proof.NOTHING;
    }
    try {
      Certificate[] chain = session.getPeerCertificates();
      if (chain.length > 0 && chain[0] instanceof X509Certificate own) {
        Optional<CertificateName> name = // A monitor is not the client with its name.
            CertificateName.ifClaimed(own)
                .filter(each -> each.kind() != CertificateName.Kind.MONITOR);
        if (name.isPresent() && (!name.get().isOfMember() || isAtNamedNode(session))) {
          boolean isNode = name.get().kind() == CertificateName.Kind.NODE;
          return new Proof.Certificate((isNode ? Policy.NODES : "") + name.get().name());
        }
        X500Principal subject = own.getSubjectX500Principal();
        return new Proof.Certificate(
            subject.getName(), isCommonNameUser ? HolderNames.commonName(subject).orElse("") : "");
      }
      return Proof.NOTHING;
    } catch (SSLPeerUnverifiedException | CertificateException none) {
      return Proof.NOTHING;
    }
  }

  /** At any other node, the URI of a named node is that of an ordinary client. */
  private static boolean isAtNamedNode(SSLSession session) throws CertificateException {
    return session.getLocalCertificates() instanceof Certificate[] chain
        && chain[0] instanceof X509Certificate own
        && CertificateName.ifClaimed(own).filter(CertificateName::isOfMember).isPresent();
  }
}
