package dev.palisade.raft.core;

import dev.palisade.raft.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * The current role of a replica, with the state that only this role needs. Each method returns the
 * role afterwards, usually the same one.
 *
 * <pre>
 *        no leader heard, or gone          pre-votes won           votes won
 *   Follower ------------------> PreCandidate ---------> Candidate ---------> Leader
 *      ^  |                           |                      |                  |
 *      |  +--- TimeoutNow ------------+--------------------->|                  |
 *      +------ a leader or a later term is seen, or the election is lost -------+
 *      +------ no quorum heard, or others write faster: only a leader ----------+
 * </pre>
 */
sealed interface Role permits Follower, PreCandidate, Candidate, Leader {
  Effect.RoleName name();

  /** The current leader, if known. */
  @Nullable NodeId leader();

  /**
   * Whether this replica hears a leader, so that elections of others would only disrupt the
   * cluster.
   */
  boolean hearsLeader();

  /** When {@link #timePassed} is due. */
  long deadlineNanos();

  Role timePassed();

  /**
   * An answer to this replica arrived. It belongs to the current term; answers to pre-votes may
   * belong to another.
   */
  Role answered(NodeId from, Message.Answer answer);

  /** More became durable. */
  Role persisted();

  /** Campaigns at this time at the latest, unless it leads or hears a leader by then. */
  default void campaignBy(long nanos) {}

  /** This role ends because of another replica's term or leadership. */
  default void end() {}
}
