package dev.palisade.client;

import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * Ids that the store has picked for later leases of this client. With one, a single request gets a
 * lease and a place in a queue, and the client can end both without having seen the answer. An id
 * is no lease, so it needs no renewal and no release. Thread-safe.
 */
final class SpareLeases {
  private static final int MOST = 1_024;

  /** An id, and the identity of the cluster that has picked it. */
  record Spare(long lease, long cluster) {}

  /** The newest is the last. */
  private final ArrayDeque<Spare> spares = new ArrayDeque<>();

  /** Ignores the 0 of a cluster that picks none. */
  synchronized void add(long lease, long cluster) {
    if (lease != 0) {
      spares.addLast(new Spare(lease, cluster));
    }
    if (spares.size() > MOST) {
      spares.removeFirst();
    }
  }

  /** The newest, because the store bars old ones first; null if there is none. */
  synchronized @Nullable Spare take() {
    return spares.pollLast();
  }

  /** The store has refused one, so it would refuse the older ones too. */
  synchronized void clear() {
    spares.clear();
  }
}
