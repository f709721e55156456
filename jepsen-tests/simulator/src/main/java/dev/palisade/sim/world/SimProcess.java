package dev.palisade.sim.world;

import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.raft.EntryId;
import dev.palisade.raft.EntryIds;
import dev.palisade.raft.LogFlag;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.Snapshot;
import dev.palisade.raft.core.CoreConfig;
import dev.palisade.raft.core.Effect;
import dev.palisade.raft.core.Effect.RoleName;
import dev.palisade.raft.core.Status;
import dev.palisade.raft.detect.Beat;
import dev.palisade.raft.detect.Health;
import dev.palisade.raft.detect.Verdict;
import dev.palisade.raft.log.LogDamage;
import dev.palisade.raft.log.Wal;
import dev.palisade.raft.replica.Replica;
import dev.palisade.raft.replica.ReplicaParts;
import dev.palisade.raft.replica.health.HeldTransport;
import dev.palisade.raft.replica.spi.ReplicaListener;
import dev.palisade.raft.replica.spi.StateComparison;
import dev.palisade.raft.replica.spi.Transport;
import dev.palisade.sim.oracle.Oracle;
import dev.palisade.sim.oracle.Violation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * One process of a node, from its start to its end. It runs the production replica with its log and
 * state, and gives each actor a turn when it has work. Not thread-safe.
 */
final class SimProcess implements ReplicaListener {
  private final SimNode node;
  private final Wal wal;
  private final World world;
  private final Delays delays;
  private final WatchedState state;
  private final Replica<Outcome> replica;
  private final ProcessEdge edge;
  private final @Nullable ProcessMonitor monitor;
  private final ProcessRoster roster;
  private boolean replicaDue;
  private boolean writerDue;
  private boolean applierDue;
  private boolean snapshotterDue;
  private boolean isApplierAtWork;
  private final Alarm snapshotAlarm;
  private final Alarm applierAlarm;
  private long timerAtNanos = Long.MAX_VALUE;
  private final List<Runnable> afterSync = new ArrayList<>();
  private boolean clockSuspect;

  /** For the entries that the next turn of the applier will apply. */
  private long paidNanos;

  /** The feature levels that peers reported. */
  private final TreeMap<NodeId, Integer> levels = new TreeMap<>();

  /** Differs from that of every other process. */
  private final long run;

  /** The process of each peer from which the last message came. */
  private final TreeMap<NodeId, Long> runs = new TreeMap<>();

  /** The senders of messages since the replica's last turn. */
  private final TreeSet<NodeId> received = new TreeSet<>();

  SimProcess(SimNode node, Wal wal, long seed) throws IOException {
    this.node = node;
    this.wal = wal;
    this.run = seed;
    this.world = node.world();
    this.delays = node.delays();
    snapshotAlarm = new Alarm(node, this, this::wakeSnapshotter);
    applierAlarm = new Alarm(node, this, this::wakeApplier);
    wal.onDamage(e -> node.run(this, delays.thinkNanos(), () -> node.failed(this, e)));
    state =
        new WatchedState(
            node, this, node.hardware().openState(world.bounds()), wal.entryIds().lastIndex());
    edge = new ProcessEdge(node, this);
    replica = new Replica<>(parts(seed));
    if (world.trustsClocks()) {
      replica.clock().agree(replica.clock().wallMillis() - node.monotonicNanos() / 1_000_000);
    }
    roster = new ProcessRoster(node, this, wal, seed);
    edge.serve(replica);
    monitor = world.server().runsDetectors() ? new ProcessMonitor(node, this, links()) : null;
  }

  private Transport links() {
    return new HeldTransport(new ProcessLinks(node, this, wal), () -> roster().takesPart());
  }

  ProcessRoster roster() {
    return roster;
  }

