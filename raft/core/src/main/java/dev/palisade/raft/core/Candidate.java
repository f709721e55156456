package dev.palisade.raft.core;

import dev.palisade.raft.Invariant;
import dev.palisade.raft.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * Runs an election in a new term. It asks for votes and counts its own only once its term and vote
 * are durable. Otherwise it could vote for another candidate in the same term after a crash.
 *
 * <p>Syncs do not count against its timeout: that begins when its own vote is durable, and voters
 * with disks like its own have had the time for theirs. Slower votes reach it through the {@link
 * PreCandidate} that follows it.
 */
final class Candidate implements Role {
  /** Why the replica campaigns. */
  enum Cause {
    TIMEOUT,
    /** The leader asked for it, so voters must not refuse because they hear a leader. */
    TRANSFER
  }

  private final ReplicaState state;
  private final Cause cause;
  private final Ballot ballot;
  private long timeoutNanos;

  private Candidate(ReplicaState state, Cause cause) {
    this.state = state;
    this.cause = cause;
    ballot = new Ballot(state);
    timeoutNanos = state.drawElectionDeadlineNanos() - state.nowNanos();
  }

  /** Begins a new term; the vote requests follow once the term is durable. */
  static Role begin(ReplicaState state, Cause cause) {
    state.beginCandidacy();
    return new Candidate(state, cause);
  }

  @Override
  public Effect.RoleName name() {
    return Effect.RoleName.CANDIDATE;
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
    return state.votesSyncedNanos() + timeoutNanos;
  }

  @Override
  public void campaignBy(long nanos) {
    timeoutNanos =
        Math.min(timeoutNanos, nanos - Math.min(state.nowNanos(), state.votesSyncedNanos()));
  }

  /** This voter wants another election, so the request for its vote may have been lost. */
  void remind(NodeId voter) {
    if (ballot.isOpen() && state.awaitsSyncs()) {
      state.send(voter, request());
    }
  }

  @Override
  public Role timePassed() {
    return state.nowNanos() < deadlineNanos() ? this : PreCandidate.again(state, this);
  }

  @Override
  public Role persisted() {
    if (ballot.isOpen() || !state.durability().isHardStateDurable()) {
      return this;
    }

    ballot.open(request());
    return next();
  }

  @Override
  public Role answered(NodeId from, Message.Answer answer) {
    Invariant.check(
        !from.equals(state.self()), () -> from + " grants its own vote only once it is durable");
    if (answer instanceof Message.ConditionalVote vote && !vote.isPreVote()) {
      ballot.countConditional(from);
      return next();
    }
    if (!(answer instanceof Message.VoteReply(_, var yes))) {
      return this; // This message is for an earlier role.
    }
    ballot.count(from, yes);
    return next();
  }

  private Message.Vote request() {
    return new Message.Vote(state.term(), state.log().last(), cause == Cause.TRANSFER);
  }

  private Role next() {
    return switch (ballot.result()) {
      case PENDING -> this;
      case WON -> Leader.begin(state, state.nowNanos() - state.durability().hardStateNanos());
      case LOST -> new Follower(state, null);
    };
  }
}
