package dev.palisade.internal.tls;

import dev.palisade.internal.tls.TlsRules.PeerIdentity;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What peers and clients expect of a node's certificate.
 *
 * @param clientHost where the cluster sends clients for this node; null if clients see another
 *     certificate
 * @param peerHost where peers dial this node; null if they see another certificate
 * @param member its name; null if it has none
 */
public record NodeIdentity(
    CertificateName name,
    @Nullable String clientHost,
    @Nullable String peerHost,
    @Nullable String member) {
  /** A node without a name. */
  public NodeIdentity(
      CertificateName name, @Nullable String clientHost, @Nullable String peerHost) {
    this(name, clientHost, peerHost, null);
  }

  /** In TLS 1.3, a cipher suite names no kind of key. */
  private static final String ANY_KEY = "UNKNOWN";

  /** Who refuses a certificate. */
  enum RefusedBy {
    EVERYBODY,
    PEERS,
    /** Clients may dial another name of the node, and peers may allow other names. */
    SOME
  }

  record Flaw(RefusedBy refusedBy, String text) {
    boolean preventsServing(boolean hasPeers) {
      return refusedBy == RefusedBy.EVERYBODY || (refusedBy == RefusedBy.PEERS && hasPeers);
    }
  }

  /** Why others would refuse these credentials, which are valid now; empty if they would not. */
  List<Flaw> flawsOf(Credentials credentials, TlsRules rules) {
    List<Flaw> flaws = new ArrayList<>();
    X509Certificate own = credentials.own().certificate();
    try {
      if (peerHost != null) {
        lackedName(credentials, rules, peerHost)
            .ifPresent(
                name -> flaws.add(new Flaw(RefusedBy.PEERS, "the certificate lacks " + name)));
      }
      if (clientHost != null && !HolderNames.serves(own, clientHost)) {
        flaws.add(
            new Flaw(
                RefusedBy.SOME,
                "the certificate lacks the host " + clientHost + ", to which clients are sent"));
      }
      checkAsServer(credentials);
    } catch (CertificateException e) {
      flaws.add(
          new Flaw(
              clientHost == null ? RefusedBy.PEERS : RefusedBy.EVERYBODY,
              "the certificate must serve as a server's: " + e.getMessage()));
    }
    if (peerHost != null && rules.peerIdentity() != PeerIdentity.NONE) {
      try {
        credentials.authorities().checkClient(credentials.dialling().shown(), ANY_KEY);
      } catch (CertificateException e) {
        flaws.add(
            new Flaw(
                RefusedBy.PEERS, "the certificate must serve as a client's: " + e.getMessage()));
      }
    }
    if (peerHost != null) {
      try {
        for (CertifiedKey key : credentials.keys()) {
          rules.peers().check(key.certificate());
        }
      } catch (CertificateException e) {
        flaws.add(
            new Flaw(RefusedBy.SOME, "the certificate must serve as a peer's: " + e.getMessage()));
      }
    }
    return List.copyOf(flaws);
  }

  /** Peers trust the CAs that this node trusts. Clients may trust others. */
  private void checkAsServer(Credentials credentials) throws CertificateException {
    if (peerHost != null) {
      credentials.authorities().checkServer(credentials.own().shown(), ANY_KEY);
      return;
    }
    Usage.SERVER.requireOf(credentials.own().certificate());
  }

  private Optional<String> lackedName(Credentials credentials, TlsRules rules, String host)
      throws CertificateException {
    if (rules.peerIdentity() != PeerIdentity.URI) {
      return HolderNames.serves(credentials.own().certificate(), host)
              && rules.speaksFor(credentials.dialling().certificate(), host, credentials)
          ? Optional.empty()
          : Optional.of("the host " + host + ", by which peers know this node");
    }
    for (CertifiedKey key : credentials.keys()) {
      if (CertificateName.of(key.certificate())
          .filter(
              found -> found.equals(name) || (found.isOfMember() && found.name().equals(member)))
          .isEmpty()) {
        String uri = member == null ? name.uri() : name + " or one with the name " + member;
        return Optional.of("the URI of this node, " + uri + ", which peer-identity=uri demands");
      }
    }
    return Optional.empty();
  }
}