  private ReplicaParts<Outcome> parts(long seed) {
    Settings settings = world.settings();
    return new ReplicaParts<>(
        new CoreConfig(
            node.id(), world.server().timeouts(), settings.limits(), Replica.NO_OP_STORED_BYTES),
        node.initial(),
        wal,
        state,
        node.hardware().snapshots(),
        settings.snapshots(),
        settings.compareEveryNanos(),
        node.featureLevel(),
        links(),
        node.hardware().clock(),
        new Replica.Signals(
            this::wakeReplica, this::wakeWriter, this::wakeApplier, this::wakeSnapshotter),
        this,
        world.server().maxClockOffsetMillis(),
        seed);
  }

  void start() {
    if (!node.oldCopy().hasOtherHistory()) {
      world.oracles().logs().holds(node.id(), wal.base(), wal.entryIds());
    }
    // If the wall clock is behind the log's newest timestamp, the hybrid clock starts ahead of it.
    clockSuspect = isClockTooFarAhead();
    world.oracles().trueTime().starts(node.id());
    world.archive().ifPresent(archive -> archive.guard(node, this));
    replica.start();
    roster.wake();
    edge.start();
    world.archive().ifPresent(archive -> archive.serve(node, this));
    setTimer();
    if (monitor != null) {
      monitor.start();
    }
  }

  void hears(NodeId from, Beat beat) {
    if (monitor != null) {
      monitor.received(from, beat);
    }
  }

  /** What the failure detectors know; null if there are none. */
  @Nullable Health health() {
    return monitor == null ? null : monitor.health();
  }

  @Nullable ProcessSuccession succession() {
    return monitor == null ? null : monitor.succession();
  }

  long run() {
    return run;
  }

  void hears(NodeId from, int level, long itsRun) {
    if (!Objects.equals(runs.put(from, itsRun), itsRun)) {
      replica.connected(from, itsRun);
    }
    Integer before = levels.put(from, level);
    if (before == null || before != level) {
      replica.supports(from, level);
    }
  }

  Replica<Outcome> replica() {
    return replica;
  }

  Wal wal() {
    return wal;
  }

  KvStateMachine machine() {
    return state.machine();
  }

  ProcessEdge edge() {
    return edge;
  }

  boolean leads() {
    return replica.status().role() == RoleName.LEADER;
  }

  /** The last entry that this process knows to be durable in its log. */
  EntryId lastDurable() {
    Status status = replica.status();
    EntryIds ids = wal.entryIds();
    long index = Math.min(status.durableIndex(), ids.lastIndex());
    if (index < wal.base().index()) {
      return EntryId.ZERO; // The log is being emptied, so both the old and the new end are correct.
    }
    return index < ids.firstIndex() ? wal.base() : ids.idAt(index);
  }

  /** Runs what may put its clock on the majority's time, behind the timestamps that it has. */
  void mayStepClockBack(Runnable step) {
    boolean wasAhead = isClockTooFarAhead();
    step.run();
    clockSuspect |= !wasAhead && isClockTooFarAhead();
  }

  private boolean isClockTooFarAhead() {
    return replica.clock().aheadMillis() > world.server().maxClockOffsetMillis();
  }

  /** The wall clock jumped, so timestamps may be far ahead of it. */
  void clockStepped() {
    clockSuspect = true;
  }

  private void wakeReplica() {
    if (!replicaDue) {
      replicaDue = true;
      node.run(this, delays.thinkNanos(), this::replicaTurn);
    }
  }

  private void wakeWriter() {
    if (!writerDue) {
      writerDue = true;
      node.run(this, delays.diskNanos() + world.costs().syncNanos(), this::writerTurn);
    }
  }

  private void wakeApplier() {
    if (!applierDue) {
      applierDue = true;
      node.run(this, delays.applyNanos(), this::applierTurn);
    }
  }

  void received(NodeId from) {
    received.add(from);
  }

  private void replicaTurn() {
    replicaDue = false;
    // For the replica, messages that came before a pause arrive now.
    long now = world.scheduler().nowNanos();
    received.forEach(from -> world.oracles().contacts().heard(from, node.id(), now));
    received.clear();
    replica.runOnce();
    node.oldCopy().turnEnded(this);
    if (clockSuspect
        || replica.clock().aheadMillis() <= world.server().maxClockOffsetMillis() + 1) {
      setTimer();
      return;
    }
    throw new Violation(
        Oracle.CLOCK_BOUND,
        "the clock of %s is %d ms ahead of its wall clock, but only %d ms are allowed"
            .formatted(
                node.id(), replica.clock().aheadMillis(), world.server().maxClockOffsetMillis()));
  }

