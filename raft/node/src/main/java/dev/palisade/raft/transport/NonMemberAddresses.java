package dev.palisade.raft.transport;

import dev.palisade.raft.NodeId;
import java.util.LinkedHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The addresses of nodes that are not members as far as this node knows. A node that joins does not
 * know the members yet, and a follower that was away does not know new ones. Keeps only the latest
 * few. Thread-safe.
 */
final class NonMemberAddresses {
  /** Each takes a few hundred bytes. */
  private static final int MOST_REMEMBERED = 64;

  private final LinkedHashMap<NodeId, String> addresses = new LinkedHashMap<>();

  synchronized void greeted(NodeId node, String address) {
    addresses.putLast(node, address);
    if (addresses.size() > MOST_REMEMBERED) {
      addresses.pollFirstEntry();
    }
  }

  synchronized @Nullable String addressOf(NodeId node) {
    return addresses.get(node);
  }
}
