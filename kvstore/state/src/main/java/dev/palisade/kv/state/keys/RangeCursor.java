package dev.palisade.kv.state.keys;

import dev.palisade.kv.state.command.Command.KeyRange;
import dev.palisade.kv.state.command.Keys;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.kv.state.command.Outcome.KeyValue;
import dev.palisade.kv.state.command.Outcome.RangeResult;
import dev.palisade.kv.state.command.RangeQuery;
import dev.palisade.kv.state.command.RangeQuery.Order;
import dev.palisade.kv.state.command.RangeQuery.Shape;
import dev.palisade.kv.state.store.Store;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates one range at one revision, for pages, streams, compares and transactions. Not
 * thread-safe.
 *
 * <p>C1: it pauses only between two keys. If the pause throws, the same call later continues after
 * the last key; once a call has ended, it repeats its result. C2: between calls, it holds a key and
 * no iterator of the store. C3: what it takes from the budget of a log entry decides the entry's
 * outcome, and must never change.
 */
final class RangeCursor {
  /**
   * What the cursors of one query or command share.
   *
   * @param counts null in a log entry, which passes every key that it counts
   */
  record Source(
      Keyspace keyspace,
      RevisionHistory past,
      AnswerBudget budget,
      ReadPace pace,
      @Nullable KnownCounts counts) {
    /** The revision of the store, including the changes of the current command so far. */
    long revision() {
      return past.newest() + (keyspace.hasChanges() ? 1 : 0);
    }

    boolean isInLog() {
      return counts == null;
    }

    byte[] valueOf(Version version) {
      pace.addBytes(version.valueBytes());
      return keyspace.valueOf(version);
    }
  }

  /** Of values that are read for an answer; a short one costs as much as the least. */
  private static final int BYTES_BETWEEN_PAUSES = 1 << 20;

  private static final int LEAST_VALUE_BYTES = 512;

  private final Source source;
  private final AnswerBudget budget;
  private final RangeQuery query;
  private final long revision;
  private final int beforeSub;

  /** Their values are read last, so an answer that is refused or deferred reads none. */
  private final List<Version> answered = new ArrayList<>();

  private final List<KeyValue> pairs = new ArrayList<>();

  /** In any order but that of keys, the best versions so far; the last of them is on top. */
  private final PriorityQueue<Version> best =
      new PriorityQueue<>(1, (one, other) -> compare(other, one));

  private @Nullable RangeCount count;
  private byte @Nullable [] lastKey;
  private long passed;
  private long measured;
  private long pairBytes;
  private boolean hasMore;

  /** Null until the walk has ended. */
  private @Nullable Boolean hasPassedAll;

  /** The revision must be one that can be read. */
  RangeCursor(Source source, RangeQuery query, long revision) {
    this(source, query, revision, PairSource.ALL_CHANGES);
  }

  /** The same in the middle of a revision; see {@link PairSource#beforeSub}. */
  RangeCursor(Source source, RangeQuery query, long revision, int beforeSub) {
    this.beforeSub = beforeSub;
    this.source = source;
    this.query = query;
    this.revision = revision;
    budget = source.budget();
  }

  /** Answers the query; null if that exceeds the budget, or is deferred. */
  @Nullable RangeResult read() {
    boolean isCount = query.shape() == Shape.COUNT;
    boolean needsWalk =
        !isCount
            || source.isInLog()
            || Keys.isEmpty(query.keys())
            || Keys.isSingleKey(query.keys());
    boolean isAtEnd = needsWalk && allMatch(this::offer);
    if (budget.isExceeded() || !answerBest() || budget.deferral().isDeferred()) {
      return null;
    }
    readValues();
    if (query.isPage() && !isCount) {
      return new RangeResult(pairs, -1, hasMore);
    }
    return new RangeResult(pairs, isAtEnd ? passed : count(), hasMore);
  }

