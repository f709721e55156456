package dev.palisade.kv.state.keys;

import static dev.palisade.kv.state.store.Store.Direction.ASCENDING;

import dev.palisade.kv.state.command.Command.KeyRange;
import dev.palisade.kv.state.command.Command.RangeQuery.Shape;
import dev.palisade.kv.state.command.Keys;
import dev.palisade.kv.state.command.Outcome.KeyValue;
import dev.palisade.kv.state.command.Outcome.RangeResult;
import dev.palisade.kv.state.command.Query;
import dev.palisade.kv.state.command.Query.Answer;
import dev.palisade.kv.state.command.WholeRange;
import dev.palisade.kv.state.keys.ListCounts.Mark;
import dev.palisade.kv.state.keys.ListCounts.Marks;
import dev.palisade.kv.state.keys.RevisionHistory.Resolved;
import dev.palisade.kv.state.store.Store;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads one page of a list. Each page says how many keys remain, and counting them each time would
 * make the cost of a list quadratic. So the first page that a node serves counts them and leaves
 * {@link ListCounts}; later pages at that revision count only up to the next mark. Not thread-safe.
 */
public final class PageReader {
  /** How many rows it passes between two calls of its check. */
  private static final int CHECKED_EVERY = 1_024;

  /** So few keys after a page are counted without marks. */
  private static final int FEW_KEYS = 256;

  private final Store store;
  private final Keyspace keyspace;
  private final RevisionHistory past;
  private final ListCounts counts;
  private final Runnable check;
  private int passed;

  /**
   * @param store has only complete batches
   * @param check is called at regular intervals, and throws to end a long read
   */
  public PageReader(
      Store store, Keyspace keyspace, RevisionHistory past, ListCounts counts, Runnable check) {
    this.store = store;
    this.keyspace = keyspace;
    this.past = past;
    this.counts = counts;
    this.check = check;
  }

  /** Whether this asks for the first keys of a range, without a filter. */
  public static boolean isPage(WholeRange range) {
    return range.limit() > 0
        && range.shape() != Shape.COUNT
        && range.sorting().equals(WholeRange.Sorting.BY_KEY)
        && range.modified().equals(WholeRange.Window.ALL)
        && range.created().equals(WholeRange.Window.ALL)
        && !Keys.isEmpty(range.keys())
        && !Keys.isSingleKey(range.keys());
  }

  /** Answers a query for which {@link #isPage} holds. */
  public Answer answer(Query.Whole query) {
    return switch (past.resolve(query.at())) {
      case Resolved.At(var revision) -> answer(query.range(), revision);
      case Resolved.Unreadable(var reason) -> new Answer.Refused(reason);
    };
  }

  private Answer answer(WholeRange range, long revision) {
    AnswerBudget budget = AnswerBudget.ofRead();
    boolean hasValues = range.shape() == Shape.PAIRS;
    List<KeyValue> pairs = new ArrayList<>();
    try (VersionScan scan =
        revision == past.newest()
            ? keyspace.scan(range.keys(), ASCENDING)
            : past.scan(range.keys(), revision, ASCENDING)) {
      Version next = next(scan);
      for (; next != null && pairs.size() < range.limit(); next = next(scan)) {
        if (!budget.take(next, hasValues ? next.valueBytes() : 0)) {
          return new Answer.Refused(budget.refusal());
        }
        pairs.add(next.pair(hasValues ? scan.valueOf(next) : Version.NO_VALUE));
      }
      long rest =
          next == null
              ? 0
              : count(new KeyRange(next.key(), range.keys().toExclusive()), revision, pairs, scan);
      return new Answer.Ranged(new RangeResult(pairs, pairs.size() + rest, rest > 0), revision);
    }
  }

  /** Counts the keys that follow a page. The scan has just returned the first of them. */
  private long count(KeyRange rest, long revision, List<KeyValue> page, VersionScan scan) {
    Marks marks = counts.find(revision, rest.toExclusive(), rest.from());
    long count;
    if (marks == null) {
      count = 1;
      while (count <= FEW_KEYS && next(scan) != null) {
        count++;
      }
      if (count <= FEW_KEYS) {
        return count;
      }
      marks = new Marks(revision, rest.toExclusive());
      new KeysOfRevision(store, rest, revision, this::pass).forEach(past.newest(), marks::pass);
      counts.keep(marks);
      count = marks.count();
    } else {
      Mark expected = marks.next;
      count =
          expected != null && Arrays.equals(expected.key(), page.getFirst().key())
              ? expected.rest() - page.size()
              : countBy(marks.from(rest.from()), rest.from(), scan);
    }
    marks.next = new Mark(rest.from(), count);
    return count;
  }

  /** Counts from the key that the scan has just returned up to a mark, which knows the rest. */
  private long countBy(@Nullable Mark mark, byte[] first, VersionScan scan) {
    long count = 0;
    byte[] key = first;
    while (mark == null || Arrays.compareUnsigned(key, mark.key()) < 0) {
      count++;
      Version next = next(scan);
      if (next == null) {
        return count;
      }
      key = next.key();
    }
    return count + mark.rest();
  }

  private @Nullable Version next(VersionScan scan) {
    pass();
    return scan.next();
  }

  private void pass() {
    if (++passed % CHECKED_EVERY == 0) {
      check.run();
    }
  }
}
