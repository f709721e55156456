package dev.palisade.raft.core;

import dev.palisade.raft.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * Asks the others whether it could win an election, before it disturbs them with a new term
 * (pre-vote, Ongaro 2014, §9.6). So a replica that was cut off can return without deposing a
 * leader.
 */
final class PreCandidate implements Role {
  private final ReplicaState state;
  private final Ballot ballot;

  private PreCandidate(ReplicaState state) {
    this.state = state;
    ballot = new Ballot(state);
  }

  /** Asks everyone. If there is no other voter, the election begins at once. */
  static Role begin(ReplicaState state) {
    PreCandidate candidate = new PreCandidate(state);
    candidate.ballot.open(new Message.PreVote(state.term() + 1, state.log().last()));
    return candidate.next();
  }

  @Override
  public Effect.RoleName name() {
    return Effect.RoleName.PRE_CANDIDATE;
  }

  @Override
  public @Nullable NodeId leader() {
    return null;
  }

  @Override
  public boolean hearsLeader() {
    return false;
  }

  @Override
  public long deadlineNanos() {
    return ballot.deadlineNanos();
  }

  @Override
  public void campaignBy(long nanos) {
    ballot.endBy(nanos);
  }

  @Override
  public Role timePassed() {
    return ballot.isOverdue() ? new Follower(state, null).campaign() : this;
  }

  @Override
  public Role answered(NodeId from, Message.Answer answer) {
    if (!(answer instanceof Message.PreVoteReply(var term, var yes))) {
      return this; // This message is for an earlier role in the same term.
    }
    boolean isForAnotherTerm = yes && term != state.term() + 1;
    if (!isForAnotherTerm) {
      ballot.count(from, yes);
    }
    return next();
  }

  @Override
  public Role persisted() {
    return this;
  }

  private Role next() {
    return switch (ballot.result()) {
      case PENDING -> this;
      case WON -> Candidate.begin(state, Candidate.Cause.TIMEOUT);
      case LOST -> new Follower(state, null);
    };
  }
}
