package dev.palisade.harness.internal.split;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The members of a run, for the times at which they are known: from the start until the first
 * change was about to begin, and after each change from when the leader was seen to have exactly
 * the requested members, each with a vote.
 *
 * <p>The observed membership may not be committed yet. But it ends a change whose joint
 * configuration is committed by then, and a joint configuration also needs a majority of these
 * members (Ongaro 2014, §4.3). A node that cannot reach such a majority therefore has no majority
 * of any configuration that may be in effect.
 */
final class KnownMembers {
  /** The members from a moment on; empty while they are not known. */
  private final TreeMap<Long, Set<Integer>> since = new TreeMap<>();

  /** A change of members was announced in this run. */
  private boolean announced;

  /** A change is about to start. */
  void changeBegins(long nanos) {
    since.put(nanos, Set.of());
    announced = true;
  }

  /**
   * A change had started. If it was not announced, as in files of older runs, it may have started
   * long before, so nothing is known about the time before.
   */
  void changeBegan() {
    if (!announced) {
      since.clear();
      since.put(Long.MIN_VALUE, Set.of());
    }
  }

  /** The leader was seen to have the requested members. */
  void settled(long nanos, Set<Integer> members) {
    since.put(nanos, new TreeSet<>(members));
  }

  /** The times at which the knowledge changes. */
  Set<Long> changes() {
    return since.keySet();
  }

  /**
   * The members at a time.
   *
   * @param first the initial members
   * @return null while they are not known
   */
  @Nullable Set<Integer> at(long nanos, Set<Integer> first) {
    Map.Entry<Long, Set<Integer>> known = since.floorEntry(nanos);
    if (known == null) {
      return first;
    }
    return known.getValue().isEmpty() ? null : known.getValue();
  }
}
