package dev.palisade.raft.core;

import dev.palisade.raft.EntryId;
import dev.palisade.raft.Invariant;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import java.util.List;
import java.util.function.Consumer;

/**
 * One replica of the Raft algorithm (Ongaro 2014) as a pure state machine: an event goes in,
 * effects come out. It owns no thread, clock, file, socket or randomness. The caller carries out
 * the effects in the given order and reports what happened as new events.
 *
 * <p>A cluster of replicas keeps the same log of entries. Time is divided into terms; in each, at
 * most one replica leads. A replica that hears no leader for a random time asks whether it could
 * win (pre-vote), begins a new term with a vote for itself, and leads if a majority votes for it. A
 * voter refuses a candidate whose log is behind its own, so a leader has every entry that was ever
 * durable on a majority. The leader appends proposals, sends them to the followers, and commits
 * them once they are durable on a majority. An Append names the entry before its own, the base. A
 * follower that does not have the base refuses and hints where the logs may diverge. The leader
 * goes back until they agree, and from there on the follower replaces its log with the leader's.
 * Every replica applies committed entries in order, so all state machines go through the same
 * states.
 *
 * <p>A write in a cluster that n1 leads:
 *
 * <pre>
 *   n1: Proposed            -> AcceptProposal 2, Persist 2@1, Send n2 Append 2@1, Send n3 Append 2@1
 *   n2: Received Append     -> Persist 2@1
 *   n2: Persisted           -> Send n1 AppendReply durable=2
 *   n1: Received            -> nothing yet: n1 itself is not durable, one of three does not decide
 *   n1: Persisted           -> Apply 2, Send n2 Append [] commit=2
 * </pre>
 *
 * <p>The configuration of the cluster is a log entry too, and is in force as soon as it is in the
 * log. A change of voters goes through a joint configuration, which needs two majorities:
 *
 * <pre>
 *   n1: MembershipRequested {1 2 4} -> CreateMembership {1 2 4}+{1 2 3}, Persist 2@1, Send …
 *   n1: both majorities hold it     -> CreateMembership {1 2 4}, Persist 3@1, Send …, Apply 2
 *   n1: two of {1 2 4} hold that    -> MembershipEnded DONE, Apply 3
 * </pre>
 *
 * <p>A snapshot replaces the log before it. If a follower needs entries that were dropped, the
 * leader offers it the snapshot. The follower fetches the bytes, replaces its state and its log
 * with them, and acknowledges. The leader then continues after the snapshot:
 *
 * <pre>
 *   n1: Compacted 5                 -> nothing: n3 is at 1
 *   n1: n3 refuses 6@1              -> Send n3 InstallSnapshot 5@1 (again with each heartbeat)
 *   n3: Received                    -> FetchSnapshot 5@1 from n1
 *   n3: SnapshotFetched             -> InstallSnapshot 5@1, unless its log has passed 5 meanwhile
 *   n3: SnapshotInstalled           -> Send n1 AppendReply durable=5
 * </pre>
 *
 * <p>A replica whose disk lost acknowledged entries remembers the last of them. It votes by that
 * entry and not by what is left of its log, since others may rely on its acknowledgements. Until it
 * has caught up, it does not lead, and tells its leader what it lacks:
 *
 * <pre>
 *   n3: lost 4@1 to 9@2             -> votes only for those who hold 9@2 or more
 *   n3: Received Heartbeat commit=9 -> Send n1 Lost 3@1
 *   n1: Received Lost               -> Send n3 Append 4@1 …
 *   n3: 9@2 is durable              -> LossRepaired
 * </pre>
 *
 * <p>A log that was put back from an older copy does not know what it has lost. {@link OutdatedLog}
 * says what its replica does once a leader shows that. {@link Divergence} keeps the log of a
 * replica that returns after all others were put back, and {@link ReusedTerm} makes sure that it
 * notices them.
 *
 * <p>Invariants, beyond those of single types:
 *
 * <ul>
 *   <li>R1: the term never decreases, and a vote once given in a term stays.
 *   <li>R2: a term has at most one leader.
 *   <li>R3: commit index and applied index never decrease.
 *   <li>R4: committed entries are never truncated, and lie within the log.
 *   <li>R5: applied ≤ committed ≤ last, and applied ≤ durable.
 *   <li>R6: durable ≤ last here, and match ≤ last, match &lt; next for each follower.
 *   <li>R7: writes are issued and done in the order of their sequence.
 *   <li>R8: base ≤ applied, and the newest snapshot ≤ applied: neither the start of the log nor the
 *       end of a snapshot exceeds what the state machine has applied.
 *   <li>R9: the configuration in force is the last one in the log, or that of the log's base.
 * </ul>
 *
 * <p>Not thread-safe: one actor owns it. Caveats:
 *
 * <ul>
 *   <li>A replica that joins a cluster learns of its membership from an entry or a snapshot. Start
 *       it with the first configuration of the cluster.
 *   <li>If two replicas of three lose the same entries, these may be lost permanently; then no
 *       replica can lead.
 *   <li>Node ids are never reused: a removed replica can never return.
 *   <li>Each entry in the log takes 16 bytes of memory until the log is compacted.
 *   <li>Deadlines expire only with {@link Event.TimePassed}. Step waiting messages first: a replica
 *       that was suspended itself then sees its leader's messages before it concludes that they are
 *       missing.
 *   <li>A leader commits entries that are durable on a majority, even if they are not yet durable
 *       in its own log. But no replica applies entries that its own log may lose, so a leader with
 *       a slow disk answers late.
 *   <li>{@link MessageCheck} checks every message first. If one would break an invariant, the
 *       replica refuses it with {@link Effect.MessageRefused} and changes nothing. It trusts a
 *       leader about the leader's entries, and a follower about the follower's log.
 * </ul>
 */
