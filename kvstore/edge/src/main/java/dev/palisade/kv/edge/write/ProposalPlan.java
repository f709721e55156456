package dev.palisade.kv.edge.write;

import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Command.KeyRange;
import dev.palisade.kv.state.command.Condition;
import dev.palisade.kv.state.command.Keys;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.kv.state.command.Request;
import dev.palisade.kv.state.command.RequestLimits;
import dev.palisade.kv.state.command.Step;
import dev.palisade.kv.state.keys.Deferral;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * Estimates what a mutation may cost every replica. The size of the request says little about that:
 * a short transaction can read megabytes, or ten thousand keys. Most mutations that read have a
 * short answer nevertheless, so the leader first proposes them on the condition that the answer is
 * short. If it is not, the leader proposes the command again once there is room for a long answer.
 *
 * @param countedBytes how much the mutation counts towards the limit of bytes in flight
 * @param readBytes the most that it may read or answer; 0 if it reads nothing
 * @param beginsShort whether a short answer is tried first
 */
record ProposalPlan(Request request, long countedBytes, long readBytes, boolean beginsShort) {
  /** From this size on, a request that reads is not proposed twice. */
  private static final int ONLY_ONCE_BYTES = 64 << 10;

  private static final long PAIR_BYTES =
      Limits.KEY_BYTES + RequestLimits.ORIGINAL.valueBytes() + Limits.PAIR_OVERHEAD_BYTES;

  /**
   * Each operation of a transaction counts at least this much, and one on a range twice as much.
   */
  private static final int OPERATION_BYTES = 512;

  /** Creates the plan for a request of this many bytes. */
  static ProposalPlan of(Request request, int requestBytes) {
    if (!(request.command() instanceof Command.Write write)) {
      return new ProposalPlan(request, requestBytes, 0, false);
    }
    long readBytes = Math.min(readBytes(write.root()), Limits.ANSWER_BYTES);
    int inlineBytes = request.room().inlineBytes();
    boolean takesShort = inlineBytes == Deferral.NEVER || inlineBytes >= Limits.SMALL_ANSWER_BYTES;
    boolean beginsShort = readBytes > 0 && takesShort && requestBytes < ONLY_ONCE_BYTES;
    // It is kept for the second proposal.
    long bytes = beginsShort ? 2L * requestBytes : requestBytes;
    long operations = write instanceof Command.Txn ? operationsOf(write.root()) - 1 : 0;
    return new ProposalPlan(request, bytes + operations * OPERATION_BYTES, readBytes, beginsShort);
  }

  /** Whether it may take effect with a later entry than its first. */
  boolean mayNeedSeveralEntries() {
    return beginsShort || request.command() instanceof Command.Compact;
  }

  /** Whether it deletes a range and returns no pairs: only its work can be long. */
  boolean onlyDeletesRange() {
    return beginsShort
        && request.command() instanceof Command.Write write
        && write.root().conditions().isEmpty()
        && write.root().success().size() == 1
        && write.root().success().getFirst() instanceof Step.Delete delete
        && !delete.returnPrevious();
  }

  /** For such a deletion: one entry, and no room for an answer. */
  ProposalPlan atOnce() {
    return new ProposalPlan(request, countedBytes, 0, false);
  }

  /** The request as it is proposed first. */
  Request first() {
    return beginsShort ? request.shortly() : request;
  }

  static long readBytes(Step step) {
    return switch (step) {
      case Step.Put put -> put.returnPrevious() || put.value() == null ? PAIR_BYTES : 0;
      case Step.Delete delete -> readBytes(delete.range(), delete.returnPrevious());
      case Step.Get _ -> PAIR_BYTES;
      case Step.OfFence _ -> 0;
      case Step.Range range -> readBytes(range.range().keys(), true);
      case Step.Choice choice ->
          sum(choice.conditions(), ProposalPlan::readBytes)
              + Math.max(
                  sum(choice.success(), ProposalPlan::readBytes),
                  sum(choice.failure(), ProposalPlan::readBytes));
    };
  }

  private static long readBytes(Condition condition) {
    return switch (condition) {
      case Condition.Value(var keys, var operator, _) -> readBytes(keys, operator.isOrder());
      case Condition.Number number -> readBytes(number.keys(), false);
      case Condition.Token _, Condition.Free _ -> 0;
    };
  }

  private static <T> long sum(List<T> parts, ToLongFunction<T> cost) {
    long sum = 0;
    for (T part : parts) {
      sum += cost.applyAsLong(part);
    }
    return sum;
  }

  /** The cost of a deletion: finding the keys of a range costs as much as returning them. */
  private static long readBytes(KeyRange range, boolean returnPrevious) {
    if (!Keys.isSingleKey(range)) {
      return Limits.ANSWER_BYTES;
    }
    return returnPrevious ? PAIR_BYTES : 0;
  }

  private static long operationsOf(Step step) {
    return switch (step) {
      case Step.Put _, Step.Get _, Step.OfFence _ -> 1;
      case Step.Delete delete -> Keys.isSingleKey(delete.range()) ? 1 : 2;
      case Step.Range range -> Keys.isSingleKey(range.range().keys()) ? 1 : 2;
      case Step.Choice choice ->
          1
              + choice.conditions().size()
              + Math.max(
                  sum(choice.success(), ProposalPlan::operationsOf),
                  sum(choice.failure(), ProposalPlan::operationsOf));
    };
  }
}
