package dev.palisade.raft.replica.health;

import dev.palisade.raft.Eviction;
import dev.palisade.raft.NodeId;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides what a leader does next for an {@link Eviction}. Not thread-safe.
 *
 * <p>F1: a node calls the fence command only after it is on record as the caller. The algorithm
 * accepts that record only once the removal is committed, so a node that may still vote is never
 * stopped. F2: a later leader leaves the call to the caller on record, unless that call has failed
 * or has had no known result for longer than a call can take.
 */
public final class FencePolicy {
  /** How the latest call of the caller on record ended. */
  public enum Result {
    /** It has not begun, still runs, or its node cannot be asked. */
    UNKNOWN,
    FAILED,
    SUCCEEDED
  }

  /** What to do. */
  public sealed interface Step {
    /** Call the fence command. */
    record Call() implements Step {}

    /** Put this in the place of the eviction. */
    record Write(Eviction next) implements Step {}
  }

  /** Since when this node has waited for the call of another one. */
  private record Waiting(NodeId caller, long sinceNanos) {}

  private final NodeId self;
  private final long patienceNanos;
  private final TreeMap<NodeId, Waiting> waiting = new TreeMap<>();

  /**
   * @param patienceNanos more than a call may take
   */
  public FencePolicy(NodeId self, long patienceNanos) {
    this.self = self;
    this.patienceNanos = patienceNanos;
  }

  /**
   * The next step; null for none now.
   *
   * @param unusedNumber higher than the number of every eviction so far
   */
  public @Nullable Step next(Eviction eviction, Result result, long unusedNumber, long nowNanos) {
    NodeId caller = eviction.caller();
    if (eviction.isStopped()) {
      return null;
    }
    if (caller == null) {
      return new Step.Write(eviction.calledBy(self, unusedNumber)); // Keeps F1.
    }
    if (result == Result.SUCCEEDED) {
      return new Step.Write(eviction.stopped());
    }
    if (caller.equals(self)) {
      waiting.remove(eviction.node());
      return new Step.Call();
    }
    return result == Result.FAILED || isOverdue(eviction.node(), caller, nowNanos)
        ? new Step.Write(eviction.calledBy(self, unusedNumber))
        : null; // Keeps F2.
  }

  private boolean isOverdue(NodeId node, NodeId caller, long nowNanos) {
    Waiting since = waiting.get(node);
    if (since == null || !since.caller().equals(caller)) {
      since = new Waiting(caller, nowNanos);
      waiting.put(node, since);
    }
    return nowNanos - since.sinceNanos() >= patienceNanos;
  }
}
