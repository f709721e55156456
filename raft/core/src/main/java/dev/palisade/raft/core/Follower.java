package dev.palisade.raft.core;

import dev.palisade.raft.EntryId;
import dev.palisade.raft.EntryIds;
import dev.palisade.raft.Invariant;
import dev.palisade.raft.LogFlag;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.Snapshot;
import org.jspecify.annotations.Nullable;

/**
 * Appends the leader's entries and acknowledges them once they are durable; campaigns when it hears
 * no leader. Learners are followers that never campaign.
 *
 * <p>A hint that the leader's process has ended ({@link Event.PeerGone}) shortens the wait: this
 * follower no longer claims to hear its leader, and after a short pause it asks for pre-votes. Any
 * later message of the leader cancels the hint. The hint alone decides nothing: a new term needs
 * pre-votes of a majority, and a voter that still hears the leader refuses. If the hint were wrong
 * on all followers at once, they would replace a healthy leader, as lost messages can do as well.
 * No rule about votes, terms and logs depends on it.
 */
final class Follower implements Role {
  /** A leader sends more than heartbeats to a follower that lacks committed entries. */
  private static final long ONLY_HEARTBEATS_NANOS = 10_000_000_000L;

  private final ReplicaState state;
  private final @Nullable NodeId leader;
  private final StuckLeader stuck;
  private final OutdatedLog outdated;
  private final ReusedTerm reusedTerm;
  private long heardNanos;
  private long deadlineNanos;

  /**
   * There is evidence that the leader's process has ended, and the leader has sent nothing since.
   */
  private boolean isLeaderGone;

  /** Once for each silence, so that a process that is always late still campaigns. */
  private boolean hasWaitedAgain;

  /** Its timeout begins anew when the votes are durable, since the candidate must wait for them. */
  private boolean awaitsOwnVote;

  /**
   * The log up to here is known to be a prefix of this leader's: never beyond the last index. Every
   * later leader's log contains all committed entries (leader completeness, Ongaro 2014, §3.6.3).
   */
  private long verifiedIndex;

  /** The leader does not know yet that some verified entries are durable. */
  private boolean owesReply;

  /** What this replica last reported to this leader as durable; the message may have been lost. */
  private long acknowledgedIndex;

  /** The leader's commit index, as it said last with its entries. */
  private long announcedIndex;

  private long announcedNanos;

  /** A follower that waits for its leader, or for any. */
  Follower(ReplicaState state, @Nullable NodeId leader) {
    this.state = state;
    this.leader = leader;
    stuck = new StuckLeader(state);
    outdated = new OutdatedLog(state);
    reusedTerm = new ReusedTerm(state);
    heardNanos = state.nowNanos();
    announcedNanos = state.nowNanos();
    deadlineNanos = state.drawElectionDeadlineNanos();
    verifiedIndex = state.commitIndex();
    awaitsOwnVote =
        leader == null && state.vote() != null && !state.durability().isHardStateDurable();
  }

  @Override
  public Effect.RoleName name() {
    return Effect.RoleName.FOLLOWER;
  }

  @Override
  public @Nullable NodeId leader() {
    return leader;
  }

  @Override
  public boolean hearsLeader() {
    long silence = state.nowNanos() - heardNanos;
    return leader != null && !isLeaderGone && silence < state.electionNanos();
  }

  /** What the leader has committed, as far as this follower knows. */
  long announcedCommitIndex() {
    return Math.max(announcedIndex, state.commitIndex());
  }

  private void announced(long commitIndex) {
    announcedIndex = commitIndex;
    announcedNanos = state.nowNanos();
  }

  @Override
  public long deadlineNanos() {
    return deadlineNanos;
  }

  @Override
  public void campaignBy(long nanos) {
    deadlineNanos = Math.min(deadlineNanos, nanos);
    hasWaitedAgain = true; // Another voter has missed the leader too.
  }

  @Override
  public Role timePassed() {
    if (state.nowNanos() < deadlineNanos) {
      return this;
    }
    if (leader != null
        && !isLeaderGone
        && !hasWaitedAgain
        && state.standstillNanos(deadlineNanos) > 0) {
      // Its messages may wait in the socket, or it stood still with this machine.
      hasWaitedAgain = true;
      deadlineNanos = state.nowNanos() + state.electionNanos() / 2;
      return this;
    }
    return new Follower(state, null).campaign();
  }

  /**
   * A hint says that a peer's process has ended. A follower reacts only if the peer is its leader.
   */
  void peerGone(NodeId peer) {
    if (!peer.equals(leader) || isLeaderGone) {
      return;
    }
    isLeaderGone = true;
    deadlineNanos = Math.min(deadlineNanos, CampaignDelay.drawDeadlineNanos(state, peer));
  }