public final class RaftCore {
  /** Rounds count from 1 in each term. */
  static final long NO_ROUND = 0;

  private final ReplicaState state;
  private final Voting voting;
  private final MessageCheck check;
  private final RemovalNotices removalNotices;
  private final FollowerReads followerReads;
  private final StepInvariants invariants = new StepInvariants();
  private Role role;
  private Effect.RoleChanged announced;

  /**
   * Creates a replica from its recovered log and state; the first event must be {@link
   * Event.Started}. It uses the latest configuration in the log, otherwise that of the snapshot,
   * otherwise {@code membership}.
   *
   * @param membership the first one of the cluster
   * @param seed of the random election timeouts: different for each replica and run
   */
  public RaftCore(CoreConfig config, Membership membership, Recovered recovered, long seed) {
    state = new ReplicaState(config, membership, recovered, seed);
    voting = new Voting(state);
    check = new MessageCheck(state);
    removalNotices = new RemovalNotices(state);
    followerReads = new FollowerReads(state, seed);
    role = new Follower(state, null);
    announced = new Effect.RoleChanged(role.name(), state.term(), null);
  }

  /**
   * Processes an event and returns what to do, in order.
   *
   * @param nowNanos of a monotonic clock; never less than in the previous step
   * @throws Invariant.Violation if this replica can no longer be trusted: it must stop
   */
  public List<Effect> step(Event event, long nowNanos) {
    state.beginStep(nowNanos);
    Role before = role;
    role = next(event);
    announceRole(before);
    if (!state.flags().isEmpty()) {
      followerReads.refuseAll();
    }
    Outbox outbox = state.endStep();
    invariants.check(state, role);
    return outbox.drain();
  }

  /**
   * When {@link Event.TimePassed} is due, on the clock of {@link #step}. Call this only after the
   * start.
   */
  public long nextDeadlineNanos() {
    return role.deadlineNanos();
  }

  /** The configuration in force, committed or not. */
  public Membership membership() {
    return state.membership();
  }

  /**
   * The configuration in force at an index, which must not precede the newest snapshot. A snapshot
   * taken at that index must contain it.
   */
  Membership membershipAt(long index) {
    return state.configurations().at(index);
  }

  /** The current status. */
  public Status status() {
    return new Status(
        role.name(),
        state.term(),
        role.leader(),
        state.commitIndex(),
        role instanceof Follower follower ? follower.announcedCommitIndex() : state.commitIndex(),
        state.appliedIndex(),
        state.log().lastIndex(),
        state.durability().durableIndex(),
        state.lostUpTo(),
        role instanceof Leader leader ? List.copyOf(leader.peers()) : List.of(),
        state.flags(),
        state.overwrittenEntries());
  }

  /** As in {@link #status}, which costs more. */
  public long durableIndex() {
    return state.durability().durableIndex();
  }

  /** Whether the log has this entry, and not another one at its index. */
  public boolean holds(EntryId entry) {
    return state.log().holds(entry);
  }

  /** As in {@link #status}, which costs more. */
  public long commitIndex() {
    return state.commitIndex();
  }

