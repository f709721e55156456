package dev.palisade.raft.transport;

import dev.palisade.raft.MemberProfile;
import dev.palisade.raft.transport.SchemeRules.Evidence;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Gathers what {@link SchemeRules} needs while this node has no ids. Peers are {@code HOST:PORT}.
 * Thread-safe.
 */
final class BootstrapSchemes {
  /** Limits what peers can make this node remember. */
  private static final int MOST_LISTED = 1_024;

  private final String own;
  private final Map<String, PeerScheme> listed = new HashMap<>();
  private final Map<String, PeerScheme> said = new HashMap<>();
  private final Map<String, @Nullable PeerScheme> seen = new HashMap<>();
  private SchemeRules rules;

  BootstrapSchemes(String own, SchemeRules rules) {
    this.own = own;
    this.rules = rules;
  }

  /** Where two lists differ, https wins. */
  synchronized void list(Collection<String> urls) {
    for (String url : urls) {
      String peer = MemberProfile.endpointOf(url);
      if (peer != null && listed.get(peer) != PeerScheme.HTTPS && listed.size() < MOST_LISTED) {
        listed.put(peer, PeerScheme.ofUrl(url));
      }
    }
    rules =
        new SchemeRules(
            rules.followsUrls(),
            rules.hasCertificate(),
            rules.ports(),
            listed.getOrDefault(own, rules.ownUrl()));
  }

  /** A peer without a known URL may lack TLS only if this node or another member does. */
  synchronized PeerScheme listed(String peer) {
    return listed.getOrDefault(
        peer, listed.containsValue(PeerScheme.HTTP) ? PeerScheme.HTTP : rules.own());
  }

  synchronized void greeted(String peer, PeerScheme scheme) {
    if (listed.containsKey(peer)) {
      said.put(peer, scheme);
    }
  }

  synchronized void saw(String peer, @Nullable PeerScheme scheme) {
    seen.put(peer, scheme);
  }

  synchronized @Nullable PeerScheme choose(String peer) {
    return rules.choose(evidence(peer));
  }

  synchronized @Nullable String advice(String peer) {
    return rules.advice(evidence(peer));
  }

  private Evidence evidence(String peer) {
    return new Evidence(listed(peer), said.get(peer), seen.get(peer));
  }
}