  private void writerTurn() {
    long stalledNanos = node.hardware().stalledNanos();
    if (stalledNanos > 0) {
      node.run(this, Math.min(stalledNanos, Stalls.LOOK_AGAIN_NANOS), this::writerTurn);
      return;
    }
    if (!afterSync.isEmpty()) {
      return; // The end of the sync takes this turn.
    }
    writerDue = false;
    long syncNanos = node.hardware().longSyncNanos();
    replica.logWriter().runOnce(syncNanos == 0 ? Runnable::run : afterSync::add);
    node.oldCopy().wrote(this);
    if (!afterSync.isEmpty()) {
      node.run(this, syncNanos, this::syncEnded);
    }
  }

  private void syncEnded() {
    afterSync.forEach(Runnable::run);
    afterSync.clear();
    writerTurn();
  }

  /**
   * In the middle of a turn, lets the time pass that the applier's rows have cost, while the rest
   * of the world runs. One stack cannot interleave several such turns. So only a leader does it,
   * which must answer renewals meanwhile; a follower pays before its next turn. No fault may end
   * the process while rows cost time.
   */
  void payForRows() {
    long owedNanos = leads() ? node.hardware().applierWork().take() : 0;
    if (owedNanos > 0) {
      isApplierAtWork = true;
      world.scheduler().runUntil(world.scheduler().nowNanos() + owedNanos);
      isApplierAtWork = false;
    }
  }

  private void applierTurn() throws IOException {
    if (isApplierAtWork) {
      applierDue = false; // The turn that runs asks for the next one.
      return;
    }
    long owedNanos = node.hardware().applierWork().take();
    if (owedNanos > 0) {
      node.run(this, owedNanos, this::applierTurn);
      return;
    }
    long heldNanos = node.stalls().applierHeldNanos();
    if (heldNanos > 0) {
      node.run(this, Math.min(heldNanos, Stalls.LOOK_AGAIN_NANOS), this::applierTurn);
      return;
    }
    long backlog = replica.status().commitIndex() - replica.applier().appliedIndex();
    long cost = backlog * world.costs().entryNanos() - paidNanos;
    if (cost > 0 && paidNanos <= 0) {
      paidNanos += cost;
      node.run(this, cost, this::applierTurn);
      return;
    }
    applierDue = false;
    long before = replica.applier().appliedIndex();
    boolean worked = replica.applier().runOnce();
    // More may have been committed meanwhile; the next turn pays for it.
    long applied = replica.applier().appliedIndex() - before;
    paidNanos = Math.min(0, paidNanos - applied * world.costs().entryNanos());
    if (worked) {
      wakeApplier(); // More batches may be waiting.
      wakeReplica(); // The replica must tell the core the applied index.
    }
    applierAlarm.ringAt(replica.applier().nextDeadlineNanos());
  }

  private void wakeSnapshotter() {
    if (!snapshotterDue) {
      snapshotterDue = true;
      node.run(this, delays.snapshotNanos(), this::snapshotterTurn);
    }
  }

  private void snapshotterTurn() throws IOException {
    snapshotterDue = false;
    replica.snapshotter().runOnce();
    snapshotAlarm.ringAt(replica.snapshotter().nextDeadlineNanos());
  }

  private void setTimer() {
    long due = node.hardware().clock().trueTimeOf(replica.nextDeadlineNanos());
    if (due < timerAtNanos) {
      timerAtNanos = due;
      node.runAt(this, due, () -> timerDue(due));
    }
  }

  /** Deadlines usually move before they pass; then the timer is set again. */
  private void timerDue(long due) {
    if (timerAtNanos != due) {
      return;
    }
    timerAtNanos = Long.MAX_VALUE;
    if (replica.nextDeadlineNanos() <= node.hardware().clock().monotonicNanos()) {
      wakeReplica();
    } else {
      setTimer();
    }
  }

