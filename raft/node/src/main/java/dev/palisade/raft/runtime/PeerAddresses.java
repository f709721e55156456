package dev.palisade.raft.runtime;

import dev.palisade.raft.Endpoint;
import dev.palisade.raft.MemberAddress;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.transport.PeerScheme;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The addresses of the peers: those in the current configuration, otherwise those that this node
 * was started with. Thread-safe.
 */
final class PeerAddresses {
  private static final Logger LOG = LoggerFactory.getLogger(PeerAddresses.class);

  private final NodeId self;
  private final Map<NodeId, InetSocketAddress> told;

  /** Invalid addresses, so that each is logged only once. */
  private final ConcurrentSkipListMap<NodeId, String> bad = new ConcurrentSkipListMap<>();

  PeerAddresses(NodeId self, Map<NodeId, InetSocketAddress> told) {
    this.self = self;
    this.told = new TreeMap<>(told);
  }

  /**
   * The addresses of all members except this node, and a predecessor or successor at its address.
   */
  Map<NodeId, InetSocketAddress> of(Membership membership) {
    Map<NodeId, InetSocketAddress> addresses = new TreeMap<>();
    for (NodeId member : membership.members()) {
      MemberAddress named = membership.addresses().get(member);
      InetSocketAddress address = named == null ? told.get(member) : parse(member, named.peer());
      boolean isTwin =
          membership.profileOf(member) != null && address != null && address.equals(told.get(self));
      if (!member.equals(self) && address != null && !isTwin) {
        addresses.put(member, address);
      }
    }
    return addresses;
  }

  /** The schemes of the members that have URLs. */
  static Map<NodeId, PeerScheme> schemesOf(Membership membership) {
    Map<NodeId, PeerScheme> schemes = new TreeMap<>();
    membership
        .addresses()
        .forEach(
            (member, address) -> {
              PeerScheme scheme = PeerScheme.of(address);
              if (scheme != null) {
                schemes.put(member, scheme);
              }
            });
    return schemes;
  }

  /** Null for an invalid address; the link to such a member stays down. */
  private @Nullable InetSocketAddress parse(NodeId member, String address) {
    String defect = Endpoint.defectOf(address);
    if (defect != null) {
      if (!address.equals(bad.put(member, address))) {
        LOG.error(
            "no link to {}: {}; remove the member, and add it under a new id and another address",
            member,
            defect);
      }
      return null;
    }
    Endpoint endpoint = Endpoint.parse(address);
    return InetSocketAddress.createUnresolved(endpoint.host(), endpoint.port());
  }
}
