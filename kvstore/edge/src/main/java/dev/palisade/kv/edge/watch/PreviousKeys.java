package dev.palisade.kv.edge.watch;

import dev.palisade.kv.state.keys.RecentRevisions;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The keys whose previous versions some watch asks for. The state keeps only these in memory, so a
 * watch does not slow the writes of other keys. If the state learns of a key late, the watch reads
 * the store. Used in turns that serve clients only.
 */
final class PreviousKeys {
  /** How many watches have each interest. */
  private InterestTree<Integer> watches;

  /** The revisions that know the present keys; null if none do. */
  private @Nullable RecentRevisions told;

  PreviousKeys(long seed) {
    watches = new InterestTree<>(seed);
  }

  void add(Interest interest) {
    count(interest, 1);
  }

  void remove(Interest interest) {
    count(interest, -1);
  }

  private void count(Interest interest, int change) {
    if (interest.wantsPrevious()) {
      int count = Objects.requireNonNullElse(watches.get(interest), 0) + change;
      watches = count == 0 ? watches.without(interest) : watches.with(interest, count);
      told = null;
    }
  }

  /** Tells these revisions the keys, unless they know them; null once no revisions are kept. */
  void tell(@Nullable RecentRevisions recent) {
    if (recent != null && recent != told) {
      recent.keepPreviousOf(watches.isEmpty() ? null : copy());
    }
    told = recent;
  }

  /** The present keys, for any thread. */
  Predicate<byte[]> copy() {
    InterestTree<Integer> present = watches;
    return key -> present.anyContaining(key, _ -> true);
  }
}
