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

  /** Its election in the current term, which late votes may still win; null if there is none. */
  private final @Nullable Candidate undecided;

  private long deadlineNanos;

  private PreCandidate(ReplicaState state, @Nullable Candidate undecided) {
    this.state = state;
    this.undecided = undecided;
    ballot = new Ballot(state);
    deadlineNanos = state.drawElectionDeadlineNanos();
  }

  /** Asks everyone. If there is no other voter, the election begins at once. */
  static Role begin(ReplicaState state) {
    return new PreCandidate(state, null).ask();
  }

  /** A ballot has run out, so the replica begins again if it still may. */
  static Role again(ReplicaState state, @Nullable Candidate undecided) {
    Follower follower = new Follower(state, null);
    return state.mayCampaign() ? new PreCandidate(state, undecided).ask() : follower;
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
    return deadlineNanos;
  }

  @Override
  public void campaignBy(long nanos) {
    deadlineNanos = Math.min(deadlineNanos, nanos);
  }

  @Override
  public Role timePassed() {
    return state.nowNanos() < deadlineNanos ? this : again(state, undecided);
  }

  @Override
  public Role answered(NodeId from, Message.Answer answer) {
    if (undecided != null && undecided.answered(from, answer) instanceof Leader leader) {
      return leader;
    }
    if (answer instanceof Message.ConditionalVote vote && vote.isPreVote()) {
      ballot.countConditional(from);
      return next();
    }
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

  private Role ask() {
    ballot.open(new Message.PreVote(state.term() + 1, state.log().last()));
    return next();
  }

  private Role next() {
    return switch (ballot.result()) {
      case PENDING -> this;
      case WON -> Candidate.begin(state, Candidate.Cause.TIMEOUT);
      case LOST -> new Follower(state, null);
    };
  }
}
