package dev.palisade.raft.replica;

import dev.palisade.raft.NodeId;
import dev.palisade.raft.core.Effect.Refusal;

/**
 * One read that waits until it can see the state. Exactly one of the methods that end it is called,
 * once.
 */
public interface PendingRead {
  /** The time after which the read is dropped, in monotonic nanoseconds. */
  long deadlineNanos();

  /**
   * The timestamp as of which it reads; 0 for the newest state. It is ready only once the state has
   * reached that time, so that every read as of it has the same answer.
   */
  default long asOfHlc() {
    return 0;
  }

  /** Whether a follower may serve it, after it has asked its leader for a read index. */
  default boolean acceptsFollower() {
    return false;
  }

  /**
   * Whether none of the entries that the state machine has previewed can change its answer. Then it
   * may become {@link #ready} in the middle of a long entry, or of a backlog. The applying thread
   * asks.
   */
  default boolean mayOvertake() {
    return false;
  }

  /**
   * After the read arrived, a majority confirmed that this node leads in this term; the end
   * follows. Not called for a read that needs no confirmation.
   */
  default void confirmed(NodeId leader, long term) {}

  /**
   * The state machine has applied enough. The applying thread calls this between two batches, so
   * the read sees one consistent state.
   */
  void ready();

  void refused(Refusal reason);

  void expired();

  /**
   * The requested time is too far ahead of this replica's clock.
   *
   * @param aheadMillis by how much it is ahead
   */
  default void aheadOfClock(long aheadMillis) {
    throw new IllegalStateException("a read of the newest state is not ahead of any clock");
  }
}
