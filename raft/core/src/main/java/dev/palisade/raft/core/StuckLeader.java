package dev.palisade.raft.core;

import dev.palisade.raft.NodeId;
import java.util.TreeMap;

/**
 * Tells a follower when to replace a leader that it still hears. A voter whose disk hangs answers
 * heartbeats, so a leader can keep its quorum and yet commit nothing. The follower can do better if
 * it forms a quorum with the voters that miss this leader.
 */
final class StuckLeader {
  private static final int DISK_DEADLINES = 5;
  private static final long NONE = -1;

  private final ReplicaState state;
  private final TreeMap<NodeId, Long> askedNanos = new TreeMap<>();
  private long stuckAtIndex = NONE;
  private long stuckSinceNanos;

  StuckLeader(ReplicaState state) {
    this.state = state;
  }

  /**
   * Notes a request for a pre-vote, and returns whether to campaign.
   *
   * @param acknowledgedIndex what this follower has stored for its leader
   */
  boolean isMissedBy(NodeId asker, long acknowledgedIndex) {
    long now = state.nowNanos();
    if (state.commitIndex() != stuckAtIndex) {
      stuckAtIndex = acknowledgedIndex > state.commitIndex() ? state.commitIndex() : NONE;
      stuckSinceNanos = now;
    }
    long patienceNanos = DISK_DEADLINES * state.config().timeouts().diskNanos();
    askedNanos.values().removeIf(nanos -> now - nanos > patienceNanos / 2);
    askedNanos.put(asker, now);
    askedNanos.put(state.self(), now);
    return now - stuckSinceNanos >= patienceNanos
        && Quorum.reached(state.membership(), node -> askedNanos.containsKey(node) ? 1 : 0) == 1;
  }
}
