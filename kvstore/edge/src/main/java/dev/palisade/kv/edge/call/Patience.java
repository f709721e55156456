package dev.palisade.kv.edge.call;

import dev.palisade.kv.edge.wire.WireErrors;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.Operation;

/**
 * How long a caller waits instead of being refused. Clients of etcd never repeat a write, so they
 * must wait where a native client retries.
 *
 * @param sinceNanos when its operation arrived
 * @param roomNanos how long it waits for room
 * @param quorumNanos how long it waits although this node reports no quorum; at most the former
 */
public record Patience(long sinceNanos, long roomNanos, long quorumNanos) {
  /** Of a caller that wants a refusal. */
  public static final Patience NONE = new Patience(0, 0, 0);

  /** A wait ends this early, so that the client learns the reason before its deadline. */
  private static final long MOST_MARGIN_NANOS = 100_000_000;

  /** Of a caller whose operation arrives now. */
  public static Patience of(Operation operation, long quorumNanos, long nowNanos) {
    long timeoutNanos = Arrival.timeoutNanos(operation);
    long roomNanos = timeoutNanos - Math.min(MOST_MARGIN_NANOS, timeoutNanos / 10);
    return new Patience(nowNanos, roomNanos, Math.min(quorumNanos, roomNanos));
  }

  public boolean waits() {
    return roomNanos > 0;
  }

  boolean waitsForRoom(long nowNanos) {
    return waits() && nowNanos - sinceNanos < roomNanos;
  }

  boolean waitsForQuorum(long nowNanos) {
    return waits() && nowNanos - sinceNanos < quorumNanos;
  }

  /** Whether the operation has certainly changed nothing, and waiting can still help. */
  boolean outlasts(Error error, long nowNanos) {
    if (error.getOutcome() != Error.Outcome.REFUSED) {
      return false;
    }
    return switch (error.getCode()) {
      // A full disk or a full table does not drain while a call waits.
      case OVERLOADED ->
          waitsForRoom(nowNanos)
              && !WireErrors.isOutOfSpace(error)
              && !error.getOverloaded().getFinal();
      case NOT_LEADER -> waitsForRoom(nowNanos);
      case NO_QUORUM -> waitsForQuorum(nowNanos);
      default -> false;
    };
  }
}
