package dev.palisade.raft.transport;

import dev.palisade.raft.NodeId;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * The peers with which a node that has just started is not linked both ways yet. A node sends only
 * on connections that it has dialled, and a resolver keeps the old address of a name for a while.
 * If the next node of a rolling restart stopped meanwhile, the two could form no majority.
 *
 * <p>A node never dials the address from which a peer calls: a clone of that peer would get
 * messages too, and only the name says which of the two is the member. Thread-safe.
 */
final class FirstLinks {
  /** Caches of names commonly last 30 s, and a JVM's comes after that of the network. */
  static final long LONGEST_WAIT_NANOS = TimeUnit.SECONDS.toNanos(90);

  private final TreeSet<NodeId> awaited = new TreeSet<>();

  /** Waits for these peers, unless they are known by an address. */
  synchronized void await(Map<NodeId, InetSocketAddress> peers) {
    peers.forEach(
        (peer, address) -> {
          if (isName(address.getHostString())) {
            awaited.add(peer);
          }
        });
  }

  /**
   * A peer that was settled once is not awaited again.
   *
   * @param isSettled whether a peer is linked both ways, or is down, or has no vote
   */
  synchronized List<NodeId> awaited(long sinceStartNanos, Predicate<NodeId> isSettled) {
    awaited.removeIf(peer -> sinceStartNanos >= LONGEST_WAIT_NANOS || isSettled.test(peer));
    return List.copyOf(awaited);
  }

  private static boolean isName(String host) {
    return NetUtil.createByteArrayFromIpAddressString(host) == null;
  }
}
