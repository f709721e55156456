package dev.palisade.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CRL;
import java.security.cert.CertPathValidator;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateFactory;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.PKIXParameters;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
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
    List<CRL> revoked) {

  private static final String KEY_BEGIN = "-----BEGIN PRIVATE KEY-----";
  private static final String KEY_END = "-----END PRIVATE KEY-----";

  /**
   * Checks the contents.
   *
   * @throws IOException if something is wrong with them; the message says what
   */
  static Credentials of(TlsFolder.Contents contents) throws IOException {
    List<X509Certificate> chain = certificates(TlsFolder.CERTIFICATE, contents.certificate());
    List<X509Certificate> authorities = certificates(TlsFolder.AUTHORITIES, contents.authorities());
    requireValidNow(chain);
    PrivateKey key = key(contents.key(), chain.get(0).getPublicKey());
    try {
      if (!belong(key, chain.get(0).getPublicKey())) {
        throw new IOException(
            "the key in %s does not belong to the certificate in %s"
                .formatted(TlsFolder.KEY, TlsFolder.CERTIFICATE));
      }
      KeyStore anchors = storeOf(authorities);
      verify(chain, anchors);
      return new Credentials(key, chain, trusting(anchors), revocations(contents, authorities));
    } catch (GeneralSecurityException e) {
      throw new IOException("the certificates cannot be used: " + e.getMessage(), e);
    }
  }

  /** As {@link #of}, for a client that only checks the nodes. */
  static Credentials anonymous(TlsFolder.Contents contents) throws IOException {
    List<X509Certificate> authorities = certificates(TlsFolder.AUTHORITIES, contents.authorities());
    try {
      return new Credentials(
          null, List.of(), trusting(storeOf(authorities)), revocations(contents, authorities));
    } catch (GeneralSecurityException e) {
      throw new IOException("the certificates cannot be used: " + e.getMessage(), e);
    }
  }

  X509Certificate own() {
    return chain.get(0);
  }

  /**
   * Refuses a revoked certificate.
   *
   * @throws CertificateException if one of them is revoked
   */
  void requireNotRevoked(X509Certificate[] certificates) throws CertificateException {
    for (CRL list : revoked) {
      for (X509Certificate each : certificates) {
        if (list.isRevoked(each)) {
          throw new CertificateException(
              "the certificate of " + each.getSubjectX500Principal() + " was revoked");
        }
      }
    }
  }

  private static List<X509Certificate> certificates(String file, String pem) throws IOException {
    List<X509Certificate> found = new ArrayList<>();
    try {
      for (Certificate each : x509().generateCertificates(stream(pem))) {
        found.add((X509Certificate) each);
      }
    } catch (CertificateException e) {
      throw new IOException(file + " holds no valid certificate: " + e.getMessage(), e);
    }
    if (found.isEmpty()) {
      throw new IOException(file + " holds no certificate in PEM (BEGIN CERTIFICATE)");
    }
    return List.copyOf(found);
  }

  private static PrivateKey key(String pem, PublicKey belongsTo) throws IOException {
    int begin = pem.indexOf(KEY_BEGIN);
    int end = pem.indexOf(KEY_END);
    if (begin < 0 || end < begin) {
      throw new IOException(
          TlsFolder.KEY
              + " holds no unencrypted PKCS #8 key (BEGIN PRIVATE KEY); convert another one with"
              + " 'openssl pkcs8 -topk8 -nocrypt'");
    }
    try {
      byte[] encoded =
          Base64.getMimeDecoder()
              .decode(
                  pem.substring(begin + KEY_BEGIN.length(), end)
                      .getBytes(StandardCharsets.ISO_8859_1));
      return KeyFactory.getInstance(belongsTo.getAlgorithm())
          .generatePrivate(new PKCS8EncodedKeySpec(encoded));
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      // Without the cause, whose message could show a part of the key.
      throw new IOException(
          "the key in %s is not a valid %s key, as the certificate in %s needs it"
              .formatted(TlsFolder.KEY, belongsTo.getAlgorithm(), TlsFolder.CERTIFICATE));
    }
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
    PKIXParameters parameters = new PKIXParameters(anchors);
    parameters.setRevocationEnabled(false);
    List<X509Certificate> path =
        chain.stream()
            .filter(each -> !each.getSubjectX500Principal().equals(each.getIssuerX500Principal()))
            .toList();
    CertPathValidator.getInstance("PKIX").validate(x509().generateCertPath(path), parameters);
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

  /** Accepts only lists that an authority has signed: anybody else could revoke a node. */
  private static List<CRL> revocations(
      TlsFolder.Contents contents, List<X509Certificate> authorities)
      throws GeneralSecurityException, IOException {
    if (contents.revoked().isBlank()) {
      return List.of();
    }
    List<CRL> lists = new ArrayList<>();
    for (CRL list : x509().generateCRLs(stream(contents.revoked()))) {
      if (authorities.stream().noneMatch(authority -> hasSigned(authority, list))) {
        throw new IOException(
            "a list in "
                + TlsFolder.REVOKED
                + " is not signed by a CA in "
                + TlsFolder.AUTHORITIES);
      }
      lists.add(list);
    }
    return List.copyOf(lists);
  }

  private static boolean hasSigned(X509Certificate authority, CRL list) {
    try {
      ((X509CRL) list).verify(authority.getPublicKey());
      return true;
    } catch (GeneralSecurityException e) {
      return false;
    }
  }

  private static ByteArrayInputStream stream(String pem) {
    return new ByteArrayInputStream(pem.getBytes(StandardCharsets.ISO_8859_1));
  }

  private static CertificateFactory x509() throws CertificateException {
    return CertificateFactory.getInstance("X.509");
  }
}
