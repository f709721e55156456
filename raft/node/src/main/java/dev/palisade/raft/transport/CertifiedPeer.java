package dev.palisade.raft.transport;

import dev.palisade.internal.tls.CertificateName;
import dev.palisade.internal.tls.ExpectedPeer;
import dev.palisade.proto.raft.Hello;
import dev.palisade.raft.Endpoint;
import dev.palisade.raft.NodeId;
import java.net.InetSocketAddress;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.function.Function;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Compares the greeting of a call with the certificate of its connection, so that a member cannot
 * speak for another one. Without TLS, a node can claim to be any other.
 */
final class CertifiedPeer {

  private final PeerSecurity security;
  private final UnknownPeers unknown;
  private final Function<NodeId, @Nullable InetSocketAddress> members;
  private final Function<NodeId, @Nullable String> names;

  /**
   * @param members the address of a member; null for other nodes
   * @param names see {@link ExpectedPeer#name}
   */
  CertifiedPeer(
      PeerSecurity security,
      UnknownPeers unknown,
      Function<NodeId, @Nullable InetSocketAddress> members,
      Function<NodeId, @Nullable String> names) {
    this.unknown = unknown;
    this.names = names;
    this.security = security;
    this.members = members;
  }

  /** What is wrong with the greeting of the current call; null if its certificate fits. */
  @Nullable String defectOf(Hello hello) {
    SSLSession session = PeerGuard.SESSION.get();
    if (session == null) {
      return null;
    }
    if (security.namesPeersByUri()) {
      return new ExpectedPeer(
                  hello.getFrom(), names.apply(new NodeId(hello.getFrom())), hostOf(hello))
              .holds(session)
          ? null
          : "the certificate of %s cannot speak for n%d"
              .formatted(nodeOf(session), hello.getFrom());
    }
    String host = hostOf(hello);
    return security.speaksFor(session, host)
        ? null
        : "a certificate without the host '%s' cannot speak for n%d"
            .formatted(host, hello.getFrom());
  }

  /**
   * Whether the current call has an id that this node does not know, and nothing but its own
   * greeting says that this id has the host of its certificate. Then this asks the members, so that
   * a later call may pass.
   */
  boolean isUnconfirmed(NodeId peer) {
    SSLSession session = PeerGuard.SESSION.get();
    if (session == null || security.namesPeersByUri() || members.apply(peer) != null) {
      return false;
    }
    boolean speaksForAnyHost = security.speaksFor(session, "");
    if (speaksForAnyHost
        || unknown.hostsOf(peer).stream().anyMatch(host -> security.speaksFor(session, host))) {
      return false;
    }
    unknown.askMembers();
    return true;
  }

  /** The leader may be a member that this node does not know yet. Answers go where it says. */
  private String hostOf(Hello hello) {
    InetSocketAddress known = members.apply(new NodeId(hello.getFrom()));
    if (known != null) {
      return known.getHostString();
    }
    return Endpoint.defectOf(hello.getAddress()) == null
        ? Endpoint.parse(hello.getAddress()).host()
        : "";
  }

  /** Whether a node of another cluster has a certificate that this one takes for its address. */
  boolean isVerifiedStranger(Hello hello) {
    SSLSession session = PeerGuard.SESSION.get();
    try {
      return session != null
          && session.getPeerCertificates().length > 0
          && security.speaksFor(session, Endpoint.parse(hello.getAddress()).host());
    } catch (SSLPeerUnverifiedException none) {
      return false;
    }
  }

  private static String nodeOf(SSLSession session) {
    try {
      return CertificateName.of((X509Certificate) session.getPeerCertificates()[0])
          .filter(name -> name.kind() == CertificateName.Kind.NODE)
          .map(name -> name.isOfMember() ? "'" + name.name() + "'" : "n" + name.name())
          .orElse("no node");
    } catch (SSLPeerUnverifiedException | CertificateException e) {
      return "no node";
    }
  }
}