  /** Campaigns, unless this replica may not lead. */
  Role campaign() {
    return state.mayCampaign() ? PreCandidate.begin(state) : this;
  }

  /** Another replica has asked for a pre-vote. Such requests stand in for this one's own. */
  Role preVoteAsked(NodeId asker) {
    return hearsLeader() && stuck.isMissedBy(asker, acknowledgedIndex) && state.mayCampaign()
        ? Candidate.begin(state, Candidate.Cause.TIMEOUT)
        : this;
  }

  /** Call this before {@link #hear}, and before anything else answers the leader. */
  void examine(Message.FromLeader message) {
    outdated.examine(message);
    if (state.nowNanos() - heardNanos >= state.config().timeouts().electionNanos()) {
      reusedTerm.suspect();
    }
    reusedTerm.examine(message);
  }

  /** Whether the leader's read index may stand for a state of this replica. */
  boolean trustsOwnEntries() {
    return !reusedTerm.isSuspected();
  }

  /** A message of this follower's current leader. */
  Role hear(Message.FromLeader message) {
    heardNanos = state.nowNanos();
    deadlineNanos = state.drawElectionDeadlineNanos();
    isLeaderGone = false;
    hasWaitedAgain = false;
    state.blocksCandidate(false);
    if (outdated.awaitsConfirmation()) {
      if (message instanceof Message.Heartbeat heartbeat) {
        reply(outdated.request(heartbeat.round()));
      }
      return this;
    }
    return switch (message) {
      case Message.Append append -> {
        announced(append.commitIndex());
        append(append);
        yield this;
      }
      case Message.Heartbeat heartbeat -> {
        heartbeat(heartbeat);
        if (state.nowNanos() - announcedNanos > ONLY_HEARTBEATS_NANOS) {
          // Nothing is missing here, whatever was said before.
          announcedIndex = heartbeat.commitIndex();
        }
        reply(new Message.HeartbeatReply(state.term(), heartbeat.round()));
        yield this;
      }
      case Message.InstallSnapshot(_, var snapshot) -> {
        announced(Math.max(announcedIndex, snapshot.index()));
        offered(snapshot);
        yield this;
      }
      case Message.ReadIndexReply(_, _, var readIndex) -> {
        state.commitTo(Math.min(readIndex, verifiedIndex));
        yield this;
      }
      case Message.TimeoutNow _ -> campaignAtOnce();
      case Message.Confirmed _ -> this;
    };
  }

  @Override
  public Role answered(NodeId from, Message.Answer answer) {
    return this; // This message is for an earlier role in the same term.
  }

  @Override
  public Role persisted() {
    if (awaitsOwnVote && state.durability().isHardStateDurable()) {
      awaitsOwnVote = false;
      deadlineNanos += state.votesSyncedNanos() - heardNanos;
    }
    if (owesReply && state.durability().isHardStateDurable() && !outdated.awaitsConfirmation()) {
      acknowledge();
    }
    return this;
  }

  /** A snapshot has replaced the log. */
  void installed(Snapshot snapshot) {
    verified(snapshot.index(), snapshot.index());
  }

  private void append(Message.Append append) {
    if (state.snapshots().isInstalling()) {
      return; // A snapshot is about to replace the log.
    }
    EntryId base = append.base();
    EntryIds entries = append.entries();
    if (base.index() >= state.log().baseIndex() && !state.log().holds(base)) {
      tellLoss(base.index());
      reply(new Message.AppendRefused(state.term(), base, hintFor(base)));
      return;
    }
    if (base.index() > reusedTerm.trustedIndex()) {
      // The leader goes back, and sends entries that can be compared.
      EntryId trusted = state.log().idAt(reusedTerm.trustedIndex());
      reply(new Message.AppendRefused(state.term(), base, trusted));
      return;
    }
    if (isOnlyCommitNotice(append)) {
      state.commitTo(Math.min(append.commitIndex(), verifiedIndex));
      return;
    }
    long conflict = firstConflict(entries);
    long fixedIndex = Math.max(verifiedIndex, state.knownCommitIndex());
    if (conflict <= Math.min(fixedIndex, state.log().lastIndex())) {
      // The log up to there is committed, or comes from this leader.
      String why = "the leader sent another entry at index %d, but this log is verified up to %d";
      refuse(why.formatted(conflict, fixedIndex));
      return;
    }
    take(entries, conflict);
    verified(Math.max(base.index(), entries.lastIndex()), append.commitIndex());
  }

  /**
   * Whether the message only commits entries here. Then it needs no answer. If the acknowledgement
   * was lost, the leader asks again with the next heartbeat; the same message then commits nothing,
   * and gets an answer.
   */
  private boolean isOnlyCommitNotice(Message.Append append) {
    return append.entries().isEmpty()
        && append.base().index() <= acknowledgedIndex
        && Math.min(append.commitIndex(), verifiedIndex) > state.commitIndex();
  }

