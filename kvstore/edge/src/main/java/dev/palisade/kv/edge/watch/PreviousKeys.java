package dev.palisade.kv.edge.watch;

import dev.palisade.kv.state.command.Command.KeyRange;
import dev.palisade.kv.state.command.Keys;
import dev.palisade.kv.state.keys.RecentRevisions;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The keys whose previous versions some watch asks for. The state keeps only these in memory, so a
 * watch does not slow the writes of other keys. If the state learns of a key late, the watch reads
 * the store. Used in turns that serve clients only.
 */
final class PreviousKeys {
  /** How many watches have each interest. */
  private final TreeMap<Interest, Integer> watches = new TreeMap<>();

  /** The revisions that know the present keys; null if none do. */
  private @Nullable RecentRevisions told;

  void add(Interest interest) {
    if (interest.wantsPrevious() && watches.merge(interest, 1, Integer::sum) == 1) {
      told = null;
    }
  }

  void remove(Interest interest) {
    if (interest.wantsPrevious() && watches.merge(interest, -1, Integer::sum) == 0) {
      watches.remove(interest);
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
    // By start, and without the ranges that an earlier one covers: so their ends ascend too.
    TreeMap<byte[], KeyRange> ranges = new TreeMap<>(Arrays::compareUnsigned);
    KeyRange last = null;
    for (Interest interest : watches.keySet()) {
      KeyRange range = interest.range();
      if (last == null || Interest.compareEnds(range.toExclusive(), last.toExclusive()) > 0) {
        ranges.put(range.from(), range);
        last = range;
      }
    }
    return key -> {
      Map.Entry<byte[], KeyRange> before = ranges.floorEntry(key);
      return before != null && Keys.contains(before.getValue(), key);
    };
  }
}
