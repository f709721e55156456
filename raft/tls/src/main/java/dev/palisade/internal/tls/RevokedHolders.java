package dev.palisade.internal.tls;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The holders that {@code palisade certs revoke} has revoked by name. This reaches certificates of
 * which the CA has no record, and those of a CA whose key is gone.
 *
 * <p>They are in an extension of the revocation list that is not critical. Its value is an OCTET
 * STRING with one line of ASCII for each holder: its URI, a space, and a hexadecimal number.
 *
 * @param belowSerial by URI: the holder's certificates with lower serial numbers are revoked
 */
public record RevokedHolders(Map<String, BigInteger> belowSerial) {
  /** The id of the extension, made from a UUID (ITU-T X.667). In files: never change it. */
  public static final String EXTENSION = "2.25.183462950217738406125590374218806143571";

  /** Copies the map. */
  public RevokedHolders {
    belowSerial = Map.copyOf(belowSerial);
  }

  /**
   * Those of a list; empty if it lacks the extension.
   *
   * @throws IllegalArgumentException if the extension is malformed
   */
  public static Optional<RevokedHolders> of(X509CRL list) {
    byte[] extension = list.getExtensionValue(EXTENSION);
    if (extension == null) {
      return Optional.empty();
    }
    Map<String, BigInteger> holders = new TreeMap<>();
    byte[] text = DerValue.content(DerValue.content(extension));
    for (String line : new String(text, StandardCharsets.US_ASCII).lines().toList()) {
      int space = line.indexOf(' ');
      if (space < 0) {
        throw new IllegalArgumentException("invalid revoked holder '" + line + "'");
      }
      holders.put(line.substring(0, space), new BigInteger(line.substring(space + 1), 16));
    }
    return Optional.of(new RevokedHolders(holders));
  }

  /** The value of the extension. */
  public byte[] encoded() {
    StringBuilder text = new StringBuilder();
    new TreeMap<>(belowSerial)
        .forEach((uri, serial) -> text.append(uri + " " + serial.toString(16) + "\n"));
    return DerValue.of(DerValue.OCTETS, text.toString().getBytes(StandardCharsets.US_ASCII));
  }

  /** Whether this certificate was issued to one of them before that holder was revoked. */
  public boolean include(X509Certificate certificate) throws CertificateException {
    return !belowSerial.isEmpty()
        && CertificateName.of(certificate)
            .map(name -> belowSerial.get(name.uri()))
            .filter(bound -> certificate.getSerialNumber().compareTo(bound) < 0)
            .isPresent();
  }
}
