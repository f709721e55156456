package dev.palisade.recipes.shards;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;

/**
 * Decides which member gets which shards. It is pure, so every member finds the same plan.
 *
 * <ol>
 *   <li>The counts of the present members differ by at most one.
 *   <li>No balanced plan moves fewer shards.
 *   <li>A member that is away keeps up to its share, but gains nothing: it could not work on it.
 * </ol>
 */
final class Planner {
  private final SortedMap<String, BitSet> owned = new TreeMap<>();
  private final BitSet free = new BitSet();

  private Planner() {}

  /**
   * The plan that follows another. Members that are neither present nor away lose their shards.
   *
   * @param away members within their grace period
   */
  static Plan next(Plan plan, int shards, SortedSet<String> present, SortedSet<String> away) {
    // Those that are away come first in a tie, so that planning again changes nothing.
    List<String> all = new ArrayList<>(away);
    all.addAll(present);
    Planner planner = new Planner();
    planner.free.set(0, shards);
    all.forEach(member -> planner.keep(member, plan.shardsOf(member)));
    if (!present.isEmpty()) {
      SortedMap<String, Integer> shares = planner.shares(all, shards);
      shares.keySet().retainAll(away);
      shares.forEach(planner::trim);
      int rest = shards - away.stream().mapToInt(planner::count).sum();
      shares = planner.shares(List.copyOf(present), rest);
      shares.forEach(planner::trim);
      shares.forEach(planner::fill);
    }
    return Plan.of(planner.owned);
  }

  private void keep(String member, BitSet shards) {
    shards.and(free);
    free.andNot(shards);
    owned.put(member, shards);
  }

  /** Those who have most get the remainder, since each of them then gives up one shard less. */
  private SortedMap<String, Integer> shares(List<String> members, int shards) {
    int each = shards / members.size();
    List<String> order = new ArrayList<>(members);
    order.sort(Comparator.comparingInt(member -> -Math.min(count(member), each + 1)));
    SortedMap<String, Integer> shares = new TreeMap<>();
    for (String member : order) {
      shares.put(member, shares.size() < shards % members.size() ? each + 1 : each);
    }
    return shares;
  }

  private void trim(String member, int share) {
    BitSet own = shardsOf(member);
    for (int count = own.cardinality(); count > share; count--) {
      int last = own.length() - 1;
      own.clear(last);
      free.set(last);
    }
  }

  private void fill(String member, int share) {
    BitSet own = shardsOf(member);
    for (int count = own.cardinality(), at = 0; count < share; count++) {
      at = free.nextSetBit(at);
      free.clear(at);
      own.set(at);
    }
  }

  private int count(String member) {
    return shardsOf(member).cardinality();
  }

  private BitSet shardsOf(String member) {
    return Objects.requireNonNull(owned.get(member));
  }
}
