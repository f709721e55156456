package dev.palisade.kv.state.keys;

import dev.palisade.kv.state.command.Command.KeyRange;
import dev.palisade.kv.state.command.Condition;
import dev.palisade.kv.state.command.Condition.Operator;
import dev.palisade.kv.state.command.Dialect;
import dev.palisade.kv.state.command.Keys;
import dev.palisade.kv.state.command.Outcome.KeyValue;
import dev.palisade.kv.state.command.Outcome.RangeResult;
import dev.palisade.kv.state.command.Query;
import dev.palisade.kv.state.command.RangeQuery;
import dev.palisade.kv.state.keys.RevisionHistory.Resolved;
import dev.palisade.kv.state.store.Scratch;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads keys for one query or command, within its budget, with a {@link RangeCursor} for each read.
 * Once the budget is exceeded, results are incomplete, and the caller must refuse. Not thread-safe.
 */
public final class KeyReader {
  private final RangeCursor.Source source;
  private final AnswerBudget budget;

  /** One for each read so far, in order. */
  private final List<RangeCursor> cursors = new ArrayList<>();

  private int reads;

  /** For a log entry, which never pauses. */
  public KeyReader(Keyspace keyspace, RevisionHistory past, AnswerBudget budget) {
    this.budget = budget;
    budget.forEachKey(keyspace.pieces().counter());
    source = new RangeCursor.Source(keyspace, past, budget, new ReadPace(), null);
  }

  /** For a query. */
  public KeyReader(Keyspace keyspace, RevisionHistory past, KnownCounts counts, Deferral deferral) {
    budget = AnswerBudget.ofRead(deferral);
    source = new RangeCursor.Source(keyspace, past, budget, new ReadPace(), counts);
  }

  /**
   * Begins a query, or resumes it on the same state. The caller then asks for the same reads in the
   * same order: those that had ended cost nothing, and the interrupted one continues.
   *
   * @param pause is called at regular intervals, and throws to interrupt the query
   */
  public void resume(Runnable pause) {
    reads = 0;
    source.pace().pauseWith(pause);
  }

  /** The revision of the store, including the changes of the current command so far. */
  public long revision() {
    return source.revision();
  }

  public Resolved resolve(Query.At at) {
    return at instanceof Query.At.Newest ? new Resolved.At(revision()) : source.past().resolve(at);
  }

  /** How many keys it has read so far, including those that it only counted or skipped. */
  public long keysRead() {
    return source.pace().keys();
  }

  public AnswerBudget budget() {
    return budget;
  }

  /** The newest pair of a key; null if it is absent. */
  public @Nullable KeyValue get(byte[] key) {
    return get(key, revision());
  }

  /** The same at a revision that can be read. */
  public @Nullable KeyValue get(byte[] key, long atRevision) {
    RangeResult found = read(RangeQuery.of(KeyRange.ofKey(key)), atRevision);
    return found == null || found.pairs().isEmpty() ? null : found.pairs().getFirst();
  }

  /** The pair of a key at a revision that can be read, or else its last deletion until then. */
  public Query.Answer.LastChanged lastChange(byte[] key, long atRevision) {
    KeyValue live = get(key, atRevision);
    RevisionHistory past = source.past();
    return new Query.Answer.LastChanged(
        live == null ? past.deletion(key, atRevision) : live, atRevision, past.oldest());
  }

  /** Reads a range at a revision that can be read; null if it exceeds the budget. */
  public @Nullable RangeResult read(RangeQuery range, long atRevision) {
    Deferral deferral = budget.deferral();
    RangeResult result = deferral.isDeferred() ? null : cursor(range, atRevision).read();
    if (!deferral.isDeferred()) {
      return result;
    }
    if (source.isInLog()) {
      new RangeCursor(source, range, atRevision).measure();
    }
    return budget.isExceeded() ? null : RangeResult.LEFT_OUT;
  }

  /** Hands this reader over to one that reads deferred pairs. */
  public DeferredPairs inPieces(PairSource pairs, int pieceBytes, Supplier<Scratch> scratch) {
    return new DeferredPairs(source, pairs, pieceBytes, scratch);
  }

  /** Where a later reader finds what {@link #read} would find now. */
  public PairSource sourceOf(RangeQuery range, long atRevision) {
    boolean isUnfinished = atRevision > source.past().newest();
    return new PairSource(
        range, 0, atRevision, isUnfinished ? source.keyspace().nextSub() : PairSource.ALL_CHANGES);
  }

  /**
   * Passes on the newest versions of a range while the visitor says true; returns whether it did.
   */
  public boolean allMatch(KeyRange keys, Predicate<Version> visitor) {
    return cursor(RangeQuery.of(keys), revision()).allMatch(visitor);
  }

  /** Whether the condition holds in the newest state. */
  public boolean holds(Condition.OfKeys condition, Dialect dialect) {
    RangeCursor cursor = cursor(RangeQuery.of(condition.keys()), revision());
    if (!cursor.allMatch(version -> holds(condition, version))) {
      return false;
    }
    return cursor.passed() > 0
        || switch (condition) {
          case Condition.Number(_, var operator, _, var number) ->
              operator.holds(Long.compare(0, number));
          case Condition.Value value ->
              dialect != Dialect.WHOLE && value.operator() == Operator.NOT_EQUAL;
        };
  }

  private boolean holds(Condition.OfKeys condition, Version version) {
    return switch (condition) {
      case Condition.Value value -> holdsForValue(value, version);
      case Condition.Number(_, var operator, var field, var number) ->
          operator.holds(Long.compare(numberOf(version, field), number));
    };
  }

  private boolean holdsForValue(Condition.Value condition, Version version) {
    Operator operator = condition.operator();

    if (!operator.isOrder() && version.valueBytes() != condition.value().length) {
      return operator == Operator.NOT_EQUAL;
    }
    // One value of the same length as that in the request is already counted there.
    long bytes =
        operator.isOrder() || !Keys.isSingleKey(condition.keys()) ? version.valueBytes() : 0;
    if (!budget.examine(bytes)) {
      return false;
    }
    int order = Arrays.compareUnsigned(source.valueOf(version), condition.value());
    budget.dropped(bytes);
    return operator.holds(order);
  }

  private static long numberOf(Version version, Condition.Field field) {
    return switch (field) {
      case VERSION -> version.version();
      case CREATE_REVISION -> version.createRevision();
      case MOD_REVISION -> version.modRevision();
      case LEASE -> version.lease();
    };
  }

  private RangeCursor cursor(RangeQuery range, long atRevision) {
    if (reads == cursors.size()) {
      cursors.add(new RangeCursor(source, range, atRevision));
    }
    return cursors.get(reads++);
  }
}
