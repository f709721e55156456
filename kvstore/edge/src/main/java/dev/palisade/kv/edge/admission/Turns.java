package dev.palisade.kv.edge.admission;

import java.util.ArrayDeque;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The queues of one class that are not empty. Parties take turns, and so do the connections of each
 * party. So more connections buy no larger share.
 *
 * <p>A client that waits for its answers often has an empty queue, and a flood never has. So a
 * party makes up for the turns that it has lately missed. Only turns that serve clients use it.
 */
final class Turns {
  static final int MOST_MISSED = 4_096;

  /** The others wait for at most so many operations of a party that is behind. */
  static final int MOST_IN_A_ROW = 8;

  /** Beyond so many parties without a queue, their missed turns are forgotten. */
  static final int MOST_ABSENT = 1_024;

  private static final class Party {
    final String name;
    final ArrayDeque<ConnectionQueue> flows = new ArrayDeque<>(1);

    /** The round up to which it has had its turns. */
    long round;

    Party(String name, long round) {
      this.name = name;
      this.round = round;
    }
  }

  private final ArrayDeque<Party> ring = new ArrayDeque<>();
  private final TreeMap<String, Party> named = new TreeMap<>();

  /** That of the party that is furthest ahead. */
  private long round;

  private int inARow;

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
      if (named.size() - ring.size() >= MOST_ABSENT) {
        named.values().removeIf(each -> each.flows.isEmpty());
      }
      party = new Party(name, round - 1);
      if (!name.isEmpty()) {
        named.put(name, party);
      }
    }
    if (party.flows.isEmpty()) {
      ring.addLast(party);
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
    party.round = Math.max(party.round, round - MOST_MISSED) + 1;
    round = Math.max(round, party.round);
    boolean isBehind = party.round < round - 1;
    if (isBehind && !party.flows.isEmpty() && ++inARow < MOST_IN_A_ROW) {
      ring.addFirst(party);
    } else {
      inARow = 0;
      keep(party);
    }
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
    if (!party.flows.isEmpty()) {
      ring.addLast(party);
    }
  }
}
