package dev.palisade.sim.life;

import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;

/** Counts the calls of a run, and how often it reached each limit. Not thread-safe. */
public final class Tally {
  /** What a run is meant to reach many times. */
  public enum Limit {
    /** A new fence took the place of old ones. */
    FENCES,
    /** A new session took the place of an old one. */
    SESSIONS,
    /** A command found no room for its answer. */
    KEPT_ANSWERS,
    /** There was no room for a lease. */
    LEASES,
    /** There was no room for a place in a lock. */
    PLACES,
    /** The disk filled, and the operator emptied it. */
    DISK,
    /** The cluster was restored from a backup. */
    END_OF_CLUSTER;

    @Override
    public String toString() {
      return words(this);
    }
  }

  private final TreeMap<String, Long> calls = new TreeMap<>();
  private final TreeMap<String, Long> reached = new TreeMap<>();
  private long unknown;

  void count(Ending ending) {
    calls.merge(words(ending.request().getRequestCase()), 1L, Long::sum);
    unknown += ending.kind() == Ending.Kind.UNKNOWN ? 1 : 0;
  }

  void count(Limit limit) {
    reached.merge(limit.toString(), 1L, Long::sum);
  }

  /** The calls that have ended, by kind. */
  public SortedMap<String, Long> calls() {
    return calls;
  }

  /** How many of them ended with an unknown outcome. */
  public long unknown() {
    return unknown;
  }

  /** How often each {@link Limit} was reached. */
  public SortedMap<String, Long> reached() {
    return reached;
  }

  static String words(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }
}
