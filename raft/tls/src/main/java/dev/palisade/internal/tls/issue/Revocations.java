package dev.palisade.internal.tls.issue;

import dev.palisade.internal.tls.CertificateName;
import dev.palisade.internal.tls.RevokedHolders;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CRL;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509CRLEntry;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Everything that the CAs of a folder have revoked. It only grows. Not thread-safe. */
final class Revocations {
  private final List<X509CRL> lists = new ArrayList<>();
  private final Set<BigInteger> serials = new TreeSet<>();
  private final Map<String, BigInteger> belowSerial = new TreeMap<>();

  private Revocations() {}

  /** Those of all lists in a file, which may be missing. */
  static Revocations read(Path file) throws IOException {
    Revocations all = new Revocations();
    if (Files.notExists(file)) {
      return all;
    }
    try (InputStream in = Files.newInputStream(file)) {
      for (CRL list : CertificateFactory.getInstance("X.509").generateCRLs(in)) {
        all.add((X509CRL) list);
      }
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      throw damaged(file, e);
    }
    if (all.lists.isEmpty()) {
      throw damaged(file, new IOException("it holds no list"));
    }
    return all;
  }

  private static IOException damaged(Path file, Exception why) {
    return new IOException(
        "%s is damaged: %s; replace it with the copy in the folder of a node"
            .formatted(file, why.getMessage()),
        why);
  }

  private void add(X509CRL list) {
    lists.add(list);
    Set<? extends X509CRLEntry> entries = list.getRevokedCertificates();
    if (entries != null) {
      entries.forEach(entry -> serials.add(entry.getSerialNumber()));
    }
    RevokedHolders.of(list).ifPresent(holders -> holders.belowSerial().forEach(this::raise));
  }

  /** Revokes these certificates of a holder, and all others that it got until now. */
  void add(CertificateName holder, Collection<BigInteger> recorded, Instant now) {
    serials.addAll(recorded);
    raise(holder.uri(), CertificateAuthority.firstSerialAt(now.plusMillis(1)));
    recorded.forEach(serial -> raise(holder.uri(), serial.add(BigInteger.ONE)));
  }

  private void raise(String uri, BigInteger bound) {
    belowSerial.merge(uri, bound, BigInteger::max);
  }

  /** The lowest serial number with which a new certificate of this holder is valid. */
  BigInteger leastSerialOf(CertificateName holder) {
    return belowSerial.getOrDefault(holder.uri(), BigInteger.ZERO);
  }

  boolean include(X509Certificate certificate) throws CertificateException {
    return serials.contains(certificate.getSerialNumber())
        || new RevokedHolders(belowSerial).include(certificate);
  }

  boolean isEmpty() {
    return lists.isEmpty() && belowSerial.isEmpty();
  }

  /** A list of all of them, in PEM. */
  String signedBy(CertificateAuthority authority, Instant now) throws GeneralSecurityException {
    return PrivateFile.pem(
        "X509 CRL", authority.revoke(serials, new RevokedHolders(belowSerial), now));
  }

  /** The lists that a CA signed while its key was there, in PEM. */
  String signedEarlierBy(X509Certificate authority) throws GeneralSecurityException {
    StringBuilder text = new StringBuilder();
    for (X509CRL list : lists) {
      if (list.getIssuerX500Principal().equals(authority.getSubjectX500Principal())) {
        text.append(PrivateFile.pem("X509 CRL", list.getEncoded()));
      }
    }
    return text.toString();
  }
}
