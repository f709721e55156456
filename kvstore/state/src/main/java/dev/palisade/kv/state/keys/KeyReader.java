package dev.palisade.kv.state.keys;

import static dev.palisade.kv.state.store.Store.Direction.ASCENDING;

import dev.palisade.kv.state.command.Command.Compare.Operator;
import dev.palisade.kv.state.command.Command.KeyRange;
import dev.palisade.kv.state.command.Condition;
import dev.palisade.kv.state.command.Keys;
import dev.palisade.kv.state.command.LockKeys;
import dev.palisade.kv.state.command.Outcome.KeyValue;
import dev.palisade.kv.state.command.Outcome.RangeResult;
import dev.palisade.kv.state.command.Query;
import dev.palisade.kv.state.command.Query.Answer;
import dev.palisade.kv.state.command.WholeRange;
import dev.palisade.kv.state.keys.RevisionHistory.Resolved;
import dev.palisade.kv.state.store.Store;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads keys for one whole range or transaction, within its budget. A single key costs no scan.
 * Once the budget is exceeded, results are incomplete, and the caller must refuse. Not thread-safe.
 */
public final class KeyReader {
  /** How many versions a scan passes between two calls of its check. */
  private static final int CHECKED_EVERY = 1_024;

  private final Keyspace keyspace;
  private final RevisionHistory past;
  private final AnswerBudget budget;
  private final Runnable check;
  private int passed;

  /**
   * @param check is called at regular intervals, and throws to end a long read
   */
  public KeyReader(Keyspace keyspace, RevisionHistory past, AnswerBudget budget, Runnable check) {
    this.keyspace = keyspace;
    this.past = past;
    this.budget = budget;
    this.check = check;
  }

  /** Answers a range that is not part of a transaction. */
  public Answer answer(Query.Whole query) {
    return switch (past.resolve(query.at())) {
      case Resolved.At(var revision) -> {
        RangeResult result = read(query.range(), revision);
        yield result == null
            ? new Answer.Refused(budget.refusal())
            : new Answer.Ranged(result, revision);
      }
      case Resolved.Unreadable(var reason) -> new Answer.Refused(reason);
    };
  }

  /** The revision of the store, including the changes of the current command so far. */
  long revision() {
    return past.newest() + (keyspace.hasChanges() ? 1 : 0);
  }

  Resolved resolve(Query.At at) {
    return at instanceof Query.At.Newest ? new Resolved.At(revision()) : past.resolve(at);
  }

  AnswerBudget budget() {
    return budget;
  }

  /** The newest pair of a key; null if it is absent. */
  @Nullable KeyValue get(byte[] key) {
    Version version = keyspace.find(key);
    return version != null && budget.take(version) ? keyspace.pairOf(version) : null;
  }

  /** Reads a range at a revision that can be read; null if it exceeds the budget. */
  @Nullable RangeResult read(WholeRange range, long atRevision) {
    RangeSelection selection = new RangeSelection(range, keyspace, budget);
    return visit(range.keys(), atRevision, selection.direction(), selection::offer)
        ? selection.result()
        : null;
  }

  /** Whether the condition holds in the newest state. */
  boolean holds(Condition.OfKeys condition) {
    int before = passed;
    if (!visit(condition.keys(), revision(), ASCENDING, version -> holds(condition, version))) {
      return false;
    }
    return passed != before
        || (condition instanceof Condition.Number(_, var operator, _, var number)
            && Transaction.holds(operator, Long.compare(0, number)));
  }

  private boolean holds(Condition.OfKeys condition, Version version) {
    return switch (condition) {
      case Condition.Value value -> holdsForValue(value, version);
      case Condition.Number(_, var operator, var field, var number) ->
          Transaction.holds(operator, Long.compare(numberOf(version, field), number));
    };
  }

  private boolean holdsForValue(Condition.Value condition, Version version) {
    Operator operator = condition.operator();
    boolean isOrder = operator == Operator.GREATER || operator == Operator.LESS;
    if (!isOrder && version.valueBytes() != condition.value().length) {
      return operator == Operator.NOT_EQUAL;
    }
    // One value of the same length as that in the request is already counted there.
    long bytes = isOrder || !Keys.isSingleKey(condition.keys()) ? version.valueBytes() : 0;
    if (!budget.examine(bytes)) {
      return false;
    }
    int order = Arrays.compareUnsigned(keyspace.valueOf(version), condition.value());
    budget.dropped(bytes);
    return Transaction.holds(operator, order);
  }

  private static long numberOf(Version version, Condition.Field field) {
    return switch (field) {
      case VERSION -> version.version();
      case CREATE_REVISION -> version.createRevision();
      case MOD_REVISION -> version.modRevision();
      case LEASE -> version.lease();
    };
  }

  /** Passes on the live versions of a range while the visitor says true; returns whether it did. */
  private boolean visit(
      KeyRange range, long atRevision, Store.Direction direction, Predicate<Version> visitor) {
    boolean isNewest = atRevision == revision();
    if (Keys.isSingleKey(range)) {
      Version version =
          isNewest ? keyspace.find(range.from()) : past.find(range.from(), atRevision);
      // A key of the past comes with its value, whether that is needed or not.
      return version == null || ((isNewest || examineOnce(version)) && pass(version, visitor));
    }
    if (Keys.isEmpty(range)) {
      return true;
    }
    if (!isNewest && budget.limitsWork() && !past.takeHistory(range, budget)) {
      return false;
    }
    try (VersionScan scan =
        isNewest ? keyspace.scan(range, direction) : past.scan(range, atRevision, direction)) {
      for (Version version = scan.next(); version != null; version = scan.next()) {
        if ((isNewest && !budget.takeKey()) || !pass(version, visitor)) {
          return false;
        }
      }
    }
    return true;
  }

  private boolean examineOnce(Version version) {
    return !budget.limitsWork() || budget.examine(version.valueBytes());
  }

  private boolean pass(Version version, Predicate<Version> visitor) {
    if (++passed % CHECKED_EVERY == 0) {
      check.run();
    }
    return visitor.test(version);
  }

  /** The key of a lock that was created first, and of those the lowest; null if it has none. */
  byte @Nullable [] holderOf(LockKeys lock) {
    List<Version> first = new ArrayList<>(1);
    Predicate<Version> keepFirst =
        version -> {
          if (first.isEmpty() || version.createRevision() < first.getFirst().createRevision()) {
            first.clear();
            first.add(version);
          }
          return true;
        };
    boolean isComplete =
        visit(KeyRange.ofKey(lock.key()), revision(), ASCENDING, keepFirst)
            && visit(lock.queue(), revision(), ASCENDING, keepFirst);
    return isComplete && !first.isEmpty() ? first.getFirst().key() : null;
  }
}
