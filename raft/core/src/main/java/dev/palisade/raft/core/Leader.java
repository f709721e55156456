package dev.palisade.raft.core;

import dev.palisade.raft.EntryId;
import dev.palisade.raft.EntryIds;
import dev.palisade.raft.Invariant;
import dev.palisade.raft.LogFlag;
import dev.palisade.raft.Membership;
import dev.palisade.raft.MembershipEntry;
import dev.palisade.raft.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Orders proposals, replicates them and decides what is committed: entries that are durable on a
 * quorum. It counts itself like any other replica. It leads only while it has contact with a
 * quorum, and gives way if its {@link SlowDisk disk is slow} and others can do better.
 */
final class Leader implements Role {
  /** How many election timeouts a new leader may add while it waits for its first answers. */
  private static final int MOST_TIMEOUTS_OF_GRACE = 4;

  private final ReplicaState state;
  private final TreeMap<NodeId, Peer> peers = new TreeMap<>();
  private final ReadRounds reads;
  private final MembershipChanges changes;
  private final SlowDisk disk;
  private final OutdatedPeers outdated;
  private final LeaderGaps gaps;
  private final long firstIndexOfTerm;
  private String whyItEnded = "another node began a later term";
  private @Nullable LeadershipTransfer transfer;
  private long round;
  private long confirmedRound;
  private long heartbeatDueNanos;

  /** It needs no quorum until then, because it is new, or this process did not run for a while. */
  private long excusedUntilNanos = Long.MIN_VALUE;

  private Leader(ReplicaState state) {
    this.state = state;
    reads = new ReadRounds(state);
    changes = new MembershipChanges(state, peers);
    disk = new SlowDisk(state, peers);
    outdated = new OutdatedPeers(state, peers);
    gaps = new LeaderGaps(state);
    firstIndexOfTerm = state.log().lastIndex() + 1;
    heartbeatDueNanos = state.nowNanos() + state.config().timeouts().heartbeatNanos();
    changes.feedMembers(firstIndexOfTerm);
  }

  /**
   * Becomes leader. Its first entry is empty: entries of earlier leaders are committed only
   * together with an entry of this term (Ongaro 2014, §3.6.2). Until then, reads must wait too
   * (§6.4).
   *
   * @param votesNanos how long the votes took; the first answers may take as long
   */
  static Role begin(ReplicaState state, long votesNanos) {
    Invariant.check(state.self().equals(state.vote()), "a leader has voted for itself");
    Leader leader = new Leader(state);
    long timeout = state.config().timeouts().electionNanos();
    leader.excusedUntilNanos =
        state.nowNanos() + timeout + Math.min(votesNanos, MOST_TIMEOUTS_OF_GRACE * timeout);
    state.recogniseLeader(state.self());
    state.lower(LogFlag.OUTDATED); // The voters have checked its log against theirs.
    state.lower(LogFlag.DIVERGED);
    EntryId noOp = new EntryId(leader.firstIndexOfTerm, state.term());
    state.emit(new Effect.CreateNoOp(noOp));
    leader.append(new int[] {state.config().firstStoredBytes()});
    return leader;
  }

  @Override
  public Effect.RoleName name() {
    return Effect.RoleName.LEADER;
  }

  @Override
  public NodeId leader() {
    return state.self();
  }

  @Override
  public boolean hearsLeader() {
    return true;
  }

  // Requests of its own node.

  /** Accepts all of the commands, or refuses all. */
  void propose(int[] storedBytes, List<NodeId> awaitedAt) {
    if (storedBytes.length == 0) {
      throw new IllegalArgumentException("a proposal has at least one command, was empty");
    }
    if (transfer != null) {
      state.emit(new Effect.RefuseProposal(Effect.Refusal.TRANSFERRING));
    } else if (isOverloadedBy(storedBytes)) {
      state.emit(new Effect.RefuseProposal(Effect.Refusal.OVERLOADED));
    } else {
      long firstIndex = state.log().lastIndex() + 1;
      state.emit(new Effect.AcceptProposal(firstIndex, storedBytes.length, state.term()));
      hurry(awaitedAt, firstIndex + storedBytes.length - 1);
      append(storedBytes);
    }
  }

  void read(long readId) {
    reads.add(readId);
    askForReads();
  }

