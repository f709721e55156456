package dev.palisade.kv.state.keys;

import dev.palisade.kv.state.command.Command.Compare;
import dev.palisade.kv.state.command.Command.Guard;
import dev.palisade.kv.state.command.Command.TxnOp;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.kv.state.command.Outcome.Invalid;
import dev.palisade.kv.state.command.Outcome.KeyValue;
import dev.palisade.kv.state.command.Outcome.RangeResult;
import dev.palisade.kv.state.command.Outcome.Refused;
import dev.palisade.kv.state.command.Outcome.TxnResult;
import dev.palisade.kv.state.command.RangeQuery;
import dev.palisade.kv.state.fence.Protections;
import dev.palisade.kv.state.lease.LeasedKeys;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * One transaction: compares, then one of two lists of operations. Later operations see the changes
 * of earlier ones. A put or a deletion by itself is a transaction of one operation. Not
 * thread-safe.
 */
public final class Transaction {
  private final Keyspace keyspace;
  private final Protections protections;
  private final LeasedKeys leased;
  private final KeyReader reader;
  private final AnswerBudget budget;
  private List<TxnResult> results = List.of();
  private long deleted;
  private long deletedBytes;

  /** Its compares exceed what it may read. */
  private boolean comparesTooMuch;

  public Transaction(
      Keyspace keyspace, Protections protections, LeasedKeys leased, KeyReader reader) {
    this.keyspace = keyspace;
    this.protections = protections;
    this.leased = leased;
    this.reader = reader;
    budget = reader.budget();
  }

  /** The results, one for each operation that ran. */
  public List<TxnResult> results() {
    return results;
  }

  public boolean holds(List<Compare> compares) {
    for (Compare compare : compares) {
      if (!holds(compare)) {
        return false;
      }
    }
    return true;
  }

  private boolean holds(Compare compare) {
    Version version = keyspace.find(compare.key());
    return switch (compare) {
      case Compare.Value(var key, var operator, var value) -> {
        if (version == null) {
          yield operator == Compare.Operator.NOT_EQUAL;
        }
        boolean isOrder = operator == Compare.Operator.GREATER || operator == Compare.Operator.LESS;
        if (!isOrder && version.valueBytes() != value.length) {
          yield operator == Compare.Operator.NOT_EQUAL;
        }
        // A value that equals one in the request is already counted there; any other counts as
        // read.
        if (isOrder && !budget.takeCompared(version)) {
          comparesTooMuch = true;
          yield false;
        }
        yield holds(operator, Arrays.compareUnsigned(keyspace.valueOf(version), value));
      }
      case Compare.Number(var key, var operator, var field, var number) ->
          holds(operator, Long.compare(numberOf(version, field), number));
    };
  }

  static boolean holds(Compare.Operator operator, int order) {
    return switch (operator) {
      case EQUAL -> order == 0;
      case NOT_EQUAL -> order != 0;
      case GREATER -> order > 0;
      case LESS -> order < 0;
    };
  }

  private static long numberOf(@Nullable Version version, Compare.Field field) {
    if (version == null) {
      return 0;
    }
    return switch (field) {
      case VERSION -> version.version();
      case CREATE_REVISION -> version.createRevision();
      case MOD_REVISION -> version.modRevision();
    };
  }

  /** Runs the operations; returns why not all of them are possible, or null on success. */
  public @Nullable Refused run(List<TxnOp> ops, List<Guard> guards) {
    if (comparesTooMuch) {
      return tooMuch();
    }
    results = new ArrayList<>(ops.size());
    for (int i = 0; i < ops.size(); i++) {
      Refused refusal =
          switch (ops.get(i)) {
            case TxnOp.Put put -> put(put, guards);
            case TxnOp.Delete delete -> delete(delete, guards);
            case TxnOp.Get(var key) -> get(key);
            case TxnOp.Range(var query) -> range(query);
          };
      if (refusal != null) {
        return refusal;
      }
    }
    return null;
  }

  private @Nullable Refused put(TxnOp.Put put, List<Guard> guards) {
    Refused refusal = protections.missingFor(put.key(), guards);
    if (refusal != null) {
      return refusal;
    }
    Version previous = keyspace.find(put.key());
    boolean isAttached = previous != null && previous.lease() == put.lease();
    if (put.lease() != 0 && !isAttached) {
      refusal = leased.refusalOf(put.lease(), put.key());
      if (refusal != null) {
        return refusal;
      }
    }
    KeyValue shown = null;
    if (put.returnPrevious() && previous != null) {
      if (!budget.take(previous)) {
        return tooMuch();
      }
      shown = keyspace.pairOf(previous);
    }
    keyspace.put(put.key(), put.value(), put.lease(), previous);
    results.add(new TxnResult.Put(shown));
    return null;
  }

  private @Nullable Refused delete(TxnOp.Delete delete, List<Guard> guards) {
    Refused refusal = protections.missingFor(delete.range(), guards);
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
    results.add(new TxnResult.Delete(deletion.deleted(), deletion.previous()));
    return null;
  }

  private @Nullable Refused get(byte[] key) {
    Version version = keyspace.find(key);
    if (version != null && !budget.take(version)) {
      return tooMuch();
    }
    results.add(new TxnResult.Get(version == null ? null : keyspace.pairOf(version)));
    return null;
  }

  private @Nullable Refused range(RangeQuery query) {
    RangeResult result = reader.read(query, reader.revision());
    if (result == null) {
      return tooMuch();
    }
    results.add(new TxnResult.Range(result));
    return null;
  }

  private Invalid tooMuch() {
    return new Invalid(
        String.format(
            Locale.ROOT,
            "the answer exceeds %,d bytes, or its ranges read more than %,d keys; read less at"
                + " once, outside of a transaction, or without previous values",
            budget.limitBytes(),
            Limits.TXN_RANGE_KEYS));
  }
}
