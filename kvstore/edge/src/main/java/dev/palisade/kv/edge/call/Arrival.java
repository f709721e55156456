package dev.palisade.kv.edge.call;

import dev.palisade.kv.state.command.Outcome;
import dev.palisade.proto.kv.Operation;
import dev.palisade.raft.replica.PendingProposal;
import java.util.List;

/**
 * Operations of one caller that arrived together.
 *
 * @param nowNanos when they arrived, or began again after they had waited for a leader or for room
 * @param firstNanos when they arrived
 * @param proposals collects those of them that are proposed together
 */
public record Arrival(
    long nowNanos, long firstNanos, Reply reply, List<PendingProposal<Outcome>> proposals) {
  private static final long DEFAULT_TIMEOUT_MILLIS = 10_000;

  /** The same arrival, for an operation whose result goes there. */
  public Arrival with(Reply other) {
    return new Arrival(nowNanos, firstNanos, other, proposals);
  }

  /** The time after which nobody waits for this one of them. */
  long deadlineNanos(Operation operation) {
    return firstNanos + timeoutNanos(operation);
  }

  static long timeoutNanos(Operation operation) {
    long millis =
        operation.getTimeoutMillis() == 0
            ? DEFAULT_TIMEOUT_MILLIS
            : Integer.toUnsignedLong(operation.getTimeoutMillis());
    return millis * 1_000_000;
  }
}