  /**
   * The leader offers a snapshot, since its log no longer contains the entries that this follower
   * needs.
   */
  private void offered(Snapshot snapshot) {
    if (leader != null && state.snapshots().isNews(snapshot)) {
      state.snapshots().offered(leader, snapshot);
    } else if (state.log().holds(snapshot.lastIncluded())) {
      verified(snapshot.index(), snapshot.index());
    } else {
      verified(state.commitIndex(), state.commitIndex()); // An older one never replaces this state.
    }
  }

  private void verified(long toIndex, long commitIndex) {
    verifiedIndex = Math.max(verifiedIndex, toIndex);
    state.commitTo(Math.min(commitIndex, verifiedIndex));
    owesReply = true;
    if (state.durability().isHardStateDurable()
        && durableOfVerified() == verifiedIndex
        && !outdated.awaitsConfirmation()) {
      acknowledge(); // No pending write will trigger the answer.
    }
  }

  /**
   * The first of these indexes at which the log has no entry or a different one; the index after
   * them if it has all.
   */
  private long firstConflict(EntryIds entries) {
    LogIndex log = state.log();
    long from = Math.max(entries.firstIndex(), log.baseIndex() + 1);
    while (from < entries.toExclusive()
        && from <= log.lastIndex()
        && log.termAt(from) == entries.termAt(from)) {
      from++;
    }
    return from < entries.toExclusive() ? from : Long.MAX_VALUE;
  }

  /** Appends the entries from {@code from} on, and replaces conflicting ones. */
  private void take(EntryIds entries, long from) {
    LogIndex log = state.log();
    if (from >= entries.toExclusive()) {
      return; // Late or repeated; what follows may also be this leader's.
    }
    if (from <= log.lastIndex()) {
      Invariant.check(
          from > verifiedIndex,
          "a leader never replaces its own entries: replaced from %d, verified index %d",
          from,
          verifiedIndex);
      state.truncateFrom(from);
    }
    state.append(entries.range(from, entries.toExclusive()));
  }

  /**
   * Tells the leader how much of the verified log is durable. Term and vote must be durable as
   * well: after a crash, this replica must not follow an earlier leader, which could undo
   * acknowledged entries.
   */
  private void acknowledge() {
    long durable = durableOfVerified();
    owesReply = durable < verifiedIndex;
    acknowledgedIndex = Math.min(durable, reusedTerm.trustedIndex());
    reply(new Message.AppendReply(state.term(), acknowledgedIndex, state.isPatient()));
    outdated.reached(durable);
  }

  private long durableOfVerified() {
    return Math.min(state.durability().durableIndex(), verifiedIndex);
  }

  /**
   * The last entry that can match at or before {@code base}: this log does not have a later one,
   * and one of a later term cannot be in a log that has {@code base} (Ongaro 2014, §3.5).
   */
  private EntryId hintFor(EntryId base) {
    LogIndex log = state.log();
    long index = log.lastIndexAtOrBefore(base.index(), base.term());
    return log.idAt(Math.max(index, log.baseIndex()));
  }

  private void heartbeat(Message.Heartbeat heartbeat) {
    long commitIndex = heartbeat.commitIndex();
    if (state.lostUpTo() != null) {
      tellLoss(commitIndex);
      state.commitTo(Math.min(commitIndex, verifiedIndex));
      return;
    }
    if (outdated.reliesOnMissing(heartbeat)) {
      if (state.durability().isHardStateDurable()) {
        reply(new Message.Lost(state.term(), state.log().idAt(state.commitIndex())));
      }
      return;
    }
    // An older copy of this log may have other entries at the acknowledged indexes.
    if (state.log().last().term() == state.term() || state.log().holds(heartbeat.acknowledged())) {
      verifiedIndex = Math.max(verifiedIndex, commitIndex);
    }
    if (!state.has(LogFlag.DIVERGED)) {
      state.commitTo(Math.min(commitIndex, verifiedIndex));
      outdated.reached(durableOfVerified());
    }
  }

  /** Tells the leader if it relies on an entry that this replica lost. */
  private void tellLoss(long countedOn) {
    if (state.lostUpTo() != null && countedOn > durableOfVerified()) {
      reply(new Message.Lost(state.term(), state.log().last()));
    }
  }

  private Role campaignAtOnce() {
    if (state.has(LogFlag.OUTDATED)) {
      return this; // Its own vote would not count.
    }
    return state.mayCampaign() ? Candidate.begin(state, Candidate.Cause.TRANSFER) : this;
  }

  private void refuse(String why) {
    if (leader != null) {
      state.emit(new Effect.MessageRefused(leader, why));
    }
  }

  private void reply(Message.Answer answer) {
    if (leader != null) {
      state.send(leader, answer);
    }
  }
}
