package dev.palisade.internal.tls;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * A key with its certificate, which was valid when it was read.
 *
 * @param chain the key's certificate first
 */
record CertifiedKey(PrivateKey key, List<X509Certificate> chain) {
  static CertifiedKey of(TlsFiles files, TlsFiles.Pair pair, TlsFiles.Contents contents)
      throws IOException, GeneralSecurityException {
    String certificateFile = files.nameOf(pair.certificate());
    String keyFile = files.nameOf(pair.key());
    List<X509Certificate> chain =
        Pem.certificates(certificateFile, contents.of(pair.certificate()));
    requireValidNow(certificateFile, chain);
    PrivateKey key = Pem.key(keyFile, contents.of(pair.key()), chain.get(0).getPublicKey());
    if (!belong(key, chain.get(0).getPublicKey())) {
      throw new IOException(
          "the key in %s does not belong to the certificate in %s"
              .formatted(keyFile, certificateFile));
    }
    return new CertifiedKey(key, chain);
  }

  X509Certificate certificate() {
    return chain.get(0);
  }

  X509Certificate[] shown() {
    return chain.toArray(X509Certificate[]::new);
  }

  /** Without the key. */
  @Override
  public String toString() {
    return certificate().getSubjectX500Principal().getName();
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

  /** Says what the check of a chain does not: since when, and what to do. */
  private static void requireValidNow(String file, List<X509Certificate> chain) throws IOException {
    for (X509Certificate each : chain) {
      String name = each.getSubjectX500Principal().getName();
      try {
        each.checkValidity();
      } catch (CertificateExpiredException e) {
        throw new IOException(
            "the certificate of %s in %s expired at %s; issue a new one, for example with 'palisade certs rotate'"
                .formatted(name, file, each.getNotAfter().toInstant()),
            e);
      } catch (CertificateNotYetValidException e) {
        throw new IOException(
            "the certificate of %s in %s is valid only from %s on; check the clock of this machine"
                .formatted(name, file, each.getNotBefore().toInstant()),
            e);
      }
    }
  }
}