  /** Whether this replica leads, and must write a gap before it proposes further calls. */
  public GapNeed gapNeed(long nowNanos) {
    return role instanceof Leader leader ? leader.gapNeed(nowNanos) : GapNeed.NONE;
  }

  private Role next(Event event) {
    return switch (event) {
      case Event.Started() -> started();
      case Event.Received(var from, var message) -> received(from, message);
      case Event.Proposed(var storedBytes, var awaitedAt) -> proposed(storedBytes, awaitedAt);
      case Event.PatienceChanged(var isPatient) -> inSameRole(() -> state.isPatient(isPatient));
      case Event.Restrained restraint -> restrained(restraint);
      case Event.TimeoutsAdvised(var extraNanos) -> inSameRole(() -> state.waitLonger(extraNanos));
      case Event.ReadRequested(var readId) -> readRequested(readId);
      case Event.FollowerReadRequested(var readId, var asOfHlc) -> {
        if (role instanceof Leader leader) {
          leader.read(readId);
        } else if (state.flags().isEmpty()) {
          followerReads.add(role.leader(), readId, asOfHlc);
        } else {
          state.emit(new Effect.RefuseRead(readId, Effect.Refusal.REPAIRING));
        }
        yield role;
      }
      case Event.TransferRequested(var to) -> transferRequested(to);
      case Event.Persisted(var sequence) -> {
        state.durability().done(sequence, state.nowNanos());
        voting.persisted();
        yield role.persisted();
      }
      case Event.MembershipRequested request -> membershipRequested(request);
      case Event.SnapshotTaken(var snapshot) -> {
        state.snapshots().taken(snapshot);
        yield role;
      }
      case Event.Compacted(var toIndex) -> {
        state.compactTo(toIndex);
        yield role;
      }
      case Event.SnapshotFetched(var snapshot) -> {
        state.snapshots().fetched(snapshot, role);
        yield role;
      }
      case Event.SnapshotFailed(var snapshot) -> {
        state.snapshots().failed(snapshot);
        yield role;
      }
      case Event.SnapshotInstalled(var snapshot) -> {
        state.snapshots().installed(snapshot);
        if (role instanceof Follower follower) {
          follower.installed(snapshot);
        }
        yield role;
      }
      case Event.Applied(var index) -> {
        state.appliedTo(index);
        yield role;
      }
      case Event.PeerGone(var peer) -> {
        if (role instanceof Follower follower) {
          follower.peerGone(peer);
        }
        yield role;
      }
      case Event.PeerRestarted(var peer) -> ifLeading(leader -> leader.peerRestarted(peer));
      case Event.GapProposed() -> ifLeading(Leader::gapProposed);
      case Event.Contradicted(var from, var entry) ->
          inSameRole(() -> state.divergence().foundOtherContent(from, entry, role));
      case Event.TimePassed() -> role.timePassed();
    };
  }

  private Role inSameRole(Runnable change) {
    change.run();
    return role;
  }

  private Role ifLeading(Consumer<Leader> change) {
    if (role instanceof Leader leader) {
      change.accept(leader);
    }
    return role;
  }

  private Role restrained(Event.Restrained restraint) {
    state.restraint(restraint);
    if (restraint.mayLead() || role instanceof Follower) {
      return role;
    }
    role.end();
    return new Follower(state, null);
  }

  private Role started() {
    Follower follower = new Follower(state, null);
    Membership membership = state.membership();
    boolean decidesAlone =
        membership.voters().equals(List.of(state.self())) && membership.outgoing().isEmpty();
    return decidesAlone ? follower.campaign() : follower;
  }

  private Role received(NodeId from, Message message) {
    if (from.equals(state.self())) {
      return role;
    }
    String defect = check.defectOf(from, message, role);
    if (defect != null) {
      state.emit(new Effect.MessageRefused(from, defect));
      return role;
    }
    return switch (message) {
      case Message.PreVote request -> {
        voting.answer(from, request, role.hearsLeader());
        if (role instanceof Candidate candidate) {
          candidate.remind(from);
        }
        CampaignDelay.outbid(state, role, from, request.lastEntry(), false);
        yield role instanceof Follower follower ? follower.preVoteAsked(from) : role;
      }
      case Message.Vote request -> voteRequested(from, request);
      case Message.ReadIndexRequest(var term, var id, _) -> {
        if (role instanceof Leader leader && term == state.term()) {
          leader.read(from, id);
        }
        yield role;
      }
      case Message.FromLeader order -> ordered(from, order);
      case Message.Answer answer -> answered(from, answer);
    };
  }

