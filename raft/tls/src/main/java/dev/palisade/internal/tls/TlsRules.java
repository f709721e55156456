package dev.palisade.internal.tls;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * What a program demands of the other side, beyond a valid certificate of its CAs.
 *
 * @param acceptsAsEtcd whether a certificate is also valid if etcd accepts it and the JDK does not
 */
public record TlsRules(
    Protocols protocols,
    PeerIdentity peerIdentity,
    Allowed peers,
    Allowed clients,
    boolean acceptsAsEtcd) {
  /** The default. */
  public static final TlsRules STRICT = of(Protocols.NEWEST);

  /** How a peer proves which member it is. */
  public enum PeerIdentity {
    /** Its certificate has the {@link CertificateName} of that member. */
    URI,
    /** Its certificate covers the host of that member. */
    HOST,
    /** Every certificate of the CAs may speak for every member. */
    CA,
    /** It shows no certificate when it connects. */
    NONE
  }

  /** A certificate needs one name of each list that is not empty. */
  public record Allowed(List<String> commonNames, List<String> hosts) {
    /** Every certificate. */
    public static final Allowed ALL = new Allowed(List.of(), List.of());

    void check(X509Certificate certificate) throws CertificateException {
      if (!commonNames.isEmpty()
          && HolderNames.commonName(certificate.getSubjectX500Principal())
              .filter(commonNames::contains)
              .isEmpty()) {
        throw new CertificateException(
            "its common name is none of the allowed ones, " + commonNames);
      }
      if (!hosts.isEmpty()
          && hosts.stream().noneMatch(host -> HolderNames.covers(certificate, host))) {
        throw new CertificateException("it has none of the allowed hosts, " + hosts);
      }
    }
  }

  /** Rules that accept no certificate which the JDK refuses. */
  public TlsRules(Protocols protocols, PeerIdentity peerIdentity, Allowed peers, Allowed clients) {
    this(protocols, peerIdentity, peers, clients, false);
  }

  /** Files by path may be those of a cluster that has replaced etcd. */
  static TlsRules ofClient(TlsFiles files) {
    return files.folder() != null
        ? STRICT
        : new TlsRules(
            Protocols.BOTH,
            PeerIdentity.URI,
            Allowed.ALL,
            Allowed.ALL,
            files.authorities() != null);
  }

  static TlsRules of(Protocols protocols) {
    return new TlsRules(protocols, PeerIdentity.URI, Allowed.ALL, Allowed.ALL);
  }

  /**
   * Whether a peer that dials with this certificate may be the member at this host. Where members
   * have separate certificates for dialling that name no host, there is none to compare.
   */
  boolean speaksFor(X509Certificate shown, String host, Credentials own) {
    return peerIdentity != PeerIdentity.HOST
        || HolderNames.covers(shown, host)
        || (own.keys().size() > 1
            && !HolderNames.hasHosts(own.dialling().certificate())
            && !HolderNames.hasHosts(shown));
  }
}
