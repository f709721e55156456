package dev.palisade.internal.tls;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Whom a certificate stands for: the URI {@code spiffe://CLUSTER/node/ID}, {@code
 * spiffe://CLUSTER/client/NAME} or {@code spiffe://CLUSTER/monitor/NAME} among its subject
 * alternative names.
 *
 * @param clusterId the id of the cluster
 * @param name the id or the name of the node, or the name of the client or monitor
 */
public record CertificateName(long clusterId, Kind kind, String name) {
  /** The kinds of callers. */
  public enum Kind {
    NODE,
    CLIENT,
    /** May read only metrics and health checks. */
    MONITOR;

    /** How URIs, subjects and the names of folders spell it. */
    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** The names of members that a certificate can have. None looks like an id. */
  public static final String MEMBER = "[A-Za-z][A-Za-z0-9._-]{0,63}";

  private static final String SCHEME = "spiffe://";

  /** One spelling for each name, so that two certificates with one name look the same. */
  private static final Pattern FORM =
      Pattern.compile(
          "spiffe://([1-9][0-9]{0,18})/(?:node/([1-9][0-9]{0,8}|"
              + MEMBER
              + ")|(client|monitor)/([A-Za-z0-9._-]{1,64}))");

  /** Wider than {@link #FORM}: a mistake in a monitor's URI must not make it a client. */
  private static final Pattern OF_MONITOR = Pattern.compile("spiffe://[0-9]+/monitor(/.*)?");

  /** In X.509, the type of a subject alternative name that is a URI. */
  private static final int URI_NAME = 6;

  /** The name of a node. */
  public static CertificateName ofNode(long clusterId, int node) {
    return new CertificateName(clusterId, Kind.NODE, Integer.toString(node));
  }

  /**
   * The name of a node that keeps its certificate when it gets another id.
   *
   * @throws IllegalArgumentException if the name is not a {@link #MEMBER}
   */
  public static CertificateName ofMember(long clusterId, String name) {
    if (!name.matches(MEMBER)) {
      throw new IllegalArgumentException(
          "invalid node '"
              + name
              + "'; expected an id, or a letter and up to 63 letters, digits, dots, hyphens or underscores");
    }
    return new CertificateName(clusterId, Kind.NODE, name);
  }

  /** Whether it names a node by its name, and not by its id. */
  public boolean isOfMember() {
    return kind == Kind.NODE && name.matches(MEMBER);
  }

  /**
   * The name of a client.
   *
   * @throws IllegalArgumentException if the name has other characters than letters, digits, dots,
   *     hyphens and underscores, or more than 64
   */
  public static CertificateName ofClient(long clusterId, String name) {
    return new CertificateName(clusterId, Kind.CLIENT, name).checked();
  }

  /** The same for a monitor. */
  public static CertificateName ofMonitor(long clusterId, String name) {
    return new CertificateName(clusterId, Kind.MONITOR, name).checked();
  }

  private CertificateName checked() {
    if (!FORM.matcher(uri()).matches()) {
      throw new IllegalArgumentException(
          "invalid %s name '%s'; expected 1 to 64 letters, digits, dots, hyphens or underscores"
              .formatted(kind.word(), name));
    }
    return this;
  }

  /** Whether the certificate has the URI of a monitor, whatever other names it has. */
  static boolean namesMonitor(X509Certificate certificate) throws CertificateException {
    return HolderNames.uris(certificate).stream().anyMatch(OF_MONITOR.asMatchPredicate());
  }

  /**
   * The name in a certificate; empty if it has none of this form.
   *
   * @throws CertificateException if it has several SPIFFE ids, since each could be meant
   */
  public static Optional<CertificateName> of(X509Certificate certificate)
      throws CertificateException {
    List<String> ids = spiffeIds(certificate);
    if (ids.size() > 1) {
      throw new CertificateException("the certificate has several SPIFFE ids: " + ids);
    }
    if (ids.isEmpty()) {
      return Optional.empty();
    }
    Matcher matcher = FORM.matcher(ids.get(0));
    if (!matcher.matches()) {
      return Optional.empty();
    }
    long clusterId;
    try {
      clusterId = Long.parseLong(matcher.group(1));
    } catch (NumberFormatException tooLarge) {
      return Optional.empty();
    }
    if (matcher.group(2) != null) {
      return Optional.of(new CertificateName(clusterId, Kind.NODE, matcher.group(2)));
    }
    Kind kind = Kind.valueOf(matcher.group(3).toUpperCase(Locale.ROOT));
    return Optional.of(new CertificateName(clusterId, kind, matcher.group(4)));
  }

  /**
   * As {@link #of}, but it finds no fault with the names of a certificate if none has this form.
   */
  public static Optional<CertificateName> ifClaimed(X509Certificate certificate)
      throws CertificateException {
    return HolderNames.uris(certificate).stream().anyMatch(FORM.asMatchPredicate())
        ? of(certificate)
        : Optional.empty();
  }

  private static List<String> spiffeIds(X509Certificate certificate) throws CertificateException {
    Collection<List<?>> names = certificate.getSubjectAlternativeNames();
    List<String> ids = new ArrayList<>();
    if (names != null) {
      for (List<?> name : names) {
        if (name.get(0).equals(URI_NAME) && name.get(1).toString().startsWith(SCHEME)) {
          ids.add(name.get(1).toString());
        }
      }
    }
    return ids;
  }

  /** The URI in the certificate. */
  public String uri() {
    return SCHEME + clusterId + "/" + kind.word() + "/" + name;
  }

  @Override
  public String toString() {
    return uri();
  }
}
