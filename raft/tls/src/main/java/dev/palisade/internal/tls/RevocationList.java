package dev.palisade.internal.tls;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One list of {@code ca.crl}. It counts only with its CA's signature: anybody else could revoke a
 * node. If the folder lacks that CA, it is an intermediate that the other side has to show.
 *
 * @param isVerified whether a CA of the folder has signed it
 * @param holders null unless it is verified and {@code palisade certs} wrote it
 */
record RevocationList(X509CRL list, boolean isVerified, @Nullable RevokedHolders holders) {
  /**
   * The lists in a file.
   *
   * @param known the certificates of the folder
   * @throws IOException if one is malformed, or names a known CA that has not signed it
   */
  static List<RevocationList> read(
      TlsFiles files, TlsFiles.Contents contents, List<X509Certificate> known) throws IOException {
    String file = files.nameOf(files.revoked());
    if (files.folder() == null
        && files.revoked() != null
        && contents.of(files.revoked()).isBlank()) {
      // A failed download leaves such a file, and must not lift the revocations.
      throw new IOException(file + " is empty; expected a revocation list in PEM or DER");
    }
    List<RevocationList> lists = new ArrayList<>();
    for (X509CRL list : Pem.lists(file, contents.of(files.revoked()))) {
      List<X509Certificate> named = namedBy(list, known);
      boolean isVerified = named.stream().anyMatch(each -> hasSigned(each, list));
      if (!isVerified && !named.isEmpty()) {
        throw new IOException(
            "the list of %s in %s is not signed by the CA of that name; add its CA to %s"
                .formatted(list.getIssuerX500Principal(), file, files.nameOf(files.authorities())));
      }
      try {
        lists.add(
            new RevocationList(
                list, isVerified, isVerified ? RevokedHolders.of(list).orElse(null) : null));
      } catch (IllegalArgumentException e) {
        throw new IOException(file + " holds no valid list: " + e.getMessage(), e);
      }
    }
    return List.copyOf(lists);
  }

  /** Whether it revokes this certificate of this chain. */
  boolean revokes(X509Certificate certificate, List<X509Certificate> chain)
      throws CertificateException {
    if (holders != null) {
      // Such a list also speaks for the CAs that its own has replaced.
      return list.getRevokedCertificate(certificate.getSerialNumber()) != null
          || holders.include(certificate);
    }
    return list.isRevoked(certificate)
        && (isVerified || namedBy(list, chain).stream().anyMatch(each -> hasSigned(each, list)));
  }

  private static List<X509Certificate> namedBy(X509CRL list, List<X509Certificate> certificates) {
    return certificates.stream()
        .filter(each -> each.getSubjectX500Principal().equals(list.getIssuerX500Principal()))
        .toList();
  }

  private static boolean hasSigned(X509Certificate authority, X509CRL list) {
    try {
      list.verify(authority.getPublicKey());
      return true;
    } catch (GeneralSecurityException e) {
      return false;
    }
  }
}