  /**
   * Passes on the live versions while the visitor and the budget agree; returns whether they did.
   */
  boolean allMatch(Predicate<Version> visitor) {
    if (hasPassedAll == null) {
      hasPassedAll = Keys.isSingleKey(query.keys()) ? visitKey(visitor) : visitRest(visitor);
    }
    return hasPassedAll;
  }

  /** In a log entry, takes from the budget at least what a deferred answer will have. */
  void measure() {
    allMatch(version -> query.shape() != Shape.COUNT && (!selects(version) || measure(version)));
  }

  private boolean measure(Version version) {
    return budget.takeDeferred(version, answeredBytes(version))
        && (isSortedBy(Order.KEY)
            ? ++measured != query.limit()
            : budget.takeSorted(ExternalSort.bytesOf(version, query.sorting())));
  }

  /** Whether the windows of the query let it through. */
  boolean selects(Version version) {
    return query.modified().contains(version.modRevision())
        && query.created().contains(version.createRevision());
  }

  /** The version as its answer shows it. The value may still have to be read. */
  Version shaped(Version version) {
    return answeredBytes(version) == 0 ? version.withValue(Version.NO_VALUE) : version;
  }

  /** How many live keys lie behind the cursor. */
  long passed() {
    return passed;
  }

  /** The keys that lie ahead of the cursor. */
  KeyRange rest() {
    KeyRange all = query.keys();
    if (lastKey == null) {
      return all;
    }
    return direction() == Store.Direction.ASCENDING
        ? new KeyRange(Arrays.copyOf(lastKey, lastKey.length + 1), all.toExclusive())
        : new KeyRange(all.from(), lastKey);
  }

  private Store.Direction direction() {
    return isSortedBy(Order.KEY) ? query.direction() : Store.Direction.ASCENDING;
  }

  private boolean isSortedBy(Order order) {
    return query.sorting().order() == order;
  }

  private boolean isNewest() {
    return revision == source.revision() && beforeSub == PairSource.ALL_CHANGES;
  }

  private boolean visitKey(Predicate<Version> visitor) {
    byte[] key = query.keys().from();
    source.pace().nextKey();
    if (isNewest()) {
      Version version = source.keyspace().find(key);
      return version == null || pass(version, visitor);
    }
    // The search loads the versions before and after the revision, even for an absent key.
    source.pace().addBytes(Limits.VALUE_BYTES);
    Version version = source.past().find(key, revision, beforeSub);
    return version == null
        || ((!source.isInLog() || budget.skim(version.valueBytes())) && pass(version, visitor));
  }

  private boolean visitRest(Predicate<Version> visitor) {
    KeyRange rest = rest();
    if (Keys.isEmpty(rest)) {
      return true;
    }
    boolean isNewest = isNewest();
    if (!isNewest && source.isInLog() && !source.past().takeHistory(rest, budget)) {
      return false;
    }
    // Keeps C3: a page pays only for the keys that it answers or counts.
    boolean paysForEachKey = isNewest && !query.isPage();
    try (VersionScan versions =
        isNewest
            ? source.keyspace().scan(rest, direction())
            : source.past().scan(rest, revision, beforeSub, direction())) {

      for (Version version = versions.next(); version != null; version = versions.next()) {
        source.pace().nextKey();
        source.pace().addBytes(isNewest || version.value() == null ? 0 : version.valueBytes());
        if (version.isTombstone()) {
          lastKey = version.key();
        } else if ((paysForEachKey && !budget.takeKey()) || !pass(version, visitor)) {
          return false;
        }
      }
      return true;
    }
  }

  private boolean pass(Version version, Predicate<Version> visitor) {
    if (!visitor.test(version)) {
      return false;
    }
    lastKey = version.key();
    passed++;
    return true;
  }

