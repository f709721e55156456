package dev.palisade.recipes.shards;

import java.util.BitSet;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;

/**
 * Which member should own which shards.
 *
 * @param members the shards of each member, as in {@code 0-127,900}
 */
record Plan(SortedMap<String, String> members) {
  static final Plan EMPTY = new Plan(new TreeMap<>());

  Plan {
    members = new TreeMap<>(members);
    members.values().forEach(Plan::parse);
  }

  static Plan of(SortedMap<String, BitSet> shards) {
    SortedMap<String, String> members = new TreeMap<>();
    shards.forEach((member, own) -> members.put(member, format(own)));
    return new Plan(members);
  }

  /** A copy; empty for a member that the plan lacks. */
  BitSet shardsOf(String member) {
    return parse(members.getOrDefault(member, ""));
  }

  private static String format(BitSet shards) {
    StringJoiner ranges = new StringJoiner(",");
    for (int from = shards.nextSetBit(0); from >= 0; ) {
      int end = shards.nextClearBit(from);
      ranges.add(end == from + 1 ? Integer.toString(from) : from + "-" + (end - 1));
      from = shards.nextSetBit(end);
    }
    return ranges.toString();
  }

  private static BitSet parse(String ranges) {
    BitSet shards = new BitSet();
    for (String range : ranges.isEmpty() ? new String[0] : ranges.split(",", -1)) {
      String[] ends = range.split("-", 2);
      int last = Integer.parseInt(ends[ends.length - 1]);
      shards.set(Integer.parseInt(ends[0]), Math.min(last + 1, ShardOptions.MAX_SHARDS));
    }
    return shards;
  }
}
