package dev.palisade.internal.tls;

import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A holder's certificate, then the CAs above it, up to a trusted one. Each has signed the one
 * before it, and may sign certificates. A certificate that is itself trusted is a path too.
 */
record CertificatePath(List<X509Certificate> certificates) {
  /** CAs that have signed each other give very many paths. Go stops at the same number. */
  private static final int MOST_SIGNATURES = 100;

  private static final int KEY_CERT_SIGN = 5;

  /**
   * The paths of the first shown certificate, shortest first; the others may come in any order. The
   * search starts at the trusted CAs, so it never computes with a key that a stranger has chosen.
   */
  static List<CertificatePath> all(List<X509Certificate> shown, List<X509Certificate> trusted) {
    List<CertificatePath> begun = new ArrayList<>();
    trusted.forEach(each -> begun.add(new CertificatePath(List.of(each))));
    List<X509Certificate> others =
        shown.stream().distinct().filter(each -> !trusted.contains(each)).toList();
    int signatures = 0;
    for (int i = 0; i < begun.size(); i++) {
      CertificatePath above = begun.get(i);
      for (X509Certificate next : others) {
        if (above.mayLeadTo(next)
            && signatures++ < MOST_SIGNATURES
            && hasIssued(above.holder(), next)) {
          begun.add(
              new CertificatePath(
                  Stream.concat(Stream.of(next), above.certificates.stream()).toList()));
        }
      }
    }
    return begun.stream().filter(path -> shown.indexOf(path.holder()) == 0).toList();
  }

  static boolean hasIssued(X509Certificate authority, X509Certificate issued) {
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

  X509Certificate holder() {
    return certificates.get(0);
  }

  X509Certificate trusted() {
    return certificates.get(certificates.size() - 1);
  }

  List<X509Certificate> belowTrusted() {
    return certificates.subList(0, certificates.size() - 1);
  }

  /**
   * Checks the extended usages, the path length and the name constraints of every CA.
   *
   * @param host the holder's dialled host, if it has to prove one
   */
  void requireWithinLimits(Usage usage, @Nullable String host) throws CertificateException {
    List<X509Certificate> below = new ArrayList<>(List.of(holder()));
    for (X509Certificate authority : certificates.subList(1, certificates.size())) {
      usage.requireOf(authority);
      int most = authority.getBasicConstraints();
      if (most >= 0 && below.size() - 1 > most) {
        throw new CertificateException(
            "the path length of %s allows %d CAs below it, but the chain has %d"
                .formatted(authority.getSubjectX500Principal(), most, below.size() - 1));
      }
      NameConstraints.check(authority, below, host);
      if (!isSelfIssued(authority)) { // A CA's next key is no further CA (RFC 5280, 6.1).
        below.add(authority);
      }
    }
  }

  private boolean mayLeadTo(X509Certificate next) {
    return holder().getSubjectX500Principal().equals(next.getIssuerX500Principal())
        && !certificates.contains(next)
        && maySign();
  }

  /** Before version 3, a certificate cannot say that it is a CA's: it must bear a trusted name. */
  private boolean maySign() {
    X509Certificate signer = holder();
    boolean isTrusted = certificates.size() == 1;
    if (!isTrusted && !isValidAt(signer, Instant.now())) {
      return false;
    }
    if (signer.getVersion() < 3) {
      return isTrusted || (certificates.size() == 2 && isSelfIssued(signer));
    }
    boolean[] usages = signer.getKeyUsage();
    return signer.getBasicConstraints() >= 0 && (usages == null || usages[KEY_CERT_SIGN]);
  }

  static boolean isValidAt(X509Certificate certificate, Instant now) {
    return !now.isBefore(certificate.getNotBefore().toInstant())
        && !now.isAfter(certificate.getNotAfter().toInstant());
  }

  private static boolean isSelfIssued(X509Certificate certificate) {
    return certificate.getSubjectX500Principal().equals(certificate.getIssuerX500Principal());
  }
}
