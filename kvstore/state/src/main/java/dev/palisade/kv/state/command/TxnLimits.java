package dev.palisade.kv.state.command;

import static dev.palisade.kv.state.command.Limits.first;

import dev.palisade.kv.state.command.Command.Guard;
import dev.palisade.kv.state.command.Command.KeyRange;
import dev.palisade.kv.state.command.Limits.Breach;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Checks a transaction against the {@link Limits}. Not thread-safe. */
final class TxnLimits {
  private final List<Guard> tokens;
  private final boolean isWhole;
  private final RequestLimits sizes;
  private int parts;
  private int fences;
  private int ranges;
  private long bytes;

  private TxnLimits(Command.Txn txn, RequestLimits sizes) {
    this.sizes = sizes;
    tokens = new ArrayList<>(txn.guards());
    isWhole = txn.dialect() == Dialect.WHOLE;
  }

  /** How the transaction exceeds the limits, or null. */
  static @Nullable Breach check(Command.Txn txn, RequestLimits sizes) {
    TxnLimits sum = new TxnLimits(txn, sizes);
    Breach breach = sum.checkChoice(txn.root(), 1);
    breach = first(breach, Limits.tooMany("operations", sum.parts, sizes.parts()));
    breach = first(breach, Limits.tooMany("ranges", sum.ranges, sizes.ranges()));
    breach = first(breach, Limits.tooMany("fences", sum.fences, Limits.TXN_FENCES));
    if (breach == null && sum.bytes > sizes.txnBytes()) {
      return Limits.tooLarge(
          "transaction",
          sum.bytes,
          sizes.txnBytes(),
          "transaction of " + sum.bytes + " bytes; split it");
    }
    return first(breach, Limits.checkGuards(sum.tokens));
  }

  /** The same for one that runs as a read. */
  static @Nullable Breach check(Query.Txn txn, RequestLimits sizes) {
    if (txn.root().changesFences()) {
      return new Breach.Malformed("a transaction that changes a fence cannot run as a read");
    }
    return txn.root().changesKeys()
        ? new Breach.Malformed("a transaction with a put or a deletion cannot run as a read")
        : check(new Command.Txn(txn.root(), List.of(), Dialect.WHOLE), sizes);
  }

  private @Nullable Breach checkChoice(Step.Choice choice, int depth) {
    int longest =
        Math.max(
            choice.conditions().size(), Math.max(choice.success().size(), choice.failure().size()));
    Breach breach =
        first(
            Limits.tooMany("levels", depth, Limits.TXN_DEPTH),
            Limits.tooMany("operations", longest, sizes.operations()));
    parts += choice.conditions().size() + choice.success().size() + choice.failure().size();
    for (int i = 0; breach == null && i < choice.conditions().size(); i++) {
      breach = checkCondition(choice.conditions().get(i));
    }
    for (List<Step> steps : List.of(choice.success(), choice.failure())) {
      for (int i = 0; breach == null && i < steps.size(); i++) {
        breach = checkStep(steps.get(i), depth);
      }
    }
    return breach;
  }

  private @Nullable Breach checkCondition(Condition condition) {
    return switch (condition) {
      case Condition.Value(var keys, _, var value) ->
          first(checkCompared(keys), checkValue(keys.from(), value));
      case Condition.Number number -> checkCompared(number.keys());
      case Condition.Free(var fence) -> checkFence(fence);
      case Condition.Token(var token) -> {
        tokens.add(token);
        yield null;
      }
    };
  }

  private @Nullable Breach checkStep(Step step, int depth) {
    return switch (step) {
      case Step.Put put -> {
        byte[] value = put.value();
        yield first(checkKey(put.key()), value == null ? null : checkValue(put.key(), value));
      }
      case Step.Delete delete -> checkRange(delete.range());
      case Step.Get(var key) -> checkKey(key);
      case Step.Range(var range, var at) ->
          first(checkRange(range.keys()), first(Limits.checkRangeQuery(range), Limits.checkAt(at)));
      case Step.TakeFence take ->
          first(checkFence(take.fence()), Limits.checkHolder(take.holder()));
      case Step.GetFence(var fence) -> checkFence(fence);
      case Step.ReleaseFence(var token) ->
          first(checkFence(token.fence()), Limits.checkGuard(token));
      case Step.Choice choice -> checkChoice(choice, depth + 1);
    };
  }

  /** Only a whole transaction compares ranges, whose bounds may be empty, and count both. */
  private @Nullable Breach checkCompared(KeyRange keys) {
    return isWhole ? checkRange(keys) : checkKey(keys.from());
  }

  private @Nullable Breach checkKey(byte[] key) {
    bytes += key.length;
    return Limits.checkKey(key);
  }

  private @Nullable Breach checkValue(byte[] key, byte[] value) {
    bytes += value.length;
    return Limits.checkValue(key, value, isWhole ? sizes.valueBytes() : sizes.plainValueBytes());
  }

  private @Nullable Breach checkRange(KeyRange range) {
    bytes += Limits.bytesOf(range);
    ranges += Keys.isSingleKey(range) ? 0 : 1;
    return Limits.checkRange(range);
  }

  private @Nullable Breach checkFence(String fence) {
    fences++;
    return Limits.checkFenceName(fence);
  }
}