  /** Returns whether the walk goes on. */
  private boolean offer(Version version) {
    if (query.shape() == Shape.COUNT) {
      return !query.isPage() || budget.takeKey();
    }
    if (!selects(version)) {
      return true;
    }
    if (!isSortedBy(Order.KEY)) {
      return rank(version);
    }
    hasMore = hasMore || endsBefore(version);
    if (hasMore) {
      return source.isInLog() && !query.isPage();
    }
    return (!query.isPage() || budget.takeKey()) && answer(version);
  }

  /** Never before the first pair: a client that continues after the last one must make progress. */
  private boolean endsBefore(Version version) {
    if (answered.isEmpty()) {
      return false;
    }
    int mostBytes = query.extent().mostBytes();
    long bytes = AnswerBudget.bytesOf(version, answeredBytes(version));
    boolean isFull = source.isInLog() ? budget.cutsBefore(bytes) : pairBytes + bytes > mostBytes;
    return answered.size() == query.limit() || (mostBytes > 0 && isFull);
  }

  private int answeredBytes(Version version) {
    return query.shape() == Shape.PAIRS ? version.valueBytes() : 0;
  }

  private boolean answer(Version version) {
    if (!budget.take(version, answeredBytes(version))) {
      return false;
    }
    answered.add(shaped(version));
    pairBytes += AnswerBudget.bytesOf(version, answeredBytes(version));
    return true;
  }

  private void readValues() {
    while (pairs.size() < answered.size()) {

      int end = pairs.size();
      for (long bytes = 0; end < answered.size() && bytes < BYTES_BETWEEN_PAUSES; end++) {
        bytes +=
            answered.get(end).value() == null
                ? Math.max(LEAST_VALUE_BYTES, answered.get(end).valueBytes())
                : 0;
      }
      pairs.addAll(source.keyspace().pairsOf(answered.subList(pairs.size(), end)));
      if (end < answered.size()) {
        source.pace().addRows(ReadPace.ROWS_BETWEEN_PAUSES);
        source.pace().nextRow();
      }
    }
  }

  /** Values are read only for the answer, unless they decide the order. */
  private boolean rank(Version version) {
    if (isSortedBy(Order.VALUE) && !budget.holdSorted(version.valueBytes())) {
      return false;
    }
    best.add(
        isSortedBy(Order.VALUE)
            ? version.withValue(source.valueOf(version))
            : source.keyspace().lighter(version));
    if (query.limit() > 0 && best.size() > query.limit()) {
      hasMore = true;
      drop(best.remove());
    }
    return budget.take(version, 0);
  }

  private boolean answerBest() {
    List<Version> ranked = new ArrayList<>(best);
    ranked.sort(this::compare);
    best.clear();
    for (Version version : ranked) {
      drop(version);
      if (!answer(version) && budget.isExceeded()) {
        return false;
      }
    }
    return true;
  }

  private void drop(Version version) {
    budget.giveBack(version);
    budget.dropped(isSortedBy(Order.VALUE) ? version.valueBytes() : 0);
  }

  private int compare(Version one, Version other) {
    return compare(query.sorting(), one, other);
  }

  /** The order of an answer. If values decide it, both must be loaded. */
  static int compare(RangeQuery.Sorting sorting, Version one, Version other) {
    int order =
        switch (sorting.order()) {
          case KEY -> Arrays.compareUnsigned(one.key(), other.key());
          case VERSION -> Long.compare(one.version(), other.version());
          case CREATE_REVISION -> Long.compare(one.createRevision(), other.createRevision());
          case MOD_REVISION -> Long.compare(one.modRevision(), other.modRevision());
          case VALUE -> Arrays.compareUnsigned(one.value(), other.value());
        };
    if (order == 0) {
      return Arrays.compareUnsigned(one.key(), other.key());
    }
    return sorting.direction() == Store.Direction.ASCENDING ? order : -order;
  }

  private long count() {
    if (count == null) {
      count = new RangeCount(source, query.keys(), revision);
    }
    return count.count(rest(), passed);
  }
}
