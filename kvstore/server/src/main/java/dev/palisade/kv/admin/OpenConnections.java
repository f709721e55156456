package dev.palisade.kv.admin;

import dev.palisade.raft.QueueUse;
import io.netty.channel.Channel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The open connections of one kind. A new one is always accepted: beyond the limit, the oldest one
 * of the address that has the most is closed. Thread-safe.
 */
final class OpenConnections {
  private final int most;

  /** With their remote addresses, the oldest first. Guarded by this. */
  private final Map<Channel, InetAddress> open = new LinkedHashMap<>();

  OpenConnections(int most) {
    this.most = most;
  }

  /** Counts a connection until it closes or is removed. */
  void add(Channel added) {
    if (added.remoteAddress() != null) { // Otherwise it has ended.
      synchronized (this) {
        open.put(
            added,
            added.remoteAddress() instanceof InetSocketAddress remote
                ? remote.getAddress()
                : InetAddress.getLoopbackAddress());
        if (open.size() > most) {
          Channel oldest = oldestOfGreediest();
          open.remove(oldest);
          oldest.close();
        }
      }
      added.closeFuture().addListener(_ -> remove(added));
    }
  }

  synchronized QueueUse use(String name) {
    return new QueueUse(name, open.size(), most);
  }

  synchronized void remove(Channel ended) {
    open.remove(ended);
  }

  private Channel oldestOfGreediest() {
    Map<InetAddress, Integer> counts = new HashMap<>();
    open.values().forEach(from -> counts.merge(from, 1, Integer::sum));
    int highest = Collections.max(counts.values());
    return open.entrySet().stream()
        .filter(each -> counts.getOrDefault(each.getValue(), 0) == highest)
        .findFirst()
        .orElseThrow()
        .getKey();
  }
}
