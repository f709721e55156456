package dev.palisade.kv.server.port;

import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * A fixed number of slots for connections. When all are taken, a newcomer replaces the connection
 * that has been closable the longest. Only for the thread that serves clients, except for {@link
 * #used}.
 */
final class ConnectionSlots {
  /** Limits the work for one newcomer. The next one continues where it has stopped. */
  private static final int MOST_LOOKS = 256;

  /** The connection is not closable before this time. It may have become a later one since. */
  private record Candidate(long fromNanos, long number, ClientConnection connection)
      implements Comparable<Candidate> {
    @Override
    public int compareTo(Candidate other) {
      return Long.signum(
          fromNanos == other.fromNanos ? number - other.number : fromNanos - other.fromNanos);
    }
  }

  private final int most;
  private final String whyClosed;
  private final Map<ClientConnection, Candidate> taken = new HashMap<>();

  /** Without those that a call keeps open. */
  private final NavigableSet<Candidate> candidates = new TreeSet<>();

  private long numbers;
  private volatile int used;

  /**
   * @param whyClosed for the log, about a connection that is replaced
   */
  ConnectionSlots(int most, String whyClosed) {
    this.most = most;
    this.whyClosed = whyClosed;
  }

  int most() {
    return most;
  }

  int used() {
    return used;
  }

  /** Whether a slot is free, if need be after closing a connection. */
  boolean makeRoom(long nowNanos) {
    for (int i = 0; i < MOST_LOOKS && used >= most && !candidates.isEmpty(); i++) {
      Candidate first = candidates.first();
      if (first.fromNanos() - nowNanos > 0) {
        break;
      }
      ClientConnection connection = first.connection();
      if (connection.closableFromNanos(nowNanos) - first.fromNanos() > 0) {
        update(connection, nowNanos);
      } else {
        remove(connection);
        connection.close(whyClosed);
      }
    }
    return used < most;
  }

  /** Gives a free slot to this connection. */
  void add(ClientConnection connection, long nowNanos) {
    Candidate candidate =
        new Candidate(connection.closableFromNanos(nowNanos), numbers++, connection);
    taken.put(connection, candidate);
    used = taken.size();
    if (!connection.isKeptOpen()) {
      candidates.add(candidate);
    }
  }

  /** Whether or when this connection is closable has changed. */
  void update(ClientConnection connection, long nowNanos) {
    Candidate before = taken.get(connection);
    if (before != null) {
      candidates.remove(before);
      add(connection, nowNanos);
    }
  }

  void remove(ClientConnection connection) {
    Candidate before = taken.remove(connection);
    if (before != null) {
      candidates.remove(before);
      used = taken.size();
    }
  }
}