  private Role voteRequested(NodeId from, Message.Vote request) {
    boolean isForTransfer = request.transfer() && state.membership().isVoter(from);
    if (role.hearsLeader() && !isForTransfer) {
      return role; // It hears a leader, and does not help to depose it.
    }
    if (request.term() < state.term()) {
      state.send(from, new Message.VoteReply(state.term(), false));
      return role;
    }
    followLaterTerm(request.term());
    checkIsOfThisTerm(request);
    if (role instanceof Candidate) {
      CampaignDelay.outbid(state, role, from, request.lastEntry(), true);
    }
    return voting.answer(from, request) ? new Follower(state, null) : role;
  }

  private Role ordered(NodeId from, Message.FromLeader order) {
    if (order.term() < state.term()) {
      if (order instanceof Message.Heartbeat) {
        // This makes the old leader step down. The answer must not repeat its round: if it leads
        // again by now, it would take the answer as the confirmation of a round in its new term.
        state.send(from, new Message.HeartbeatReply(state.term(), NO_ROUND));
      }
      return role;
    }
    followLaterTerm(order.term());
    checkIsOfThisTerm(order);
    state.recogniseLeader(from); // Keeps R2.
    removalNotices.forget();
    Follower follower =
        role instanceof Follower current && from.equals(current.leader())
            ? current
            : new Follower(state, from);
    follower.examine(order);
    boolean isUsable = !(order instanceof Message.ReadIndexReply) || follower.trustsOwnEntries();
    if (state.flags().isEmpty() && isUsable) { // A request for a read index confirms the leader.
      followerReads.heard(from, order);
    }
    return follower.hear(order);
  }

  private Role answered(NodeId from, Message.Answer answer) {
    if (answer instanceof Message.PreVoteReply(var term, var granted)
        && (granted || term <= state.term())) {
      return role.answered(from, answer); // Such a term may not be the sender's own.
    }
    if (answer.term() < state.term()) {
      return role;
    }
    followLaterTerm(answer.term());
    checkIsOfThisTerm(answer);
    if (answer instanceof Message.Removed(_, var configuration) && !role.hearsLeader()) {
      removalNotices.told(from, configuration.index());
      return state.isRemoved() ? new Follower(state, role.leader()) : role;
    }
    return role.answered(from, answer);
  }

  /** A replica that sees a later term becomes a follower in it (Ongaro 2014, §3.3). */
  private void followLaterTerm(long term) {
    if (term > state.term()) {
      role.end();
      state.adoptTerm(term);
      role = new Follower(state, null);
    }
  }

  private void checkIsOfThisTerm(Message message) {
    Invariant.check(
        message.term() == state.term(),
        "only messages of this term reach a role: term %d in term %d",
        message.term(),
        state.term());
  }

  private Role proposed(int[] storedBytes, List<NodeId> awaitedAt) {
    if (role instanceof Leader leader) {
      leader.propose(storedBytes, awaitedAt);
    } else {
      state.emit(new Effect.RefuseProposal(Effect.Refusal.NOT_LEADER));
    }
    return role;
  }

  private Role readRequested(long readId) {
    if (role instanceof Leader leader) {
      leader.read(readId);
    } else {
      state.emit(new Effect.RefuseRead(readId, Effect.Refusal.NOT_LEADER));
    }
    return role;
  }

  private Role transferRequested(NodeId to) {
    if (role instanceof Leader leader) {
      leader.transfer(to);
    } else {
      state.emit(new Effect.TransferEnded(false, "this replica does not lead"));
    }
    return role;
  }

  private Role membershipRequested(Event.MembershipRequested request) {
    if (role instanceof Leader leader) {
      leader.change(request);
    } else {
      String detail = "this replica does not lead";
      state.emit(new Effect.MembershipEnded(Effect.Outcome.REFUSED, detail));
    }
    return role;
  }

  private void announceRole(Role before) {
    Effect.RoleChanged now = new Effect.RoleChanged(role.name(), state.term(), role.leader());
    if (!now.equals(announced)) {
      announced = now;
      String why = before instanceof Leader leader ? leader.whyItEnded() : null;
      state.emit(new Effect.RoleChanged(now.role(), now.term(), now.leader(), why));
      followerReads.leaderChanged();
    }
  }
}
