package dev.palisade.kv.state.keys;

import dev.palisade.kv.state.command.Command.RangeQuery.Shape;
import dev.palisade.kv.state.command.Outcome.KeyValue;
import dev.palisade.kv.state.command.Outcome.RangeResult;
import dev.palisade.kv.state.command.WholeRange;
import dev.palisade.kv.state.command.WholeRange.Order;
import dev.palisade.kv.state.store.Store;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates one {@link WholeRange}, for reads and for transactions: it counts every version that it
 * is offered, and keeps the first ones in the range's order, up to its limit. Values are read only
 * for those, unless they decide the order. Not thread-safe.
 */
final class RangeSelection {
  private final WholeRange range;
  private final Keyspace keyspace;
  private final AnswerBudget budget;

  /** In the order of keys, the versions come as they are answered. */
  private final List<KeyValue> pairs = new ArrayList<>();

  /** In any other order, the best so far; the last of them is on top. */
  private final PriorityQueue<Version> best;

  private long count;
  private long matching;

  RangeSelection(WholeRange range, Keyspace keyspace, AnswerBudget budget) {
    this.range = range;
    this.keyspace = keyspace;
    this.budget = budget;
    best = new PriorityQueue<>(1, (one, other) -> compare(other, one));
  }

  /** The direction of keys in which the versions must be offered. */
  Store.Direction direction() {
    return isSortedBy(Order.KEY) ? range.sorting().direction() : Store.Direction.ASCENDING;
  }

  /** Takes the next live version of the range; returns false if the budget is exceeded. */
  boolean offer(Version version) {
    count++;
    if (range.shape() == Shape.COUNT
        || !range.modified().contains(version.modRevision())
        || !range.created().contains(version.createRevision())) {
      return true;
    }
    matching++;
    return isSortedBy(Order.KEY) ? isBeyondLimit() || answer(version) : rank(version);
  }

  /** The result of all versions that were offered; null if it exceeds the budget. */
  @Nullable RangeResult result() {
    List<Version> ranked = new ArrayList<>(best);
    ranked.sort(this::compare);
    for (Version version : ranked) {
      drop(version);
      if (!answer(version)) {
        return null;
      }
    }
    return new RangeResult(pairs, count, isBeyondLimit());
  }

  private boolean isSortedBy(Order order) {
    return range.sorting().order() == order;
  }

  private boolean isBeyondLimit() {
    return range.limit() > 0 && matching > range.limit();
  }

  private boolean answer(Version version) {
    boolean hasValue = range.shape() == Shape.PAIRS;
    if (!budget.take(version, hasValue ? version.valueBytes() : 0)) {
      return false;
    }
    pairs.add(hasValue ? keyspace.pairOf(version) : version.pair(Version.NO_VALUE));
    return true;
  }

  private boolean rank(Version version) {
    if (isSortedBy(Order.VALUE) && !budget.examine(version.valueBytes())) {
      return false;
    }
    Version ranked =
        isSortedBy(Order.VALUE)
            ? version.withValue(keyspace.valueOf(version))
            : keyspace.lighter(version);
    best.add(ranked);
    if (isBeyondLimit()) {
      drop(best.remove());
    }
    return budget.take(ranked, 0);
  }

  private void drop(Version version) {
    budget.giveBack(version);
    budget.dropped(isSortedBy(Order.VALUE) ? version.valueBytes() : 0);
  }

  private int compare(Version one, Version other) {
    int order =
        switch (range.sorting().order()) {
          case KEY -> Arrays.compareUnsigned(one.key(), other.key());
          case VERSION -> Long.compare(one.version(), other.version());
          case CREATE_REVISION -> Long.compare(one.createRevision(), other.createRevision());
          case MOD_REVISION -> Long.compare(one.modRevision(), other.modRevision());
          case VALUE -> Arrays.compareUnsigned(keyspace.valueOf(one), keyspace.valueOf(other));
        };
    if (order == 0) {
      return Arrays.compareUnsigned(one.key(), other.key());
    }
    return range.sorting().direction() == Store.Direction.ASCENDING ? order : -order;
  }
}