  @Override
  public void roleChanged(Effect.RoleChanged change) {
    edge.roleChanged(change);
    world
        .trace()
        .note(
            2,
            node.id().value() * 4L + change.role().ordinal(),
            () -> node.id() + " is " + change.role() + " of term " + change.term());
    if (change.role() == RoleName.LEADER) {
      // A leader's clock follows its log, whatever timestamps that contains.
      clockSuspect |= isClockTooFarAhead();
      world.oracles().elections().leads(node.id(), change.term());
      EntryIds ids = wal.entryIds();
      world.oracles().logs().holds(node.id(), wal.base(), ids);
      world.oracles().logs().leads(node.id(), change.term(), ids);
      world.leads(node);
    }
  }

  /** Whether this entry is durable here. */
  boolean holdsDurably(EntryId id) {
    return replica.status().durableIndex() >= id.index()
        && (wal.base().index() >= id.index() || wal.holds(id));
  }

  @Override
  public void turnEnded() {
    edge.turnEnded();
  }

  @Override
  public void snapshotTaken(Snapshot snapshot) {
    world.counts().snapshotTaken();
    world.trace().note(node.id() + " has a snapshot of " + snapshot.lastIncluded());
  }

  @Override
  public void snapshotInstalled(Snapshot snapshot) {
    world.counts().snapshotInstalled();
  }

  @Override
  public void membershipChanged(Membership membership) {
    for (NodeId member : membership.members()) {
      if (world.node(member).featureLevel() < membership.featureLevel()) {
        throw new Violation(
            Oracle.FEATURE_LEVEL,
            "%s has %s, but %s supports only level %d"
                .formatted(node.id(), membership, member, world.node(member).featureLevel()));
      }
    }
    world.trace().note(node.id() + " is of " + membership);
    if (monitor != null) {
      monitor.membershipChanged(membership);
    }
    if (membership.isJoint() && leads()) {
      long now = world.scheduler().nowNanos();
      world.oracles().contacts().begun(node.id(), membership, now);
    }
  }

  @Override
  public void failureFound(Verdict verdict) {
    world.trace().remark(() -> node.id() + " finds that " + verdict.sentence());
  }

  @Override
  public void failureEnded(Verdict verdict) {
    world.trace().remark(() -> node.id() + " no longer finds that " + verdict.sentence());
  }

  @Override
  public void evacuating(NodeId to, Verdict why) {
    world.trace().note(node.id() + " hands over to " + to + ", because " + why.sentence());
    world.oracles().evacuations().began(node.id(), to, world.scheduler().nowNanos());
  }

  @Override
  public void removed() {
    node.run(this, 0, node::removed);
  }

  @Override
  public void lossDetected(EntryId lostUpTo, @Nullable LogDamage damage) {
    node.lossDetected(lostUpTo);
  }

  @Override
  public void lossRepaired() {
    node.lossRepaired();
  }

  @Override
  public void flagChanged(LogFlag flag, boolean isRaised) {
    world.trace().note(node.id() + (isRaised ? " raises " : " lowers ") + flag);
    OldCopy copy = node.oldCopy();
    if (isRaised && !(flag == LogFlag.DIVERGED ? copy.hasOtherHistory() : copy.hasHappened())) {
      throw new Violation(Oracle.OLD_COPY, node.id() + " raises " + flag + " without a reason");
    }
  }

  @Override
  public void contradicted(NodeId from, EntryId entry) {
    if (!node.oldCopy().hasOtherHistory()) {
      throw new Violation(
          Oracle.LOG_MATCHING, from + " sends " + entry + ", which differs on " + node.id());
    }
  }

  @Override
  public void statesCompared(StateComparison comparison) {
    world.counts().statesCompared();
    for (NodeId each : comparison.equal()) {
      if (!world.oracles().reports().isRight(each, comparison.at())) {
        throw new Violation(
            Oracle.QUARANTINE,
            "%s counts %s as right at %s, although it reported no hash or a wrong one"
                .formatted(node.id(), each, comparison.at()));
      }
    }
  }
}
