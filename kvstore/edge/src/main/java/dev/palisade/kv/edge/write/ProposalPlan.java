package dev.palisade.kv.edge.write;

import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Command.Compare;
import dev.palisade.kv.state.command.Command.KeyRange;
import dev.palisade.kv.state.command.Command.TxnOp;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.kv.state.command.Request;
import java.util.Arrays;
import java.util.List;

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
      Limits.KEY_BYTES + Limits.VALUE_BYTES + Limits.PAIR_OVERHEAD_BYTES;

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
      case Command.Compact _,
          Command.Grant _,
          Command.Release _,
          Command.NoteRefusals _,
          Command.DeclareExternal _,
          Command.Protect _,
          Command.Unprotect _,
          Command.OpenSession _,
          Command.CloseSession _,
          Command.ExpireSessions _,
          Command.Freeing _,
          Command.LeaseCommand _,
          Command.LockCommand _,
          Command.AccessCommand _,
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

  /** The cost of a deletion: finding the keys of a range costs as much as returning them. */
  private static long readBytes(KeyRange range, boolean returnPrevious) {
    if (!isOneKey(range)) {
      return Limits.ANSWER_BYTES;
    }
    return returnPrevious ? PAIR_BYTES : 0;
  }

  private static boolean isOneKey(KeyRange range) {
    return Arrays.equals(range.toExclusive(), KeyRange.ofKey(range.from()).toExclusive());
  }

  private static long operationBytes(Command command) {
    if (!(command instanceof Command.Txn txn)) {
      return 0;
    }
    long operations = txn.compares().size();
    operations += Math.max(operations(txn.success()), operations(txn.failure()));
    return operations * OPERATION_BYTES;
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
