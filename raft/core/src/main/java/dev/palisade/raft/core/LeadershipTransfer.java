package dev.palisade.raft.core;

import dev.palisade.raft.NodeId;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A leadership transfer in progress (Ongaro 2014, §3.10).
 *
 * @param deadlineNanos when the leader gives up and accepts proposals again
 * @param told whether the leader has asked the target to campaign
 */
record LeadershipTransfer(NodeId to, long deadlineNanos, boolean told) {
  /** The target finishes a write, writes the rest of the log, and answers from its new term. */
  private static final int WRITES = 3;

  private static final int MOST_DISK_DEADLINES = 5;

  /** It may take an election timeout, and a few writes of a majority if the target answers. */
  static LeadershipTransfer begin(ReplicaState state, TreeMap<NodeId, Peer> peers, NodeId to) {
    long deadline = state.nowNanos() + state.electionNanos();
    Peer target = peers.get(to);
    if (target != null && target.isInContact()) {
      long writeNanos =
          -Quorum.reached(state.membership(), node -> -lastWriteNanos(state, peers.get(node)));
      long mostNanos = MOST_DISK_DEADLINES * state.config().timeouts().diskNanos();
      deadline += WRITES * Math.min(writeNanos, mostNanos / WRITES);
    }
    return new LeadershipTransfer(to, deadline, false);
  }

  private static long lastWriteNanos(ReplicaState state, @Nullable Peer peer) {
    if (peer == null) {
      return state.durability().usualSyncNanos();
    }
    return peer.isInContact() ? peer.lastWriteNanos() : Long.MAX_VALUE;
  }
}
