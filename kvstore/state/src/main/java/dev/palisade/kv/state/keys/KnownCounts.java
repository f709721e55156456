package dev.palisade.kv.state.keys;

import dev.palisade.kv.state.command.Command.KeyRange;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The {@link KeyRanks} of the ranges that were counted last. They are no part of the state.
 * Thread-safe.
 */
public final class KnownCounts {
  private static final int MOST_BYTES = 2 << 20;
  private static final int MOST_RANKS = 256;

  /** So a client that counts one range again and again does not push out the lists of others. */
  private static final int MOST_OF_A_RANGE = 8;

  /** The one that was used last comes first. */
  private final ArrayDeque<KeyRanks> known = new ArrayDeque<>();

  /**
   * The ranks for this range that the fewest revisions of this history separate from the given one.
   */
  synchronized @Nullable KeyRanks nearest(KeyRange range, long revision, RevisionHistory past) {
    return known.stream()
        .filter(ranks -> ranks.hasRest(range) && past.reaches(ranks.revision))
        .min(Comparator.comparingLong(ranks -> Math.abs(ranks.revision - revision)))
        .orElse(null);
  }

  synchronized void keep(KeyRanks used) {
    known.remove(used);
    known.addFirst(used);
    List<KeyRanks> ofRange =
        known.stream()
            .filter(
                ranks -> Arrays.equals(ranks.from, used.from) && Arrays.equals(ranks.end, used.end))
            .toList();
    if (ofRange.size() > MOST_OF_A_RANGE) {
      known.remove(ofRange.getLast());
    }
    while (known.size() > MOST_RANKS
        || known.stream().mapToLong(KeyRanks::bytes).sum() > MOST_BYTES) {
      known.removeLast();
    }
  }
}
