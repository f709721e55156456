package dev.palisade.internal.tls;

import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the trusted CAs vouch for a certificate. One path must keep the limits of all its
 * CAs, and pass either the JDK's checks or, where they count, {@link EtcdChecks}. The JDK alone
 * ignores the extended usages of every CA, and most limits of a trusted one. Thread-safe.
 *
 * @param jdk trusts the same CAs
 */
record Authorities(X509ExtendedTrustManager jdk, boolean acceptsAsEtcd) {
  private interface JdkCheck {
    void run(X509Certificate[] chain) throws CertificateException;
  }

  List<X509Certificate> trusted() {
    return Arrays.asList(jdk.getAcceptedIssuers());
  }

  /** The name of one of these CAs that is one of the others, or directly above or below one. */
  Optional<String> sharedWith(Authorities others) {
    return trusted().stream()
        .filter(own -> others.trusted().stream().anyMatch(other -> areRelated(own, other)))
        .map(own -> own.getSubjectX500Principal().getName())
        .min(Comparator.naturalOrder());
  }

  private static boolean areRelated(X509Certificate one, X509Certificate other) {
    return one.getPublicKey().equals(other.getPublicKey())
        || CertificatePath.hasIssued(one, other)
        || CertificatePath.hasIssued(other, one);
  }

  void checkClient(X509Certificate[] shown, String type) throws CertificateException {
    check(shown, Usage.CLIENT, null, chain -> jdk.checkClientTrusted(chain, type));
  }

  /** Whatever its hosts are. */
  void checkServer(X509Certificate[] shown, String type) throws CertificateException {
    check(shown, Usage.SERVER, null, chain -> jdk.checkServerTrusted(chain, type));
  }

  /** It must have the host that this connection has dialled. */
  void checkServer(X509Certificate[] shown, String type, SSLEngine engine)
      throws CertificateException {
    String host = engine.getPeerHost();
    if (host == null
        || !"HTTPS".equals(engine.getSSLParameters().getEndpointIdentificationAlgorithm())) {
      throw new CertificateException("the connection does not check the host name");
    }
    check(shown, Usage.SERVER, host, chain -> jdk.checkServerTrusted(chain, type, engine));
  }

  private void check(X509Certificate[] shown, Usage usage, @Nullable String host, JdkCheck byJdk)
      throws CertificateException {
    CertificateException refusal = null;
    for (CertificatePath path : CertificatePath.all(Arrays.asList(shown), trusted())) {
      try {
        path.requireWithinLimits(usage, host);
        try {
          byJdk.run(shown);
          // The JDK may have taken another path, which breaks a limit.
          byJdk.run(path.certificates().toArray(X509Certificate[]::new));
        } catch (CertificateException e) {
          requireEtcdAccepts(path, usage, host, e);
        }
        return;
      } catch (CertificateException e) {
        refusal = e;
      }
    }
    if (refusal != null) {
      throw refusal;
    }
    byJdk.run(shown); // Its refusal says more.
    throw new CertificateException("no valid chain leads to a trusted CA");
  }

  private void requireEtcdAccepts(
      CertificatePath path, Usage usage, @Nullable String host, CertificateException ofJdk)
      throws CertificateException {
    if (!acceptsAsEtcd) {
      throw ofJdk;
    }
    try {
      EtcdChecks.check(path, usage, host);
    } catch (GeneralSecurityException e) {
      // The cause selects the alert that the other side gets.
      throw new CertificateException(
          ofJdk.getMessage() + "; by etcd's rules: " + e.getMessage(), ofJdk.getCause());
    }
  }
}
