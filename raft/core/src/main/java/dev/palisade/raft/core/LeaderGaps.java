package dev.palisade.raft.core;

import dev.palisade.raft.NodeId;
import java.util.TreeSet;
import java.util.function.ToLongFunction;

/**
 * Decides when a leader needs a <em>gap</em>: an entry with the time of day, at which the state
 * machine skips every number that a lost history can have given out. A replica cannot tell a
 * restart from a start on an older copy of its folder, so the leader assumes the worse.
 *
 * <ul>
 *   <li>G1: every term has a gap before its first call. That includes a failover, because the
 *       uncommitted entries of the former leader may return with a copy of its folder.
 *   <li>G2: a voter that has restarted may have forgotten a later leader. So a gap follows, unless
 *       a quorum without such voters confirms this leader afterwards.
 *   <li>G3: a leader that was paused for an election timeout needs a gap too. Calls may reach it
 *       before the news of a restart does.
 *   <li>G4: calls wait until the gap is committed, so that every later term begins above it.
 * </ul>
 */
final class LeaderGaps {
  /** After this many heartbeats without a confirmation, a gap is faster. */
  private static final int MAX_HEARTBEATS_OF_DOUBT = 2;

  private final ReplicaState state;

  /** The voters that have restarted since the last gap or confirmation. */
  private final TreeSet<NodeId> restarted = new TreeSet<>();

  private long restartedInRound;
  private long confirmByNanos;

  /** Keeps G1. */
  private boolean isDue = true;

  private long gapIndex;
  private long gapNanos = Long.MIN_VALUE;

  LeaderGaps(ReplicaState state) {
    this.state = state;
  }

  /**
   * @param heartbeatDueNanos shows for how long the leader has not run
   */
  GapNeed need(long nowNanos, long heartbeatDueNanos) {
    boolean isUnconfirmed = !restarted.isEmpty() && nowNanos >= confirmByNanos;
    if (isDue || isUnconfirmed || wasPaused(nowNanos, heartbeatDueNanos)) {
      return GapNeed.DUE;
    }
    boolean isUncommitted = state.commitIndex() < gapIndex; // Keeps G4.
    return isUncommitted || !restarted.isEmpty() ? GapNeed.WAIT : GapNeed.NONE;
  }

  /** Call this before the next heartbeat hides a pause. */
  void timePassed(long heartbeatDueNanos) {
    isDue |= wasPaused(state.nowNanos(), heartbeatDueNanos);
  }

  /** The last entry of the log is a gap. */
  void proposed() {
    isDue = false;
    restarted.clear();
    gapIndex = state.log().lastIndex();
    gapNanos = state.nowNanos();
  }

  /**
   * Keeps G2.
   *
   * @param round the highest that the leader has sent
   */
  void restarted(NodeId voter, long round) {
    if (restarted.isEmpty()) {
      long heartbeatNanos = state.config().timeouts().heartbeatNanos();
      confirmByNanos = state.nowNanos() + MAX_HEARTBEATS_OF_DOUBT * heartbeatNanos;
    }
    restarted.add(voter);
    restartedInRound = round;
  }

  /** A voter has answered a heartbeat. */
  void answered(ToLongFunction<NodeId> answeredRound) {
    if (restarted.isEmpty()) {
      return;
    }
    long confirmedRound =
        Quorum.reached(
            state.membership(),
            voter -> restarted.contains(voter) ? 0 : answeredRound.applyAsLong(voter));
    if (confirmedRound > restartedInRound) {
      restarted.clear();
    }
  }

  /** Keeps G3. Nobody can have replaced the only member. */
  private boolean wasPaused(long nowNanos, long heartbeatDueNanos) {
    return state.members().size() > 1
        && nowNanos - Math.max(heartbeatDueNanos, gapNanos) >= state.electionNanos();
  }
}
