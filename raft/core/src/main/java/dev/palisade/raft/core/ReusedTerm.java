package dev.palisade.raft.core;

import dev.palisade.raft.EntryIds;

/**
 * Whether a follower's entries of the current term come from its leader. If a majority has gone on
 * from older copies, it may have used this term again. Equal ids then prove nothing; only content
 * does, which the driver compares whenever a message carries entries.
 *
 * <p>So a follower that meets a leader, and already has entries of that term, doubts them. It does
 * not acknowledge them or read from them until the leader has sent one such entry, or shows that it
 * had an acknowledgement of one. Where no comparison is possible, the doubt ends at once.
 */
final class ReusedTerm {
  private final ReplicaState state;
  private boolean isSuspected;

  ReusedTerm(ReplicaState state) {
    this.state = state;
    suspect();
  }

  /** The leader is new to this follower, or was silent for long enough to have been replaced. */
  void suspect() {
    isSuspected = state.log().last().term() == state.term();
  }

  void examine(Message.FromLeader message) {
    isSuspected = isSuspected() && !endsDoubt(message);
  }

  boolean isSuspected() {
    return isSuspected && state.log().termAt(state.log().baseIndex()) < state.term();
  }

  /** The log up to here is beyond this doubt. */
  long trustedIndex() {
    LogIndex log = state.log();
    return isSuspected()
        ? log.lastIndexAtOrBefore(log.lastIndex(), state.term() - 1)
        : Long.MAX_VALUE;
  }

  private boolean endsDoubt(Message.FromLeader message) {
    return switch (message) {
      case Message.Append(var term, var base, EntryIds entries, _) ->
          !entries.isEmpty()
              && entries.termAt(entries.lastIndex()) == term
              && state.log().holds(base);
      case Message.Heartbeat heartbeat -> heartbeat.acknowledged().term() == heartbeat.term();
      case Message.InstallSnapshot _ -> true;
      case Message.ReadIndexReply _, Message.TimeoutNow _, Message.Confirmed _ -> false;
    };
  }
}
