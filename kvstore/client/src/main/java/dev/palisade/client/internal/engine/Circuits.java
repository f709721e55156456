package dev.palisade.client.internal.engine;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * The circuit breakers of the client, one for each endpoint. A connection that fails opens the
 * circuit: the client sends no calls there, and only asks for the node's status, with growing
 * pauses. An answer half-opens it: up to 64 calls may go there. The first answer that only a leader
 * gives closes it. Any thread may read the states.
 */
public final class Circuits {
  /** The state of a circuit. */
  public enum State {
    /** Calls go there. */
    CLOSED,
    /** A few calls may go there, to see whether it works. */
    HALF_OPEN,
    /** It failed, and gets no calls. */
    OPEN
  }

  private volatile Map<String, State> states = Collections.emptySortedMap();

  Circuits() {}

  /** Sorted by endpoint; those that were never tried are missing. */
  Map<String, State> states() {
    return states;
  }

  void failed(String endpoint) {
    set(endpoint, State.OPEN);
  }

  /** It answers, or a connection to it is being opened. */
  void tried(String endpoint) {
    if (states.get(endpoint) != State.CLOSED) {
      set(endpoint, State.HALF_OPEN);
    }
  }

  void works(String endpoint) {
    set(endpoint, State.CLOSED);
  }

  private void set(String endpoint, State state) {
    if (states.get(endpoint) != state) {
      TreeMap<String, State> next = new TreeMap<>(states);
      next.put(endpoint, state);
      states = next; // Readers have the old map or the new one; neither changes again.
    }
  }
}