  /**
   * A follower of this term asks for a read index. Its request proves that it knew no later term
   * after its reads had arrived, as the answer to a heartbeat would. So if the two are a quorum, as
   * in a cluster of three, no round is needed.
   */
  void read(NodeId follower, long requestId) {
    Peer peer = peers.get(follower);
    if (peer == null) {
      return;
    }
    peer.hurryForRead();
    boolean areQuorum = isQuorumWith(follower);
    if (areQuorum && state.commitIndex() >= firstIndexOfTerm) {
      state.send(
          follower, new Message.ReadIndexReply(state.term(), requestId, state.commitIndex()));
    } else {
      reads.add(follower, requestId);
      askForReads();
    }
  }

  void transfer(NodeId to) {
    if (to.equals(state.self())) {
      state.emit(new Effect.TransferEnded(true, to + " already leads"));
    } else if (!state.membership().voters().contains(to)) {
      state.emit(new Effect.TransferEnded(false, to + " is not a voter"));
    } else if (transfer != null) {
      String detail = "a transfer to " + transfer.to() + " is in progress";
      state.emit(new Effect.TransferEnded(false, detail));
    } else {
      transfer = LeadershipTransfer.begin(state, peers, to);
      continueTransfer(to);
    }
  }

  /** Begins a membership change, or says why it cannot. */
  void change(Event.MembershipRequested request) {
    Membership next = changes.begin(request, firstIndexOfTerm, transfer);
    if (next != null) {
      append(next);
    }
  }

  GapNeed gapNeed(long nowNanos) {
    return gaps.need(nowNanos, heartbeatDueNanos);
  }

  // Events.

  void gapProposed() {
    gaps.proposed();
  }

  /** Calls wait for the next round of heartbeats, so it begins at once. */
  void peerRestarted(NodeId peer) {
    if (state.membership().isVoter(peer)) {
      gaps.restarted(peer, round);
      heartbeatDueNanos = Math.min(heartbeatDueNanos, state.nowNanos());
    }
  }

  @Override
  public Role answered(NodeId from, Message.Answer answer) {
    Peer peer = peers.get(from);
    if (peer == null) {
      return this;
    }
    if (!outdated.waitsInVain(from, answer)) {
      peer.heard();
    }
    switch (answer) {
      case Message.AppendReply(_, var durableIndex, var isPatient) -> {
        peer.acknowledged(durableIndex, isPatient);
        advanceCommitIndex();
        peer.feed();
        continueTransfer(from);
        return unlessRemoved();
      }
      case Message.AppendRefused(_, var base, var hint) -> {
        peer.refused(base, hint);
        peer.feed();
      }
      case Message.Lost(_, var last) -> {
        peer.lost(last);
        peer.feed();
      }
      case Message.Outdated request -> {
        peer.lost(request.last());
        outdated.asked(from, request, round);
        peer.feed();
      }
      case Message.HeartbeatReply reply -> {
        peer.answered(reply);
        changes.heardOf(peer);
        gaps.answered(this::answeredRoundOf);
        noteConfirmedRound();
        askForReads();
        continueTransfer(from);
      }
      case Message.VoteReply _,
          Message.PreVoteReply _,
          Message.ConditionalVote _,
          Message.Removed _ -> {} // Late.
    }
    return this;
  }

  @Override
  public Role persisted() {
    advanceCommitIndex();
    return unlessRemoved();
  }

  @Override
  public long deadlineNanos() {
    long deadline = Math.min(heartbeatDueNanos, contactDeadlineNanos());
    deadline = Math.min(deadline, disk.deadlineNanos());
    for (Peer peer : peers.values()) {
      deadline = Math.min(deadline, peer.heldUntilNanos());
    }
    return transfer == null ? deadline : Math.min(deadline, transfer.deadlineNanos());
  }

  @Override
  public Role timePassed() {
    long now = state.nowNanos();
    gaps.timePassed(heartbeatDueNanos);
    excuse(state.standstillNanos(heartbeatDueNanos));
    if (now >= contactDeadlineNanos()) {
      long millis = state.electionNanos() / 1_000_000;
      return stepDown(Effect.Refusal.NO_QUORUM, "no majority has answered for " + millis + " ms");
    }
    String slowness = disk.reasonToGiveWay();
    if (slowness != null) {
      return giveWay(slowness);
    }
    if (transfer != null && now >= transfer.deadlineNanos()) {
      state.emit(new Effect.TransferEnded(false, transfer.to() + " did not take over in time"));
      transfer = null;
    }
    if (now >= heartbeatDueNanos) {
      heartbeatDueNanos = now + state.config().timeouts().heartbeatNanos();
      round++;
      reads.pulsed(round);
      changes.forgetRemoved();
      peers.values().forEach(peer -> peer.pulse(round));
    }
    peers.values().forEach(peer -> peer.sendHeld(round));
    return this;
  }

