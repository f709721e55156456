package dev.palisade.raft.core;

import dev.palisade.raft.EntryId;
import dev.palisade.raft.LogFlag;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * How a replica answers candidates (Ongaro 2014, §3.4, §3.6.1, §9.6). It votes once in a term, and
 * sends its vote only when it is durable, so that it cannot vote twice after a crash.
 */
final class Voting {
  /** A granted vote that is not durable yet. */
  private record Owed(NodeId to, long term, long sequence) {}

  private final ReplicaState state;
  private @Nullable Owed owed;

  Voting(ReplicaState state) {
    this.state = state;
  }

  /**
   * Answers a pre-vote; no state changes. A replica that hears its leader refuses. It does not
   * check whether the candidate is a member, since the candidate may know a later configuration.
   * But it tells a candidate if a committed configuration has retired it.
   *
   * <p>A replica stays silent while it {@link ReplicaState#awaitsSyncs awaits syncs}, so that no
   * new election overtakes a slow one. If its disk hangs, it blocks nobody: it could not vote
   * anyway. With short syncs it still refuses, because its term keeps the candidate from splitting
   * the votes. On slow disks, that term would cost the candidate a sync before its vote.
   */
  void answer(NodeId candidate, Message.PreVote request, boolean hearsLeader) {
    Membership membership = state.membership();
    boolean isRetired = membership.isRetired(candidate) && !membership.isMember(candidate);
    if (isRetired && state.isMembershipCommitted()) {
      EntryId configuration = state.idOfMembership();
      state.send(candidate, new Message.Removed(state.term(), configuration));
    }
    boolean granted =
        !hearsLeader
            && !lacksCommitted(request.lastEntry())
            && request.term() > state.term()
            && request.lastEntry().isAtLeastAsUpToDateAs(state.lastForVotes());
    if (!hearsLeader && !request.lastEntry().isAtLeastAsUpToDateAs(state.log().last())) {
      state.blocksCandidate(true);
    }
    if (!hearsLeader && state.awaitsSyncs() && (granted || !hasShortSyncs())) {
      return;
    }
    if (granted && state.has(LogFlag.OUTDATED)) {
      state.send(candidate, new Message.ConditionalVote(request.term() - 1, true));
      return;
    }
    long term = granted ? request.term() : state.term();
    state.send(candidate, new Message.PreVoteReply(term, granted));
  }

  private boolean lacksCommitted(EntryId last) {
    return last.index() < state.restraint().committedIndex();
  }

  private boolean hasShortSyncs() {
    long nanos = state.durability().usualSyncNanos();
    return nanos > 0 && nanos <= state.config().timeouts().heartbeatNanos();
  }

  /** Answers a vote request of the current term. Returns whether it voted just now. */
  boolean answer(NodeId candidate, Message.Vote request) {
    NodeId vote = state.vote();
    boolean free = vote == null ? state.leaderOfTerm() == null : vote.equals(candidate);
    free &= !lacksCommitted(request.lastEntry());
    if (!free || !request.lastEntry().isAtLeastAsUpToDateAs(state.lastForVotes())) {
      state.send(candidate, new Message.VoteReply(state.term(), false));
      return false;
    }
    if (vote == null) {
      state.voteFor(candidate);
      owed = new Owed(candidate, state.term(), state.durability().nextSequence());
      return true;
    }
    if (state.durability().isHardStateDurable()) {
      state.send(candidate, yes(state.term()));
    }
    return false;
  }

  /**
   * A write has finished, so a vote may be durable now and can be sent. A vote of an earlier term
   * is obsolete.
   */
  void persisted() {
    if (owed == null || !state.durability().isDone(owed.sequence())) {
      return;
    }
    if (owed.term() == state.term()) {
      state.send(owed.to(), yes(owed.term()));
    }
    owed = null;
  }

  private Message yes(long term) {
    return state.has(LogFlag.OUTDATED)
        ? new Message.ConditionalVote(term, false)
        : new Message.VoteReply(term, true);
  }
}
