package dev.palisade.kv.edge.write;

import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Command.Compare;
import dev.palisade.kv.state.command.Command.KeyRange;
import dev.palisade.kv.state.command.Command.TxnOp;
import dev.palisade.kv.state.command.Condition;
import dev.palisade.kv.state.command.Keys;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.kv.state.command.Request;
import dev.palisade.kv.state.command.Step;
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
      Limits.KEY_BYTES + Limits.LARGEST_VALUE_BYTES + Limits.PAIR_OVERHEAD_BYTES;

  /**
   * Each operation of a transaction counts at least this much, and one on a range twice as much.
   */
  private static final int OPERATION_BYTES = 512;

  /** Creates the plan for a request of this many bytes. */
  static ProposalPlan of(Request request, int requestBytes) {
    long readBytes = Math.min(readBytes(request.command()), Limits.ANSWER_BYTES);
    boolean beginsShort = readBytes > 0 && requestBytes < ONLY_ONCE_BYTES;
    // It is kept for the second proposal.
    long bytes = beginsShort ? 2L * requestBytes : requestBytes;
    return new ProposalPlan(
        request, bytes + operationBytes(request.command()), readBytes, beginsShort);
  }

  /** The request as it is proposed first. */
  Request first() {
    return beginsShort ? request.shortly() : request;
  }

  private static long readBytes(Command command) {
    return switch (command) {
      case Command.Put put -> put.returnPrevious() ? PAIR_BYTES : 0;
      case Command.Delete delete -> readBytes(delete.range(), delete.returnPrevious());
      case Command.Txn txn -> {
        long compared = txn.compares().stream().mapToLong(ProposalPlan::readBytes).sum();
        yield compared + Math.max(readBytes(txn.success()), readBytes(txn.failure()));
      }
      case Command.WholeTxn txn -> readBytes(txn.root());
      case Command.Compact _,
          Command.Grant _,
          Command.Release _,
          Command.NoteRefusals _,
          Command.DeclareExternal _,
          Command.Protect _,
          Command.ProtectByLock _,
          Command.Unprotect _,
          Command.OpenSession _,
          Command.CloseSession _,
          Command.ExpireSessions _,
          Command.Freeing _,
          Command.LeaseCommand _,
          Command.LockCommand _,
          Command.AccessCommand _,
          Command.ChangeAccessIf _,
          Command.QuotaCommand _ ->
          0;
    };
  }

  private static long readBytes(Compare compare) {
    boolean isOrder =
        compare.operator() == Compare.Operator.GREATER
            || compare.operator() == Compare.Operator.LESS;
    return isOrder && compare instanceof Compare.Value ? PAIR_BYTES : 0;
  }

  private static long readBytes(List<TxnOp> ops) {
    return ops.stream().mapToLong(ProposalPlan::readBytes).sum();
  }

  private static long readBytes(TxnOp op) {
    return switch (op) {
      case TxnOp.Put put -> put.returnPrevious() ? PAIR_BYTES : 0;
      case TxnOp.Delete delete -> readBytes(delete.range(), delete.returnPrevious());
      case TxnOp.Get _ -> PAIR_BYTES;
      case TxnOp.Range _ -> Limits.ANSWER_BYTES;
    };
  }

  private static long readBytes(Step step) {
    return switch (step) {
      case Step.Put put -> put.returnPrevious() || put.value() == null ? PAIR_BYTES : 0;
      case Step.Delete delete -> readBytes(delete.range(), delete.returnPrevious());
      case Step.Get _ -> PAIR_BYTES;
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
      case Condition.Value(var keys, var operator, _) ->
          readBytes(
              keys, operator == Compare.Operator.GREATER || operator == Compare.Operator.LESS);
      case Condition.Number number -> readBytes(number.keys(), false);
      case Condition.Token _ -> 0;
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
    if (!isOneKey(range)) {
      return Limits.ANSWER_BYTES;
    }
    return returnPrevious ? PAIR_BYTES : 0;
  }

  private static boolean isOneKey(KeyRange range) {
    return Keys.isSingleKey(range);
  }

  private static long operationBytes(Command command) {
    if (command instanceof Command.WholeTxn(var root, _)) {
      return (operationsOf(root) - 1) * OPERATION_BYTES;
    }
    if (!(command instanceof Command.Txn txn)) {
      return 0;
    }
    long operations = txn.compares().size();
    operations += Math.max(operations(txn.success()), operations(txn.failure()));
    return operations * OPERATION_BYTES;
  }

  private static long operationsOf(Step step) {
    return switch (step) {
      case Step.Put _, Step.Get _ -> 1;
      case Step.Delete delete -> isOneKey(delete.range()) ? 1 : 2;
      case Step.Range range -> isOneKey(range.range().keys()) ? 1 : 2;
      case Step.Choice choice ->
          1
              + choice.conditions().size()
              + Math.max(
                  sum(choice.success(), ProposalPlan::operationsOf),
                  sum(choice.failure(), ProposalPlan::operationsOf));
    };
  }

  private static long operations(List<TxnOp> ops) {
    long ranges =
        ops.stream()
            .filter(
                op ->
                    op instanceof TxnOp.Range
                        || (op instanceof TxnOp.Delete delete && !isOneKey(delete.range())))
            .count();
    return ops.size() + ranges;
  }
}
