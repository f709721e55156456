package dev.palisade.kv.edge.admission;

import java.util.ArrayDeque;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The queues of one class that are not empty. Parties take turns, and so do the connections of each
 * party. So more connections buy no larger share. Only turns that serve clients use it.
 */
final class Turns {
  private record Party(String name, ArrayDeque<ConnectionQueue> flows) {}

  private final ArrayDeque<Party> ring = new ArrayDeque<>();
  private final TreeMap<String, Party> named = new TreeMap<>();

  boolean isEmpty() {
    return ring.isEmpty();
  }

  /**
   * Adds a queue that was empty.
   *
   * @param name see {@link QueuedOperation#party}
   */
  void add(ConnectionQueue flow, String name) {
    Party party = named.get(name);
    if (party == null) {
      party = new Party(name, new ArrayDeque<>(1));
      ring.addLast(party);
      if (!name.isEmpty()) {
        named.put(name, party);
      }
    }
    party.flows.addLast(flow);
  }

  /** How many connections of this party wait. */
  int connectionsOf(String name) {
    Party party = named.get(name);
    return party == null ? 0 : party.flows.size();
  }

  /** The queue whose turn it is. */
  ConnectionQueue first() {
    return ring.getFirst().flows.getFirst();
  }

  /** Ends the turn of the {@link #first} queue. */
  void pass() {
    Party party = ring.removeFirst();
    ConnectionQueue flow = party.flows.removeFirst();
    flow.sharesTurnsWith(1 + party.flows.size());
    if (!flow.isEmpty()) {
      party.flows.addLast(flow);
    }
    keep(party);
  }

  /** Lets the action remove operations from each queue; the order stays. */
  void thin(Consumer<ConnectionQueue> action) {
    for (int left = ring.size(); left > 0; left--) {
      Party party = ring.removeFirst();
      party.flows.forEach(action);
      party.flows.removeIf(ConnectionQueue::isEmpty);
      keep(party);
    }
  }

  private void keep(Party party) {
    if (party.flows.isEmpty()) {
      named.remove(party.name);
    } else {
      ring.addLast(party);
    }
  }
}
