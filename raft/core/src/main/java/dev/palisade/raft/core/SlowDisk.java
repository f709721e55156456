package dev.palisade.raft.core;

import dev.palisade.raft.NodeId;
import java.util.Locale;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a leader gives way because a write to its log has passed the disk deadline. It
 * does so only if others can do better: where all disks are slow, an election would only add its
 * own syncs. The less it knows of the others, the longer it waits.
 */
final class SlowDisk {
  /** On equal disks, a write can take several syncs on one node, as when it begins a new file. */
  private static final int MUCH_FASTER = 8;

  /** A single fast voter helps only if it reaches or feeds voters that this leader does not. */
  private static final int DEADLINES_FOR_ONE_VOTER = 5;

  /** The others may acknowledge nothing because this disk does not give their entries back. */
  private static final int DEADLINES_OF_A_HANG = 30;

  private final ReplicaState state;
  private final TreeMap<NodeId, Peer> peers;
  private long checkedNanos = Long.MIN_VALUE;

  SlowDisk(ReplicaState state, TreeMap<NodeId, Peer> peers) {
    this.state = state;
    this.peers = peers;
  }

  /** When to ask next. Once a write is overdue, the leader asks with each heartbeat. */
  long deadlineNanos() {
    return state.diskDeadlineNanos() > checkedNanos ? state.diskDeadlineNanos() : Long.MAX_VALUE;
  }

  /** Why the leader should give way now; null if it should stay. */
  @Nullable String reasonToGiveWay() {
    checkedNanos = state.nowNanos();
    if (!state.isDiskStalled()) {
      return null;
    }
    long ownNanos = state.nowNanos() - state.durability().oldestIssuedNanos();
    String others =
        whoDoesBetter(ownNanos / MUCH_FASTER, ownNanos / state.config().timeouts().diskNanos());
    return others == null
        ? null
        : String.format(
            Locale.ROOT,
            "a write to its log has taken %,d ms, and %s",
            ownNanos / 1_000_000,
            others);
  }

  private @Nullable String whoDoesBetter(long fastNanos, long deadlines) {
    long quorumNanos = -Quorum.reached(state.membership(), node -> -writeNanosOf(node));
    if (quorumNanos <= fastNanos) {
      return "a majority writes much faster";
    }
    if (deadlines >= DEADLINES_FOR_ONE_VOTER
        && state.membership().voters().stream().anyMatch(node -> writeNanosOf(node) <= fastNanos)) {
      return "another voter writes much faster";
    }
    boolean hangs =
        deadlines >= DEADLINES_OF_A_HANG && state.durability().usualSyncNanos() <= fastNanos;
    return hangs && quorumNanos != Long.MAX_VALUE ? "a majority can do without it" : null;
  }

  private long writeNanosOf(NodeId node) {
    Peer peer = peers.get(node);
    return peer == null ? Long.MAX_VALUE : peer.writeNanos();
  }
}
