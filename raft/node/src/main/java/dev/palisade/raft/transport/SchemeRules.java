package dev.palisade.raft.transport;

import static dev.palisade.raft.transport.PeerScheme.HTTP;
import static dev.palisade.raft.transport.PeerScheme.HTTPS;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether this node dials a peer with TLS. A member's URL and its listener change at
 * different moments, so the two may differ.
 *
 * <ul>
 *   <li>S1: a node that does not follow URLs dials as it listens.
 *   <li>S2: a node with an https port never dials an https URL without TLS.
 *   <li>S3: any other node does so only if the URL is known to be wrong: that peer says so, or this
 *       node's own URL is wrong in the same way. Such clusters run without TLS.
 *   <li>S4: a node with only https ports, whose own URL says http, takes no http URL at its word.
 *       Such clusters run with TLS.
 * </ul>
 *
 * @param ports the schemes on which this node listens
 * @param ownUrl the scheme of this node in the member list, when it started
 */
record SchemeRules(
    boolean followsUrls, boolean hasCertificate, Set<PeerScheme> ports, PeerScheme ownUrl) {
  /**
   * What this node knows of a peer's port.
   *
   * @param listed in the member list
   * @param said by the peer itself; null while it is not connected to this node
   * @param seen in the last attempt to connect; it never permits plain text
   */
  record Evidence(PeerScheme listed, @Nullable PeerScheme said, @Nullable PeerScheme seen) {}

  /** What this node speaks at its own address. */
  PeerScheme own() {
    return ports.size() == 1 ? ports.iterator().next() : ownUrl;
  }

  /** The scheme of the next attempt; null if the peer must not be dialled. */
  @Nullable PeerScheme choose(Evidence peer) {
    if (!followsUrls) {
      return own(); // Keeps S1.
    }
    if (!hasCertificate) {
      return permitsPlainText(peer) ? HTTP : null;
    }
    return permitsPlainText(peer) && expectsPlainText(peer) ? HTTP : HTTPS;
  }

  /**
   * What an operator must do about this peer, as a clause that follows its name; null for nothing.
   */
  @Nullable String advice(Evidence peer) {
    if (!followsUrls) {
      return null;
    }
    if (peer.listed() == HTTPS && peer.seen() == HTTP) {
      return "has an https URL, but listens without TLS; restart it with that URL in --listen-peer-urls, or give it its http URL with 'etcdctl member update ID --peer-urls=URL'";
    }
    if (!hasCertificate && (peer.said() == HTTPS || choose(peer) == null)) {
      return "needs TLS, but this node has no usable certificate for peers; restart this node with --peer-cert-file, --peer-key-file and --peer-trusted-ca-file, or with --peer-auto-tls";
    }
    if (peer.listed() == HTTP && peer.said() == HTTPS) {
      return "listens with TLS, but has an http URL; give it its https URL with 'etcdctl member update ID --peer-urls=URL'";
    }
    if (own() == HTTPS && peer.seen() == HTTP && peer.said() == null) {
      return "listens without TLS, and does not connect to this node's https port; restart it with this release and with --peer-cert-file, --peer-key-file and --peer-trusted-ca-file, and check that 'etcdctl member list' shows this node's https URL";
    }
    return null;
  }

  private boolean permitsPlainText(Evidence peer) {
    boolean isCredible = peer.said() == null ? ownUrl == HTTPS : peer.said() == HTTP;
    return switch (peer.listed()) {
      case HTTPS -> !ports.contains(HTTPS) && isCredible; // Keeps S2 and S3.
      case HTTP -> ports.contains(HTTP) || isCredible; // Keeps S4.
    };
  }

  private boolean expectsPlainText(Evidence peer) {
    if (peer.seen() != null) {
      return peer.seen() == HTTP;
    }
    return peer.listed() == HTTP && peer.said() != HTTPS;
  }
}
