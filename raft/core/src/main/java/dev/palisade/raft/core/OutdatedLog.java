package dev.palisade.raft.core;

import dev.palisade.raft.EntryId;
import dev.palisade.raft.LogFlag;

/**
 * How a follower notices that its log is an older copy, and catches up with one leader. It does not
 * know what it has forgotten. It may have voted in a later term, and then must not help this
 * leader. So the leader first asks the other voters, in {@link OutdatedPeers}:
 *
 * <pre>
 *   n3: Heartbeat, acknowledged 9@2, but the log ends at 4@1 -> raises OUTDATED
 *   n3: the flag is durable, next Heartbeat                  -> Send n1 Outdated
 *   n1: n2 has answered a later round                        -> Send n3 Confirmed, last index 11
 *   n3: 11@2 is durable                                      -> lowers OUTDATED
 * </pre>
 *
 * <ul>
 *   <li>O1: until it is confirmed, the follower stores no entry and answers no round.
 *   <li>O2: the leader keeps the evidence until the flag is durable.
 *   <li>O3: while it has the flag, the replica's votes count only if all voters agree; see {@link
 *       Ballot}.
 * </ul>
 */
final class OutdatedLog {
  private static final long NONE = -1;

  private final ReplicaState state;
  private long nonce = NONE;

  /** The leader's last index when it confirmed; it covers all that this replica acknowledged. */
  private long neededIndex = NONE;

  OutdatedLog(ReplicaState state) {
    this.state = state;
  }

  /** Examines a message of the leader before anything else answers it. */
  void examine(Message.FromLeader message) {
    if (message instanceof Message.Heartbeat heartbeat) {
      if (reliesOnMissing(heartbeat) && !isExplainedByDamage(heartbeat.acknowledged())) {
        state.raise(LogFlag.OUTDATED);
      }
    } else if (message instanceof Message.Confirmed(_, var of, var lastIndex) && of == nonce) {
      neededIndex = Math.max(neededIndex, lastIndex);
    }
  }

  /** Whether the leader has an acknowledgement of an entry that is not durable here. */
  boolean reliesOnMissing(Message.Heartbeat heartbeat) {
    EntryId entry = heartbeat.acknowledged();
    return entry.index() > state.durability().durableIndex()
        || (entry.term() > 0
            && entry.index() > state.log().baseIndex()
            && !state.log().holds(entry));
  }

  private boolean isExplainedByDamage(EntryId acknowledged) {
    EntryId lostUpTo = state.lostUpTo();
    return lostUpTo != null && lostUpTo.isAtLeastAsUpToDateAs(acknowledged);
  }

  /** Keeps O1. */
  boolean awaitsConfirmation() {
    return state.has(LogFlag.OUTDATED) && neededIndex == NONE;
  }

  /** The answer to a heartbeat while it {@link #awaitsConfirmation}. */
  Message.Answer request(long round) {
    if (!state.durability().isHardStateDurable()) { // Keeps O2.
      return new Message.HeartbeatReply(state.term(), RaftCore.NO_ROUND);
    }
    if (nonce == NONE) {
      nonce = state.draw(MessageCheck.MAX_NUMBER);
    }
    return new Message.Outdated(state.term(), state.log().idAt(state.commitIndex()), nonce, round);
  }

  /** The log is durable, and known to be the leader's, up to this index. */
  void reached(long index) {
    if (!state.has(LogFlag.OUTDATED) || awaitsConfirmation()) {
      return;
    }
    if (index >= neededIndex && state.log().termAt(index) == state.term()) {
      state.lower(LogFlag.OUTDATED);
    }
  }
}
