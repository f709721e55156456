package dev.palisade.raft.replica;

import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.Snapshot;
import dev.palisade.raft.StateMachine;
import dev.palisade.raft.clock.HybridClock;
import dev.palisade.raft.core.CoreConfig;
import dev.palisade.raft.core.Effect.Outcome;
import dev.palisade.raft.core.Effect.Refusal;
import dev.palisade.raft.core.Event;
import dev.palisade.raft.core.Message;
import dev.palisade.raft.core.RaftCore;
import dev.palisade.raft.core.Recovered;
import dev.palisade.raft.core.Status;
import dev.palisade.raft.log.Wal;
import dev.palisade.raft.log.format.EntryBatch;
import dev.palisade.raft.log.format.EntryCodec;
import dev.palisade.raft.replica.compare.StateJudge;
import dev.palisade.raft.replica.snapshot.Snapshotter;
import dev.palisade.raft.replica.spi.StateComparison;
import dev.palisade.raft.replica.spi.StateReport;
import dev.palisade.raft.replica.spi.TracedEntry;
import dev.palisade.raft.replica.spi.Transport;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * One replica. It steps the {@link RaftCore} with the input from callers, peers, disk and clock,
 * and passes the effects to the log, the links and the applier. A passive actor: its caller decides
 * when to run it, one turn at a time, and runs its {@link LogWriter}, {@link Applier} and {@link
 * Snapshotter} in parallel. Any thread may call the public methods except {@link #runOnce}.
 *
 * @param <R> the state machine's result
 */
public final class Replica<R> {
  /** Size in the log of a leader's first entry. */
  public static final int NO_OP_STORED_BYTES = EntryCodec.storedBytes(0);

  /** Called when a turn is due. Any thread may call them; they must not block. */
  public record Signals(
      Runnable replica, Runnable logWriter, Runnable applier, Runnable snapshotter) {}

  private final Inbox<R> inbox;
  private final AwaitedEntries<R> awaited;
  private final HybridClock clock;
  private final Applier<R> applier;
  private final LogWriter logWriter;
  private final Snapshotter snapshotter;
  private final CoreDriver<R> driver;
  private final Wal wal;
  private final NodeId self;
  private final Transport transport;

  /**
   * Creates a replica from its log, its state machine and its snapshots.
   *
   * @throws IOException if the disk fails, or a snapshot turns out to be damaged
   * @throws IllegalStateException if they do not belong to the same replica
   */
  public Replica(ReplicaParts<R> parts) throws IOException {
    self = parts.config().self();
    transport = parts.transport();
    wal = parts.wal();
    StateMachine<R> stateMachine = parts.stateMachine();
    Signals signals = parts.signals();
    ReplicaRecovery recovery =
        new ReplicaRecovery(self, parts.membership(), wal, stateMachine, parts.snapshots());
    Recovered recovered = recovery.run();
    long floor = Math.max(wal.hlcFloor(), stateMachine.lastHlc());
    clock = new HybridClock(parts.time(), parts.maxClockOffsetMillis(), floor);
    inbox = new Inbox<>(signals.replica());
    snapshotter =
        new Snapshotter(
            parts.snapshots(),
            parts.snapshotOptions(),
            parts.membership(),
            parts.transport(),
            parts.time(),
            signals.snapshotter(),
            inbox::snapshot);
    snapshotter.appliedBefore(recovery.bytesSinceSnapshot(parts.snapshotOptions()));
    logWriter =
        new LogWriter(
            wal,
            parts.time(),
            inbox::persisted,
            index -> inbox.snapshot(new Event.Compacted(index)),
            signals.logWriter());
    PendingProposals<R> pending = new PendingProposals<>();
    awaited = new AwaitedEntries<>(parts.seed());
    long replayedIndex = wal.entryIds().lastIndex();
    applier =
        new Applier<>(
            wal,
            stateMachine,
            new StateJudge(self, stateMachine, this::membership, replayedIndex),
            new Applier.Told<>(
                pending,
                awaited,
                snapshotter,
                this::restored,
                report -> inbox.reported(self, report)),
            new Applier.Turns(parts.time(), signals.applier(), parts.listener()::turnEnded));
    CoreConfig config =
        stateMachine.needsWallClock()
            ? parts.config().withFirstStoredBytes(EntryCodec.storedBytes(Long.BYTES))
            : parts.config();
    RaftCore core = new RaftCore(config, recovery.initial(), recovered, parts.seed());
    driver =
        new CoreDriver<>(
            parts,
            core,
            clock,
            inbox,
            pending,
            new CoreDriver.Actors<>(applier, logWriter, snapshotter));
  }

  /** A snapshot has replaced the state; the log is next. Called by the applier. */
  private void restored(Snapshot snapshot) {
    logWriter.reset(
        snapshot.lastIncluded(), () -> inbox.snapshot(new Event.SnapshotInstalled(snapshot)));
  }

  public Applier<R> applier() {
    return applier;
  }

  public LogWriter logWriter() {
    return logWriter;
  }

  public Snapshotter snapshotter() {
    return snapshotter;
  }

  /**
   * The applied entries from this index on: up to so many bytes, but at least one. Empty if the
   * first is not applied, or no longer in the log. Waits for the disk; do not interrupt it.
   */
  public Optional<EntryBatch> readApplied(long from, int maxBytes) throws IOException {
    long last = readableIndex();
    return from > last ? Optional.empty() : wal.read(from, last + 1, maxBytes);
  }

  /** The same for the entries of its log, committed or not. */
  public Optional<EntryBatch> readLogged(long from, int maxBytes) throws IOException {
    return wal.read(from, Long.MAX_VALUE, maxBytes);
  }

  /** The index of the last entry that {@link #readApplied} can return. */
  public long readableIndex() {
    // While a snapshot is installed, the state is ahead of a log that may have wrong entries.
    return Math.min(applier.appliedIndex(), status().commitIndex());
  }

  /** Finds the outcome of commands that another leader may have appended. */
  public AwaitedEntries<R> awaited() {
    return awaited;
  }

  public HybridClock clock() {
    return clock;
  }

  /** The status of the replica after its last turn. */
  public Status status() {
    return driver.status();
  }

  /** Its queues, and how long its stages take. Any thread. */
  public ReplicaFigures figures() {
    return new ReplicaFigures(
        driver.times().toDurable(),
        driver.times().toCommitted(),
        applier.times(),
        inbox.waitingCalls(),
        inbox.waitingMessages());
  }

  /** How long its own work takes, for the failure detectors. Any thread. */
  public WorkTimes work() {
    return driver.times().work();
  }

  /** The id of this replica. */
  public NodeId self() {
    return self;
  }

  /** The configuration in force for this replica, committed or not. */
  public Membership membership() {
    return driver.membership();
  }

  /**
   * The other voter that has most of the log; empty unless this node is the leader and there are
   * other voters.
   */
  public Optional<NodeId> furthestVoter() {
    List<NodeId> voters = membership().voters();
    return status().peers().stream()
        .filter(peer -> voters.contains(peer.node()))
        .max(Comparator.comparingLong(Status.Peer::matchIndex))
        .map(Status.Peer::node);
  }

  /** Proposes the commands, in this order. Each call is ended exactly once. */
  public void propose(List<PendingProposal<R>> calls) {
    inbox.propose(calls);
  }

  /**
   * If this replica leads, or the read {@linkplain PendingRead#acceptsFollower accepts a follower},
   * runs the read once it can see everything acknowledged before now. A read as of a timestamp also
   * waits until an entry with a later timestamp is applied; if there is none in the log, the leader
   * creates one.
   */
  public void read(PendingRead read) {
    if (isWithinClockBound(read)) {
      inbox.read(read);
    }
  }

  /**
   * Runs the read on the state that this replica has applied, in any role. It refuses the read
   * while it lacks data that it had before its disk was damaged, and while it may not take part. A
   * read as of a timestamp waits until an entry with this or a later timestamp is applied here;
   * nobody creates one for it.
   */
  public void readLocal(PendingRead read) {
    if (isRepairing()) {
      read.refused(Refusal.REPAIRING);
    } else if (transport.isHeld()) {
      read.refused(Refusal.REPAIRING); // Its empty state may stand in for a lost one.
    } else if (isWithinClockBound(read)) {
      applier.readLocal(read);
    }
  }

  /** Merges the timestamp of a read: all new timestamps of this replica will be later. */
  private boolean isWithinClockBound(PendingRead read) {
    long asOf = read.asOfHlc();
    if (asOf != 0 && clock.observe(asOf) instanceof HybridClock.Observed.Refused(var aheadMillis)) {
      read.aheadOfClock(aheadMillis);
      return false;
    }
    return true;
  }

  /**
   * Runs the read on the state that this replica has applied, even during repairs. For observers.
   */
  public void readForObserver(PendingRead read) {
    applier.readLocal(read);
  }

  /** Whether this replica still lacks data that it had before its disk was damaged. Any thread. */
  public boolean isRepairing() {
    return driver.isRepairing();
  }

  /**
   * The result of the last comparison of states that this replica made as leader; null if there was
   * none.
   */
  public @Nullable StateComparison lastComparison() {
    return driver.lastComparison();
  }

  /**
   * There is evidence that this peer's process has ended. It may be wrong: it is only a hint that
   * shortens the wait for an election.
   */
  public void peerGone(NodeId peer) {
    inbox.gone(peer);
  }

  /**
   * Advises timeouts that are this much longer than the configured ones, until the next advice.
   *
   * @return the election timeout that results
   */
  public long waitLonger(long extraNanos) {
    return driver.waitLonger(extraNanos);
  }

  /** Limits who may lead, from its next turn on. */
  public void restrain(Event.Restrained restraint) {
    driver.restrain(restraint);
  }

  /**
   * A peer has connected. Call this before you pass on a message of that connection.
   *
   * @param run differs after each start of the peer
   */
  public void connected(NodeId peer, long run) {
    inbox.connected(peer, run);
  }

  /** A peer reports the highest feature level that it supports. */
  public void supports(NodeId node, int level) {
    inbox.supports(node, level);
  }

  /** All founders support this feature level, so the cluster serves at no lower one. */
  public void foundersSupport(int level) {
    driver.levels().foundersSupport(level);
  }

  /** The state follows the rules of this level. Call it before the first turn. */
  public void stateHas(int level) {
    driver.levels().stateHas(level, membership());
  }

  /** Whether a state with the rules of this feature level may serve calls. Any thread. */
  public boolean servesAt(int stateLevel) {
    return driver.levels().servesAt(stateLevel, membership());
  }

  /** A peer reports the hash of its state. */
  public void receive(NodeId from, StateReport report) {
    inbox.reported(from, report);
  }

  /** The leader says that a traced call waits for this entry. */
  public void receive(TracedEntry entry) {
    inbox.traced(entry);
  }

  /**
   * A message from a peer arrived.
   *
   * @param entries the bytes of an Append's entries; none for other messages
   */
  public void receive(NodeId from, Message message, EntryBatch entries) {
    inbox.receive(from, message, entries);
  }

  /**
   * Transfers leadership.
   *
   * @param ended gets whether it succeeded, and the detail, on the replica's turn
   */
  public void transfer(NodeId to, BiConsumer<Boolean, String> ended) {
    inbox.transfer(to, ended);
  }

  /**
   * Changes the configuration.
   *
   * @param ended gets the outcome and the detail, on the replica's turn
   */
  public void change(Event.MembershipRequested request, BiConsumer<Outcome, String> ended) {
    inbox.change(request, ended);
  }

  /** The first turn. */
  public void start() {
    driver.start();
  }

  /** When a turn is due even without input, in monotonic nanoseconds. */
  public long nextDeadlineNanos() {
    return driver.nextDeadlineNanos();
  }

  /**
   * Runs a turn: all waiting input, then the clock.
   *
   * @return whether there was anything to do
   */
  public boolean runOnce() {
    return driver.runOnce();
  }

  /** Ends every waiting call and read. Call it after the last turn of all actors. */
  public void stopped() {
    driver.stopped();
  }
}
