package dev.palisade.harness.internal.revision;

import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Who held one lock or election, according to the history: the oldest of the keys {@code
 * NAME/LEASE}. A key can be created many times, so its create revision identifies a waiter.
 */
final class LockQueue {
  static final long NEVER = Long.MAX_VALUE;

  private final NavigableMap<Long, Optional<Pair>> holders = new TreeMap<>();
  private final Map<Long, Long> firstAt = new HashMap<>();
  private final Map<Long, Long> deletedAt = new HashMap<>();

  LockQueue(String name, RevisionHistory history) {
    NavigableMap<Long, Pair> waiters = new TreeMap<>();
    holders.put(0L, Optional.empty());
    String prefix = name + "/";
    for (Pair change : history.changes()) {
      if (!change.key().startsWith(prefix)) {
        continue;
      }
      Pair previous = history.previous(change);
      if (!change.isDeletion()) {
        waiters.put(change.createRevision(), change);
      } else if (previous != null) {
        waiters.remove(previous.createRevision());
        deletedAt.put(previous.createRevision(), change.modRevision());
      }
      Optional<Pair> holder = waiters.values().stream().findFirst();
      holders.put(change.modRevision(), holder);
      holder.ifPresent(first -> firstAt.putIfAbsent(first.createRevision(), change.modRevision()));
    }
  }

  Optional<Pair> holderAt(long revision) {
    return Objects.requireNonNull(holders.floorEntry(revision)).getValue();
  }

  boolean wasFreeBetween(long fromRevision, long throughRevision) {
    return holderAt(fromRevision).isEmpty()
        || (fromRevision < throughRevision
            && holders
                .subMap(fromRevision, false, throughRevision, true)
                .containsValue(Optional.empty()));
  }

  /** The revision at which a waiter became the holder, or {@link #NEVER}. */
  long firstAt(Pair waiter) {
    return firstAt.getOrDefault(waiter.createRevision(), NEVER);
  }

  /** The revision at which a waiter left, or {@link #NEVER}. */
  long deletedAt(Pair waiter) {
    return deletedAt.getOrDefault(waiter.createRevision(), NEVER);
  }
}
