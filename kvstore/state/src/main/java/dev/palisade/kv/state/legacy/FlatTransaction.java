package dev.palisade.kv.state.legacy;

import static java.util.Objects.requireNonNull;

import dev.palisade.kv.state.command.Command.Guard;
import dev.palisade.kv.state.command.Command.KeyRange;
import dev.palisade.kv.state.command.Condition;
import dev.palisade.kv.state.command.LockKeys;
import dev.palisade.kv.state.command.Outcome.KeyValue;
import dev.palisade.kv.state.command.Outcome.RangeResult;
import dev.palisade.kv.state.command.Outcome.Refused;
import dev.palisade.kv.state.command.Protector;
import dev.palisade.kv.state.command.RangeQuery;
import dev.palisade.kv.state.command.Step;
import dev.palisade.kv.state.command.StepResult;
import dev.palisade.kv.state.fence.Protections;
import dev.palisade.kv.state.keys.AnswerBudget;
import dev.palisade.kv.state.keys.Deletion;
import dev.palisade.kv.state.keys.KeyReader;
import dev.palisade.kv.state.keys.Keyspace;
import dev.palisade.kv.state.keys.Version;
import dev.palisade.kv.state.lease.LeasedKeys;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A transaction below feature level 5, unless it is whole. It checks each operation when it reaches
 * it. Later operations see the changes of earlier ones. A put or a deletion by itself is a
 * transaction of one operation. Not thread-safe.
 */
public final class FlatTransaction {
  private final Keyspace keyspace;
  private final Protections protections;
  private final LeasedKeys leased;
  private final KeyReader reader;
  private final AnswerBudget budget;
  private List<StepResult> results = List.of();
  private boolean succeeded;
  private long deleted;
  private long deletedBytes;

  /** Its compares exceed what it may read. */
  private boolean comparesTooMuch;

  public FlatTransaction(
      Keyspace keyspace, Protections protections, LeasedKeys leased, KeyReader reader) {
    this.keyspace = keyspace;
    this.protections = protections;
    this.leased = leased;
    this.reader = reader;
    budget = reader.budget();
  }

  /** The result, once {@link #run} has succeeded. */
  public StepResult.Chosen result() {
    return new StepResult.Chosen(succeeded, results, reader.revision());
  }

  private boolean holds(List<Condition> compares) {
    for (Condition compare : compares) {
      if (!holds((Condition.OfKeys) compare)) {
        return false;
      }
    }
    return true;
  }

  private boolean holds(Condition.OfKeys compare) {
    Version version = keyspace.find(compare.keys().from());
    return switch (compare) {
      case Condition.Value(_, var operator, var value) -> {
        if (version == null) {
          yield operator == Condition.Operator.NOT_EQUAL;
        }
        boolean isOrder =
            operator == Condition.Operator.GREATER || operator == Condition.Operator.LESS;
        if (!isOrder && version.valueBytes() != value.length) {
          yield operator == Condition.Operator.NOT_EQUAL;
        }
        // A value that equals one in the request is already counted there; any other counts as
        // read.
        if (isOrder && !budget.takeCompared(version)) {
          comparesTooMuch = true;
          yield false;
        }
        yield operator.holds(Arrays.compareUnsigned(keyspace.valueOf(version), value));
      }
      case Condition.Number(_, var operator, var field, var number) ->
          operator.holds(Long.compare(numberOf(version, field), number));
    };
  }

  private static long numberOf(@Nullable Version version, Condition.Field field) {
    if (version == null) {
      return 0;
    }
    return switch (field) {
      case VERSION -> version.version();
      case CREATE_REVISION -> version.createRevision();
      case MOD_REVISION -> version.modRevision();
      case LEASE -> throw FlatTxnCodec.notFlat(field);
    };
  }

  /** Runs the operations; returns why not all of them are possible, or null on success. */
  public @Nullable Refused run(Step.Choice root, List<Guard> guards) {
    succeeded = holds(root.conditions());
    List<Step> ops = succeeded ? root.success() : root.failure();
    if (comparesTooMuch) {
      return budget.refusalOfPages();
    }
    results = new ArrayList<>(ops.size());
    for (int i = 0; i < ops.size(); i++) {
      Refused refusal =
          switch (ops.get(i)) {
            case Step.Put put -> put(put, guards);
            case Step.Delete delete -> delete(delete, guards);
            case Step.Get(var key) -> get(key);
            case Step.Range(var query, _) -> range(query);
            default -> throw FlatTxnCodec.notFlat(ops.get(i));
          };
      if (refusal != null) {
        return refusal;
      }
    }
    return null;
  }

  /** No compare of a flat transaction proves a lock. */
  private static boolean passes(KeyRange keys, List<Guard> guards, Protector by) {
    return switch (by) {
      case Protector.Fence(var fence) ->
          guards.stream().anyMatch(each -> each.fence().equals(fence));
      case LockKeys lock -> lock.covers(keys);
    };
  }

  private @Nullable Refused put(Step.Put put, List<Guard> guards) {
    Refused refusal =
        protections.isEmpty()
            ? null
            : protections.missingFor(
                put.key(), by -> passes(KeyRange.ofKey(put.key()), guards, by));
    if (refusal != null) {
      return refusal;
    }
    Version previous = keyspace.find(put.key());
    long lease = requireNonNull(put.lease());
    boolean isAttached = previous != null && previous.lease() == lease;
    if (lease != 0 && !isAttached) {
      refusal = leased.refusalOf(lease, put.key());
      if (refusal != null) {
        return refusal;
      }
    }
    KeyValue shown = null;
    if (put.returnPrevious() && previous != null) {
      if (!budget.take(previous)) {
        return budget.refusalOfPages();
      }
      shown = keyspace.pairOf(previous);
    }
    keyspace.put(put.key(), requireNonNull(put.value()), lease, previous);
    results.add(new StepResult.Put(shown, reader.revision()));
    return null;
  }

  private @Nullable Refused delete(Step.Delete delete, List<Guard> guards) {
    Refused refusal =
        protections.missingFor(delete.range(), by -> passes(delete.range(), guards, by));
    if (refusal != null) {
      return refusal;
    }
    Deletion deletion = new Deletion(keyspace, budget, deleted, deletedBytes);
    refusal = deletion.run(delete.range(), delete.returnPrevious());
    if (refusal != null) {
      return refusal;
    }
    deleted += deletion.deleted();
    deletedBytes += deletion.deletedBytes();
    results.add(new StepResult.Delete(deletion.deleted(), deletion.previous(), reader.revision()));
    return null;
  }

  private @Nullable Refused get(byte[] key) {
    Version version = keyspace.find(key);
    if (version != null && !budget.take(version)) {
      return budget.refusalOfPages();
    }
    results.add(
        new StepResult.Get(version == null ? null : keyspace.pairOf(version), reader.revision()));
    return null;
  }

  private @Nullable Refused range(RangeQuery query) {
    RangeResult result = reader.read(query, reader.revision());
    if (result == null) {
      return budget.refusalOfPages();
    }
    results.add(new StepResult.Range(result, reader.revision(), reader.revision()));
    return null;
  }
}
