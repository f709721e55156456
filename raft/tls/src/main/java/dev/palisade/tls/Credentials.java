package dev.palisade.tls;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertPathBuilder;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertStore;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.CollectionCertStoreParameters;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.X509CertSelector;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * The checked contents of a TLS folder: the key belongs to the certificate, and one of the
 * authorities has signed the certificate, which is valid now.
 *
 * @param key null for a client without a certificate
 * @param chain the own certificate first; empty for such a client
 * @param authorities accepts what the authorities have signed; knows nothing of names
 * @param revoked the lists of revoked certificates
 */
record Credentials(
    @Nullable PrivateKey key,
    List<X509Certificate> chain,
    X509ExtendedTrustManager authorities,
    List<RevocationList> revoked) {

  /**
   * Checks the contents.
   *
   * @throws IOException if something is wrong with them; the message says what
   */
  static Credentials of(TlsFolder.Contents contents) throws IOException {
    List<X509Certificate> chain = Pem.certificates(TlsFolder.CERTIFICATE, contents.certificate());
    List<X509Certificate> authorities =
        Pem.certificates(TlsFolder.AUTHORITIES, contents.authorities());
    requireValidNow(chain);
    PrivateKey key = Pem.key(contents.key(), chain.get(0).getPublicKey());
    try {
      if (!belong(key, chain.get(0).getPublicKey())) {
        throw new IOException(
            "the key in %s does not belong to the certificate in %s"
                .formatted(TlsFolder.KEY, TlsFolder.CERTIFICATE));
      }
      KeyStore anchors = storeOf(authorities);
      verify(chain, anchors);
      return new Credentials(
          key,
          chain,
          trusting(anchors),
          RevocationList.read(contents.revoked(), both(chain, authorities)));
    } catch (GeneralSecurityException e) {
      throw new IOException("the certificates cannot be used: " + e.getMessage(), e);
    }
  }

  /** As {@link #of}, for a client that only checks the nodes. */
  static Credentials anonymous(TlsFolder.Contents contents) throws IOException {
    List<X509Certificate> authorities =
        Pem.certificates(TlsFolder.AUTHORITIES, contents.authorities());
    try {
      return new Credentials(
          null,
          List.of(),
          trusting(storeOf(authorities)),
          RevocationList.read(contents.revoked(), authorities));
    } catch (GeneralSecurityException e) {
      throw new IOException("the certificates cannot be used: " + e.getMessage(), e);
    }
  }

  X509Certificate own() {
    return chain.get(0);
  }

  /** Of the own certificate and those of the CAs above it, the one that expires first. */
  X509Certificate firstToExpire() {
    return withAuthorities(chain).stream()
        .min(Comparator.comparing(X509Certificate::getNotAfter))
        .orElseThrow();
  }

  /** These credentials, which also refuse what the lists in this text revoke. */
  Credentials alsoRefusing(String lists) throws IOException {
    List<X509Certificate> known = both(chain, Arrays.asList(authorities.getAcceptedIssuers()));
    return new Credentials(
        key, chain, authorities, both(revoked, RevocationList.read(lists, known)));
  }

  /**
   * Refuses a revoked certificate.
   *
   * @throws CertificateException if one of them is revoked, or a CA above them
   */
  void requireNotRevoked(X509Certificate[] certificates) throws CertificateException {
    if (revoked.isEmpty()) {
      return;
    }
    List<X509Certificate> all = withAuthorities(Arrays.asList(certificates));
    for (RevocationList list : revoked) {
      for (X509Certificate each : all) {
        if (list.revokes(each, all)) {
          throw new CertificateException(
              "the certificate of " + each.getSubjectX500Principal() + " was revoked");
        }
      }
    }
  }

  /**
   * Adds the trusted CAs above these certificates: nobody has to show an intermediate that is in
   * {@code ca.crt}. Of a CA that was renewed with the same key, the latest certificate counts.
   */
  private List<X509Certificate> withAuthorities(List<X509Certificate> shown) {
    List<X509Certificate> all = new ArrayList<>(shown);
    X509Certificate[] trusted = authorities.getAcceptedIssuers();
    for (int i = 0; i < all.size(); i++) {
      X509Certificate issued = all.get(i);
      Arrays.stream(trusted)
          .filter(each -> hasIssued(each, issued))
          .max(Comparator.comparing(X509Certificate::getNotAfter))
          .filter(each -> !all.contains(each))
          .ifPresent(all::add);
    }
    return all;
  }

  private static boolean hasIssued(X509Certificate authority, X509Certificate issued) {
    if (!authority.getSubjectX500Principal().equals(issued.getIssuerX500Principal())) {
      return false;
    }
    try {
      issued.verify(authority.getPublicKey());
      return true;
    } catch (GeneralSecurityException e) {
      return false;
    }
  }

  private static <T> List<T> both(List<T> first, List<T> second) {
    return Stream.concat(first.stream(), second.stream()).distinct().toList();
  }

  private static boolean belong(PrivateKey key, PublicKey certified)
      throws GeneralSecurityException {
    String algorithm =
        switch (certified.getAlgorithm()) {
          case "EC" -> "SHA256withECDSA";
          case "RSA" -> "SHA256withRSA";
          default -> certified.getAlgorithm();
        };
    byte[] text = TlsFolder.KEY.getBytes(StandardCharsets.US_ASCII);
    Signature signing = Signature.getInstance(algorithm);
    signing.initSign(key);
    signing.update(text);
    Signature verifying = Signature.getInstance(algorithm);
    verifying.initVerify(certified);
    verifying.update(text);
    return verifying.verify(signing.sign());
  }

  /** Says what the general check below does not: since when, and what to do. */
  private static void requireValidNow(List<X509Certificate> chain) throws IOException {
    for (X509Certificate each : chain) {
      String name = each.getSubjectX500Principal().getName();
      try {
        each.checkValidity();
      } catch (CertificateExpiredException e) {
        throw new IOException(
            "the certificate of %s in %s expired at %s; issue a new one, for example with 'palisade certs rotate'"
                .formatted(name, TlsFolder.CERTIFICATE, each.getNotAfter().toInstant()),
            e);
      } catch (CertificateNotYetValidException e) {
        throw new IOException(
            "the certificate of %s in %s is valid only from %s on; check the clock of this machine"
                .formatted(name, TlsFolder.CERTIFICATE, each.getNotBefore().toInstant()),
            e);
      }
    }
  }

  /** The own certificate is checked as others will check it. */
  private static void verify(List<X509Certificate> chain, KeyStore anchors)
      throws GeneralSecurityException {
    X509CertSelector own = new X509CertSelector();
    own.setCertificate(chain.get(0));
    PKIXBuilderParameters parameters = new PKIXBuilderParameters(anchors, own);
    parameters.setRevocationEnabled(false);
    parameters.addCertStore(
        CertStore.getInstance("Collection", new CollectionCertStoreParameters(chain)));
    try {
      CertPathBuilder.getInstance("PKIX").build(parameters);
    } catch (CertPathBuilderException e) {
      throw new CertificateException(
          "no valid chain leads from the issuer %s to a CA in %s; %s must hold the certificate, then every intermediate one"
              .formatted(
                  chain.get(0).getIssuerX500Principal(),
                  TlsFolder.AUTHORITIES,
                  TlsFolder.CERTIFICATE),
          e);
    }
  }

  private static KeyStore storeOf(List<X509Certificate> authorities)
      throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
    store.load(null, null);
    for (int i = 0; i < authorities.size(); i++) {
      store.setCertificateEntry("ca-" + i, authorities.get(i));
    }
    return store;
  }

  private static X509ExtendedTrustManager trusting(KeyStore anchors)
      throws GeneralSecurityException {
    TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
    factory.init(anchors);
    for (TrustManager each : factory.getTrustManagers()) {
      if (each instanceof X509ExtendedTrustManager manager) {
        return manager;
      }
    }
    throw new GeneralSecurityException("this JDK has no X.509 trust manager");
  }
}
