package dev.palisade.internal.tls.issue;

import dev.palisade.internal.tls.CertificateName;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Whom a certificate is for.
 *
 * @param hosts the names and addresses under which clients dial it; empty for a client
 */
public record Subject(CertificateName name, List<String> hosts) {
  private static final Pattern IPV4 = Pattern.compile("([0-9]{1,3}\\.){3}[0-9]{1,3}");
  private static final Pattern IPV6 = Pattern.compile("[0-9A-Fa-f]*:[0-9A-Fa-f]*:[0-9A-Fa-f:.]*");
  private static final Pattern HOST =
      Pattern.compile("(\\*\\.)?[A-Za-z0-9_]([A-Za-z0-9_.-]{0,251}[A-Za-z0-9_])?");

  /** Types of subject alternative names. */
  private static final Set<Integer> HOST_TYPES = Set.of(2, 7);

  /**
   * Checks the hosts.
   *
   * @throws IllegalArgumentException if one is neither a name nor an address
   */
  public Subject {
    hosts = List.copyOf(new LinkedHashSet<>(hosts));
    for (String host : hosts) {
      if (!isAddress(host) && !HOST.matcher(host).matches()) {
        throw new IllegalArgumentException(
            "invalid host '" + host + "'; expected a name or an IP address without a port");
      }
    }
  }

  /** The subject of a certificate that was issued here. */
  static Subject of(X509Certificate certificate) throws CertificateException {
    CertificateName name =
        CertificateName.of(certificate)
            .orElseThrow(() -> new CertificateException("the certificate has no SPIFFE id"));
    List<String> hosts = new ArrayList<>();
    Collection<List<?>> names = certificate.getSubjectAlternativeNames();
    for (List<?> each : names == null ? List.<List<?>>of() : names) {
      if (HOST_TYPES.contains(each.get(0))) {
        hosts.add(each.get(1).toString());
      }
    }
    return new Subject(name, hosts);
  }

  static boolean isAddress(String host) {
    return IPV6.matcher(host).matches() || IPV4.matcher(host).matches();
  }
}