  @Override
  public void end() {
    end(Effect.Refusal.NOT_LEADER, true);
  }

  /** Why it no longer leads, for the log. */
  String whyItEnded() {
    return whyItEnded;
  }

  /** Its view of the other replicas. */
  List<Status.Peer> peers() {
    List<Status.Peer> statuses = new ArrayList<>();
    for (Peer peer : peers.values()) {
      Progress progress = peer.progress();
      statuses.add(
          new Status.Peer(peer.node(), progress.label(), progress.match(), progress.next()));
    }
    return statuses;
  }

  /** The highest round sent to any replica. */
  long round() {
    return round;
  }

  /** Checks R6. */
  void checkPeers(long lastIndex) {
    for (Peer peer : peers.values()) {
      Progress progress = peer.progress();
      Invariant.check(
          progress.match() < progress.next(),
          "R6: match %d < next %d",
          progress.match(),
          progress.next());
      Invariant.check(
          progress.match() <= lastIndex, "R6: match %d ≤ last %d", progress.match(), lastIndex);
    }
  }

  /**
   * A follower answers only what is on its own disk. So if only one waits, and it makes a quorum
   * with this replica, the others would not make the answer faster.
   */
  private void hurry(List<NodeId> awaitedAt, long lastIndex) {
    boolean suffices = awaitedAt.size() == 1 && isQuorumWith(awaitedAt.getFirst());
    for (Peer peer : peers.values()) {
      if (awaitedAt.contains(peer.node())) {
        peer.awaits(lastIndex);
      } else if (!suffices) {
        peer.neededThrough(lastIndex);
      }
    }
  }

  private boolean isQuorumWith(NodeId other) {
    return Quorum.reached(
            state.membership(), node -> node.equals(other) || node.equals(state.self()) ? 1 : 0)
        == 1;
  }

  private boolean isOverloadedBy(int[] storedBytes) {
    LogIndex log = state.log();
    long unapplied =
        log.storedBytesUpTo(log.lastIndex()) - log.storedBytesUpTo(state.appliedIndex());
    long proposed = 0;
    for (int bytes : storedBytes) {
      proposed += bytes;
    }
    return unapplied > 0 && unapplied + proposed > state.config().limits().unappliedBytes();
  }

  private void append(int[] storedBytes) {
    long firstIndex = state.log().lastIndex() + 1;
    state.append(EntryIds.ofTerm(firstIndex, state.term(), storedBytes));
    feedAll();
  }

  private void append(Membership membership) {
    Invariant.check(
        state.commitIndex() >= firstIndexOfTerm,
        "a leader changes the membership only after a commit in its term: commit index %d, first"
            + " index of term %d",
        state.commitIndex(),
        firstIndexOfTerm);
    EntryId id = new EntryId(state.log().lastIndex() + 1, state.term());
    state.emit(new Effect.CreateMembership(id, membership));
    int[] storedBytes = {changes.storedBytes(membership)};
    MembershipEntry entry = new MembershipEntry(id.index(), membership);
    state.append(
        EntryIds.ofTerm(id.index(), id.term(), storedBytes).withMemberships(List.of(entry)));
    changes.feedMembers(id.index());
    feedAll();
  }

  private void feedAll() {
    peers.values().forEach(Peer::feed);
  }

  /** A leader counts replicas only for entries of its own term (Ongaro 2014, §3.6.2). */
  private void advanceCommitIndex() {
    long durableAtQuorum = Quorum.reached(state.membership(), this::matchOf);
    if (durableAtQuorum <= state.commitIndex() || durableAtQuorum < firstIndexOfTerm) {
      return;
    }
    state.commitTo(durableAtQuorum);
    peers.values().forEach(Peer::committed);
    feedAll();
    askForReads();
    Membership next = changes.committed();
    if (next != null) {
      append(next);
    }
  }

