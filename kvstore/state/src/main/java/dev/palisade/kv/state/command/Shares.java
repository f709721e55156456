package dev.palisade.kv.state.command;

import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;

/**
 * How much of one limit each principal uses. Callers that are no principal count under the empty
 * name. Not thread-safe.
 */
public final class Shares {
  /** So one principal gets four fifths of a limit, and the next one four fifths of the rest. */
  private static final int TIMES_WHAT_IS_FREE = 4;

  private final long limit;
  private final TreeMap<String, Long> byOwner = new TreeMap<>();
  private long total;

  public Shares(long limit) {
    this.limit = limit;
  }

  /** Counts an amount for its owner; a negative one gives it back. */
  public void add(String owner, long amount) {
    if (amount != 0) {
      total += amount;
      byOwner.merge(owner, amount, (had, more) -> had + more == 0 ? null : had + more);
    }
  }

  public long limit() {
    return limit;
  }

  public long total() {
    return total;
  }

  public long of(String owner) {
    return byOwner.getOrDefault(owner, 0L);
  }

  /** All who use something. */
  public NavigableSet<String> owners() {
    return byOwner.navigableKeySet();
  }

  /** Whether a principal must leave the rest to others. Strangers cannot be told apart. */
  public boolean isUsedUpBy(String owner) {
    return !owner.isEmpty() && of(owner) > 0 && of(owner) >= TIMES_WHAT_IS_FREE * (limit - total);
  }

  /** The owner that uses the most, and of several the first by name. Somebody must use some. */
  public String largest() {
    Map.Entry<String, Long> largest = byOwner.firstEntry();
    for (Map.Entry<String, Long> each : byOwner.entrySet()) {
      largest = each.getValue() > largest.getValue() ? each : largest;
    }
    return largest.getKey();
  }
}
