package dev.palisade.raft.replica;

import dev.palisade.raft.Entry;
import dev.palisade.raft.EntryId;
import dev.palisade.raft.EntryKind;
import dev.palisade.raft.Invariant;
import dev.palisade.raft.LogFlag;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.Snapshot;
import dev.palisade.raft.clock.HybridClock;
import dev.palisade.raft.clock.TimeSource;
import dev.palisade.raft.core.CoreConfig;
import dev.palisade.raft.core.Effect;
import dev.palisade.raft.core.Effect.Outcome;
import dev.palisade.raft.core.Effect.Refusal;
import dev.palisade.raft.core.Effect.RoleName;
import dev.palisade.raft.core.Event;
import dev.palisade.raft.core.GapNeed;
import dev.palisade.raft.core.Message;
import dev.palisade.raft.core.RaftCore;
import dev.palisade.raft.core.Status;
import dev.palisade.raft.log.Wal;
import dev.palisade.raft.log.format.EntryCodec;
import dev.palisade.raft.replica.snapshot.Snapshotter;
import dev.palisade.raft.replica.spi.ReplicaListener;
import dev.palisade.raft.replica.spi.StateComparison;
import dev.palisade.raft.replica.spi.StateReport;
import dev.palisade.raft.replica.spi.Transport;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Drives the {@link RaftCore}: it steps the core with the inbox and the time, and passes the
 * effects of each step to the log, the links and the applier. {@link #runOnce} defines the order of
 * a turn, and {@link #carryOut} handles each effect. Only the replica's turn calls it, apart from
 * {@link #status}, {@link #membership}, {@link #isRepairing} and {@link #lastComparison}.
 *
 * @param <R> the state machine's result
 */
final class CoreDriver<R> {
  /** The other actors of this replica. */
  record Actors<R>(Applier<R> applier, LogWriter logWriter, Snapshotter snapshotter) {}

  private final RaftCore core;
  private final Wal wal;
  private final Transport transport;
  private final TimeSource time;
  private final ReplicaListener listener;
  private final Runnable wakeLogWriter;
  private final HybridClock clock;
  private final Inbox<R> inbox;
  private final PendingProposals<R> pending;
  private final Applier<R> applier;
  private final LogWriter logWriter;
  private final Snapshotter snapshotter;
  private final long keepLogBytes;
  private final NodeId self;
  private final ReceivedEntries receivedEntries;
  private final EntryMaker entries;
  private final StateComparer audit;
  private final FeatureLevels levels;
  private final GapProposals gaps;
  private final PendingReads reads = new PendingReads();
  private final OperatorRequests requests = new OperatorRequests();
  private final StageTimes stages;

  private final PacedApplying applying;
  private final PacedProposing proposing;
  private final boolean isPaced;
  private boolean isPatient;
  private final CoreConfig.Timeouts timeouts;
  private volatile long extraNanos;
  private long extraTold;
  private volatile Event.Restrained restraint = Event.Restrained.NOT;
  private Event.Restrained restraintTold = Event.Restrained.NOT;
  private boolean isInstalling;
  private long appliedTold;

  /** How far the timestamps are still ahead, if this leader has put that into the log; else 0. */
  private long notedAheadMillis;

  /** A snapshot that was taken, and may be ahead of what the core knows to be applied. */
  private @Nullable Snapshot taken;

  private List<PendingProposal<R>> proposedCalls = List.of();

  /** The last entry that was lost before the start; local reads wait for it. Null if none was. */
  private final @Nullable EntryId lostUpTo;

  private volatile Status status;
  private volatile Membership membership;

  CoreDriver(
      ReplicaParts<R> parts,
      RaftCore core,
      HybridClock clock,
      Inbox<R> inbox,
      PendingProposals<R> pending,
      Actors<R> actors) {
    this.core = core;
    wal = parts.wal();
    transport = parts.transport();
    time = parts.time();
    listener = parts.listener();
    wakeLogWriter = parts.signals().logWriter();
    this.clock = clock;
    this.inbox = inbox;
    this.pending = pending;
    applier = actors.applier();
    applying = new PacedApplying(parts.config().timeouts().paceNanos(), applier::committed);
    proposing = new PacedProposing(parts.config().timeouts().paceNanos());
    isPaced = parts.config().timeouts().paceNanos() > 0;
    timeouts = parts.config().timeouts();
    logWriter = actors.logWriter();
    snapshotter = actors.snapshotter();
    keepLogBytes = parts.snapshotOptions().keepLogBytes();
    self = parts.config().self();
    receivedEntries = new ReceivedEntries(wal, clock, listener, parts.config().limits());
    entries = new EntryMaker(wal, clock, parts.stateMachine().needsWallClock());
    audit = new StateComparer(self, parts.compareEveryNanos(), this::proposeOwn, listener);
    levels = new FeatureLevels(self, parts.featureLevel());
    gaps = new GapProposals(core, clock, parts.stateMachine().needsGaps());
    stages =
        new StageTimes(self, time, logWriter.times(), new TracedEntries(self, transport, listener));
    appliedTold = applier.appliedIndex();
    logWriter.committed(appliedTold);
    status = core.status();
    lostUpTo = status.lostUpTo();
    membership = core.membership();
    levels.require(membership);
  }

  Status status() {
    return status;
  }

  Membership membership() {
    return membership;
  }

  /** Whether this replica still lacks data that it had before its disk was damaged. */
  boolean isRepairing() {
    return !status.flags().isEmpty()
        || (lostUpTo != null
            && (status.lostUpTo() != null || applier.appliedIndex() < lostUpTo.index()));
  }

  /** How long its stages take; any thread may read the figures. */
  StageTimes times() {
    return stages;
  }

  @Nullable StateComparison lastComparison() {
    return audit.last();
  }

  /** Any thread. It wakes nobody, since each turn hears of it before it looks at the clock. */
  long waitLonger(long wishedNanos) {
    long allowed = timeouts.allowedExtraNanos(wishedNanos);
    extraNanos = allowed;
    return timeouts.electionNanos() + allowed;
  }

  /** Any thread. Like {@link #waitLonger}, it wakes nobody. */
  void restrain(Event.Restrained now) {
    restraint = now;
  }

  /** Other threads may use only what it declares for any thread. */
  FeatureLevels levels() {
    return levels;
  }

  private void tellRestraint() {
    Event.Restrained now = restraint;
    if (!now.equals(restraintTold)) {
      restraintTold = now;
      step(now);
    }
  }

  /** The first turn. */
  void start() {
    if (lostUpTo != null) {
      listener.lossDetected(lostUpTo, wal.damage());
    }
    status.flags().forEach(flag -> listener.flagChanged(flag, true));
    tellRestraint();
    step(new Event.Started());
    status = core.status();
  }

  long nextDeadlineNanos() {
    return Math.min(
        Math.min(core.nextDeadlineNanos(), audit.deadlineNanos()),
        Math.min(applying.dueNanos(), proposing.dueNanos()));
  }

  /**
   * Runs a turn: all waiting input, then the clock.
   *
   * @return whether there was anything to do
   */
  boolean runOnce() {
    tellPatience();
    tellRestraint();
    if (extraTold != extraNanos) {
      extraTold = extraNanos;
      step(new Event.TimeoutsAdvised(extraTold));
    }
    boolean worked = tellApplied();
    for (Inbox.Input input = inbox.next(); input != null; input = inbox.next()) {
      handle(input);
      worked = true;
    }
    worked |= tellTaken();
    worked |= audit();
    worked |= raiseFeatureLevel();
    worked |= proposeWallClock();
    worked |= proposeGap();
    worked |= proposeWaiting();
    worked |= askWaitingReads();
    worked |= proposeFloor();
    if (core.nextDeadlineNanos() - time.monotonicNanos() <= 0) {
      step(new Event.TimePassed());
      worked = true;
    }
    tellPatience();
    applying.release(isAwaited(), time.monotonicNanos());
    if (worked) {
      status = core.status();
      stages.turnEnded(status);
      listener.turnEnded();
    }
    return worked;
  }

  /** Ends every waiting call and read. Call it after the last turn of all actors. */
  void stopped() {
    inbox.refuseAll();
    reads.stopped();
    pending.stopped();
    applier.stopped();
    requests.changeEnded(Outcome.UNKNOWN, "the replica is stopping");
  }

  private void handle(Inbox.Input input) {
    switch (input) {
      case Inbox.Input.Incoming(_, _, var sent) when receivedEntries.lacksRoomFor(sent) -> {}
      case Inbox.Input.Incoming(var from, var message, var sent) -> {
        if (receivedEntries.contradictionIn(from, message, sent) instanceof EntryId wrong) {
          step(new Event.Contradicted(from, wrong));
        } else {
          entries.received(sent);
          step(new Event.Received(from, message));
          if (message instanceof Message.ReadIndexRequest(_, _, var asOfHlc)) {
            followerReadsAsOf(from, asOfHlc);
          }
        }
      }
      case Inbox.Input.Persisted(var sequence) -> step(new Event.Persisted(sequence));
      case Inbox.Input.Transfer(var to, var ended) -> {
        if (requests.beginTransfer(ended)) {
          step(new Event.TransferRequested(to));
        }
      }
      case Inbox.Input.Change(_, var ended) when holdsEntries() ->
          ended.accept(Outcome.REFUSED, "this cluster has only just started: try again soon");
      case Inbox.Input.Change(var request, var ended) -> {
        if (requests.beginChange(ended)) {
          step(request);
        }
      }
      case Inbox.Input.Snapshots(Event.SnapshotTaken(var snapshot)) -> taken = snapshot;
      case Inbox.Input.Snapshots(Event.SnapshotInstalled(var snapshot)) -> {
        Invariant.check(isInstalling, "only a snapshot that was being installed is installed");
        isInstalling = false;
        appliedTold = snapshot.index();
        logWriter.committed(appliedTold);
        step(new Event.SnapshotInstalled(snapshot));
        listener.snapshotInstalled(snapshot);
      }
      case Inbox.Input.Snapshots(var event) -> step(event);
      case Inbox.Input.Traced(var entry) -> stages.follow(entry);
      case Inbox.Input.Gone(var peer) -> step(new Event.PeerGone(peer));
      case Inbox.Input.Supports(var node, var level) -> levels.supports(node, level, membership);
      case Inbox.Input.Connected(var peer, var run) -> {
        if (gaps.isNewRun(peer, run)) {
          step(new Event.PeerRestarted(peer));
        }
      }
      case Inbox.Input.Reported(var by, var report) -> reported(by, report);
    }
  }

  /**
   * A snapshot is taken in parallel with the applier, and may contain more than the core knows to
   * be applied.
   */
  private boolean tellTaken() {
    Snapshot snapshot = taken;
    if (snapshot == null || snapshot.index() > appliedTold) {
      return false;
    }
    taken = null;
    step(new Event.SnapshotTaken(snapshot));
    long kept = wal.firstOfNewest(snapshot.index(), keepLogBytes);
    kept = snapshotter.keptForArchive(wal, snapshot, kept);
    logWriter.dropBefore(Math.min(kept, snapshotter.neededFrom()));
    listener.snapshotTaken(snapshot);
    return true;
  }

  /** A leader keeps the report; a follower sends it to the leader. */
  private void reported(NodeId by, StateReport report) {
    NodeId leader = status.leader();
    if (status.role() == RoleName.LEADER) {
      if (membership.isMember(by) && report.at().index() <= status.lastIndex()) {
        audit.reported(by, report, time.monotonicNanos());
      }
    } else if (by.equals(self) && leader != null && !isRepairing()) {
      transport.report(leader, report);
    }
  }

  private boolean audit() {
    return audit.run(core.membership(), status.lastIndex(), time.monotonicNanos());
  }

  private boolean raiseFeatureLevel() {
    if (status.role() != RoleName.LEADER || requests.isChanging()) {
      return false;
    }
    Event raise = levels.raise(core.membership(), time.monotonicNanos());
    if (raise == null) {
      return false;
    }
    requests.beginChange(
        (_, _) -> {}); // Callers that request a change in the meantime must try again.
    step(raise);
    return true;
  }

  private boolean holdsEntries() {
    return status.role() == RoleName.LEADER && levels.awaitsFirstRaise(membership);
  }

  private boolean isAwaited() {
    return !isPatient || applier.isAwaited();
  }

  private void tellPatience() {
    boolean now = isPaced && status.role() == RoleName.FOLLOWER && !applier.isWatched();
    if (now != isPatient) {
      isPatient = now;
      step(new Event.PatienceChanged(now));
    }
  }

  private boolean tellApplied() {
    long applied = applier.appliedIndex();
    if (applied == appliedTold || isInstalling) {
      return false;
    }
    appliedTold = applied;
    step(new Event.Applied(applied));
    return true;
  }

  /** It tries again each turn while this is refused. */
  private boolean proposeGap() {
    if (gaps.need(time.monotonicNanos()) != GapNeed.DUE) {
      return false;
    }
    long stamped = entries.lastStamped();
    proposeNoOp(Entry.gap(clock.wallMillis()));
    if (entries.lastStamped() <= stamped) {
      return false;
    }
    gaps.proposed(time.monotonicNanos());
    step(new Event.GapProposed());
    return true;
  }

  private boolean proposeWaiting() {
    if (!inbox.hasCalls()
        || holdsEntries()
        || !proposing.allows(inbox.fillsProposal(), core.commitIndex(), time.monotonicNanos())
        || gaps.need(time.monotonicNanos()) != GapNeed.NONE) {
      return false;
    }
    List<PendingProposal<R>> calls = inbox.takeCalls(time.monotonicNanos());
    if (calls.isEmpty()) {
      return false;
    }
    if (calls.stream().anyMatch(this::isMisplaced)) {
      calls.stream().filter(this::isMisplaced).forEach(call -> call.refused(Refusal.NOT_LEADER));
      calls.removeIf(this::isMisplaced);
      if (calls.isEmpty()) {
        return true;
      }
    }
    int[] storedBytes = new int[calls.size()];
    TreeSet<NodeId> awaitedAt = new TreeSet<>();
    for (int i = 0; i < storedBytes.length; i++) {
      PendingProposal<R> call = calls.get(i);
      awaitedAt.add(Objects.requireNonNullElse(call.forwardedBy(), self));
      int originBytes = call.origin() == null ? 0 : EntryCodec.ORIGIN_BYTES;
      storedBytes[i] = EntryCodec.storedBytes(originBytes + call.payload().remaining());
    }
    proposedCalls = calls;
    step(new Event.Proposed(storedBytes, List.copyOf(awaitedAt)));
    proposedCalls = List.of();
    return true;
  }

  /** Whether it was meant for another term. */
  private boolean isMisplaced(PendingProposal<R> call) {
    return call.onlyInTerm() != 0 && call.onlyInTerm() != status.term();
  }

  private boolean askWaitingReads() {
    List<PendingRead> waiting = inbox.takeReads(time.monotonicNanos());
    if (waiting.isEmpty()) {
      return false;
    }
    List<PendingRead> ofLeader = waiting;
    if (status.role() != RoleName.LEADER) {
      ofLeader = new ArrayList<>(waiting);
      ofLeader.removeIf(PendingRead::acceptsFollower);
      List<PendingRead> others = waiting.stream().filter(PendingRead::acceptsFollower).toList();
      if (!others.isEmpty()) {
        step(new Event.FollowerReadRequested(reads.add(others), PendingReads.latestAsOf(others)));
      }
    }
    if (!ofLeader.isEmpty()) {
      step(new Event.ReadRequested(reads.add(ofLeader)));
    }
    return true;
  }

  /** If the timestamp is too far ahead of this clock, the read waits for ordinary entries. */
  private void followerReadsAsOf(NodeId follower, long asOfHlc) {
    if (asOfHlc > 0
        && status.role() == RoleName.LEADER
        && membership.isMember(follower)
        && !(clock.observe(asOfHlc) instanceof HybridClock.Observed.Refused)) {
      reads.wanted(asOfHlc);
    }
  }

  /**
   * Reads as of a timestamp wait for an entry stamped then or later. If neither the state nor a
   * proposal of this leader has one, the leader proposes an empty entry, since only the log binds
   * the next leader too. It tries again each turn while this is refused.
   */
  private boolean proposeFloor() {
    boolean isWanted = reads.latestAsOf() > Math.max(applier.lastHlc(), entries.lastStamped());
    if (!isWanted || status.role() != RoleName.LEADER) {
      return false;
    }
    proposeNoOp(EntryMaker.NOTHING);
    return entries.lastStamped() >= reads.latestAsOf();
  }

  /** Timestamps never go back, so only the wall clock in an entry shows that they are far ahead. */
  private boolean proposeWallClock() {
    long stamped = entries.lastStamped();
    if (status.role() != RoleName.LEADER || holdsEntries() || !clock.isFarAhead(stamped)) {
      notedAheadMillis = 0;
      return false;
    }
    long aheadMillis = clock.aheadMillis();
    notedAheadMillis = Math.min(notedAheadMillis, aheadMillis);
    if (aheadMillis <= notedAheadMillis + HybridClock.TOLERANCE_MILLIS) {
      return false;
    }
    proposeNoOp(entries.wallClock());
    if (entries.lastStamped() <= stamped) {
      return false;
    }
    notedAheadMillis = aheadMillis;
    listener.timestampsAhead(aheadMillis);
    return true;
  }

  private void proposeNoOp(ByteBuffer payload) {
    proposedCalls =
        List.of(new InternalProposal<>(EntryKind.NO_OP, payload, time.monotonicNanos()));
    step(
        new Event.Proposed(
            new int[] {EntryCodec.storedBytes(payload.remaining())}, membership.members()));
    proposedCalls = List.of();
  }

  /** Proposes an entry of the replica itself; nobody waits for its outcome. */
  private void proposeOwn(EntryKind kind, ByteBuffer payload) {
    inbox.propose(List.of(new InternalProposal<>(kind, payload, time.monotonicNanos())));
  }

  private void step(Event event) {
    List<Effect> effects = core.step(event, time.monotonicNanos());
    if (stages.isWaiting()) {
      stages.stepped(event, core.durableIndex(), core.commitIndex(), core::holds);
    }
    effects.forEach(this::carryOut);
  }

  private void carryOut(Effect effect) {
    switch (effect) {
      case Effect.CreateNoOp(var id) -> entries.makeNoOp(id);
      case Effect.CreateMembership(var id, var now) -> entries.makeMembership(id, now);
      case Effect.Persist(var sequence, var hardState, var ids) -> {
        wal.stage(sequence, hardState, entries.bytesOf(ids));
        wakeLogWriter.run();
      }
      case Effect.Send(var to, var message) -> {
        if (message instanceof Message.InstallSnapshot(_, var offered)) {
          snapshotter.offered(offered);
        }
        transport.send(to, message);
      }
      case Effect.FlagsChanged(var flags) -> flagsChanged(flags);
      case Effect.Apply(var toIndex) -> {
        logWriter.committed(toIndex);
        levels.committed(membership);
        applying.committed(toIndex, isAwaited(), time.monotonicNanos());
      }
      case Effect.AcceptProposal(var firstIndex, var count, var term) -> {
        Invariant.check(
            count == proposedCalls.size(),
            "the core accepts a proposal as a whole: %d entries for %d calls",
            count,
            proposedCalls.size());
        entries.make(firstIndex, term, proposedCalls);
        proposing.proposedThrough(firstIndex + count - 1);
        EntryId first = new EntryId(firstIndex, term);
        ProposalStages reached = stages.accepted(first, proposedCalls, membership.members());
        proposedCalls.forEach(call -> call.proposed(term, reached));
        pending.add(firstIndex, term, proposedCalls);
      }
      case Effect.RefuseProposal(var reason) -> proposedCalls.forEach(call -> call.refused(reason));
      case Effect.AnswerRead(var readId, var atIndex) -> answer(reads.take(readId), atIndex);
      case Effect.RefuseRead(var readId, var reason) ->
          reads.take(readId).forEach(read -> read.refused(reason));
      case Effect.RoleChanged change -> roleChanged(change);
      case Effect.TransferEnded(var done, var detail) -> requests.transferEnded(done, detail);
      case Effect.MembershipEnded(var outcome, var detail) -> requests.changeEnded(outcome, detail);
      case Effect.MembershipChanged(_, var now) -> {
        levels.require(now);
        membership = now;
        listener.membershipChanged(now);
      }
      case Effect.Removed() -> listener.removed();
      case Effect.LossRepaired() -> listener.lossRepaired();
      case Effect.MessageRefused(var from, var why) -> listener.messageRefused(from, why);
      case Effect.FetchSnapshot(var from, var snapshot) -> snapshotter.fetch(from, snapshot);
      case Effect.InstallSnapshot(var snapshot) -> {
        Invariant.check(!isInstalling, "one snapshot is installed at a time");
        isInstalling = true;
        applying.release(true, time.monotonicNanos()); // No older commit may follow the snapshot.
        applier.restore(snapshot);
      }
    }
  }

  private void flagsChanged(Set<LogFlag> flags) {
    Set<LogFlag> before = wal.flags();
    wal.stageFlags(flags);
    status = core.status(); // Local reads must end at once.
    for (LogFlag flag : LogFlag.values()) {
      if (flags.contains(flag) != before.contains(flag)) {
        listener.flagChanged(flag, flags.contains(flag));
      }
    }
  }

  private void roleChanged(Effect.RoleChanged change) {
    boolean leads = change.role() == RoleName.LEADER;
    status = core.status(); // A listener that asks for the status must see the change there too.
    audit.leads(leads, time.monotonicNanos());
    applier.leaderChanged();
    if (change.leader() != null) {
      gaps.leaderKnown(time.monotonicNanos());
    }
    if (leads) {
      // New timestamps must be higher than all in its log, including those that it once refused to
      // merge, and those that it issued itself and lost in a power failure.
      clock.raise(Math.max(wal.hlcFloor(), applier.lastHlc()));
      clock.skipIfFarAhead();
    } else {
      reads.leadershipLost();
      entries.leadershipLost();
      notedAheadMillis = 0;
      pending.leadershipLost(status.commitIndex());
      stages.leadershipLost();
      proposing.leadershipLost();
      gaps.leadershipLost();
    }
    listener.roleChanged(change);
  }

  /** The listener knows of a new term already, so this is the term that confirmed the reads. */
  private void answer(List<PendingRead> confirmed, long atIndex) {
    long term = status.term();
    NodeId leader = Objects.requireNonNullElse(status.leader(), self);
    confirmed.forEach(read -> read.confirmed(leader, term));
    applier.read(atIndex, confirmed);
  }
}