  /**
   * A leader that is no longer a voter transfers leadership and becomes a follower (Ongaro 2014,
   * §4.2.2). One that was elected as a learner first commits an entry, so that the voters drop the
   * configuration that blocked them.
   */
  private Role unlessRemoved() {
    if (state.commitIndex() < firstIndexOfTerm) {
      return this;
    }
    if (!state.isMembershipCommitted() || state.membership().isVoter(state.self())) {
      return this;
    }
    return giveWay("it is no longer a voter");
  }

  /** Steps down, and asks the voter with the most entries to campaign at once. */
  private Role giveWay(String why) {
    NodeId successor = null;
    for (NodeId voter : state.membership().voters()) {
      if (!voter.equals(state.self())
          && (successor == null || matchOf(voter) > matchOf(successor))) {
        successor = voter;
      }
    }
    if (successor != null) {
      state.send(successor, new Message.TimeoutNow(state.term()));
    }
    return stepDown(Effect.Refusal.NOT_LEADER, why);
  }

  private Role stepDown(Effect.Refusal refusal, String why) {
    whyItEnded = why;
    end(refusal, false);
    return new Follower(state, null);
  }

  /** Those that were first to answer the latest round are the first to be asked in the next. */
  private void noteConfirmedRound() {
    if (confirmedRound < round
        && Quorum.reached(state.membership(), this::answeredRoundOf) >= round) {
      confirmedRound = round;
      peers.values().forEach(peer -> peer.confirmed(round));
    }
  }

  /** Ends the current round of reads if a quorum answered, and begins the next. */
  private void askForReads() {
    if (reads.areAsked()) {
      reads.confirmed(Quorum.reached(state.membership(), this::answeredRoundOf));
    }
    if (state.commitIndex() < firstIndexOfTerm || reads.areAsked() || !reads.areWaiting()) {
      return;
    }
    round++;
    reads.begin(round);
    peers.values().forEach(peer -> peer.askForReads(round));
    reads.confirmed(Quorum.reached(state.membership(), this::answeredRoundOf));
  }

  /**
   * A message of this voter arrived. If it is the target of a transfer and has the whole log, the
   * leader asks it to campaign. The leader repeats this, since the request may be lost.
   */
  private void continueTransfer(NodeId voter) {
    if (transfer == null || !voter.equals(transfer.to())) {
      return;
    }
    Peer target = peers.get(voter);
    if (target != null && target.match() == state.log().lastIndex()) {
      state.send(transfer.to(), new Message.TimeoutNow(state.term()));
      transfer = new LeadershipTransfer(transfer.to(), transfer.deadlineNanos(), true);
    }
  }

  private void end(Effect.Refusal refusal, boolean deposed) {
    reads.refuseAll(refusal);
    changes.end();
    if (transfer != null) {
      boolean done = deposed && transfer.told();
      whyItEnded = done ? "it handed over to " + transfer.to() : whyItEnded;
      String detail = done ? "a later term began" : "this replica stepped down";
      state.emit(new Effect.TransferEnded(done, detail));
      transfer = null;
    }
  }

  /** Followers cannot answer heartbeats that were never sent. */
  private void excuse(long standstillNanos) {
    if (standstillNanos == 0) {
      return;
    }
    state.excuseDisk(standstillNanos);
    long deadline = contactDeadlineNanos();
    if (deadline != Long.MAX_VALUE) {
      excusedUntilNanos =
          Math.max(
              excusedUntilNanos,
              Math.min(deadline + standstillNanos, state.nowNanos() + state.electionNanos()));
    }
  }

  /** The time at which this leader will have been without a quorum for an election timeout. */
  private long contactDeadlineNanos() {
    long inContact = Quorum.reached(state.membership(), this::heardNanosOf);
    return inContact == Long.MAX_VALUE
        ? inContact
        : Math.max(excusedUntilNanos, inContact + state.electionNanos());
  }

  private long matchOf(NodeId node) {
    Peer peer = peers.get(node);
    return peer == null ? state.durability().durableIndex() : peer.match();
  }

  private long heardNanosOf(NodeId node) {
    Peer peer = peers.get(node);
    return peer == null ? Long.MAX_VALUE : peer.heardNanos();
  }

  private long answeredRoundOf(NodeId node) {
    Peer peer = peers.get(node);
    return peer == null ? round : peer.answeredRound();
  }
}
