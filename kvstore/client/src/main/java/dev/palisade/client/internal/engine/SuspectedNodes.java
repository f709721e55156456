package dev.palisade.client.internal.engine;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;

/**
 * The nodes that have said that the cluster observes a failure of them. Stale reads avoid such a
 * node for ten seconds, as long as there is another one.
 */
final class SuspectedNodes {
  private static final long AVOID_NANOS = 10_000_000_000L;

  private final Timers timers;
  private final TreeMap<String, Long> untilNanos = new TreeMap<>();

  SuspectedNodes(Timers timers) {
    this.timers = timers;
  }

  void add(String endpoint) {
    long now = timers.nanoTime();
    untilNanos.values().removeIf(until -> now - until >= 0);
    untilNanos.put(endpoint, now + AVOID_NANOS);
  }

  /** Those of the endpoints that are not suspected, in their order. */
  List<String> without(Collection<String> endpoints) {
    long now = timers.nanoTime();
    List<String> others = new ArrayList<>(endpoints);
    others.removeIf(endpoint -> now - untilNanos.getOrDefault(endpoint, now) < 0);
    return others;
  }
}
