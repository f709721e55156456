package dev.palisade.sim.world;

import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.raft.EntryId;
import dev.palisade.raft.MemberAddress;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.detect.Health;
import dev.palisade.raft.replica.Replica;
import dev.palisade.raft.replica.bootstrap.Applicant;
import dev.palisade.raft.replica.bootstrap.Charter;
import dev.palisade.raft.replica.bootstrap.PeerState;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A node of the cluster: its {@link Hardware}, and the {@link SimProcess} that runs on it, if any.
 * Not thread-safe.
 */
public final class SimNode {
  /** A turn of an actor. */
  interface Turn {
    void run() throws IOException;
  }

  private final World world;
  private final NodeId id;
  private final Hardware hardware;
  private final Stalls stalls;
  private final Delays delays;
  private final Losses losses;
  private final Supervisor supervisor;
  private final OldCopy oldCopy = new OldCopy(this);

  /** Whether it was ever started. */
  private boolean joined;

  /** Whether its log was damaged while its process ran, and the process has not restarted since. */
  private boolean unnoticed;

  private @Nullable MemberAddress ownAddress;
  private @Nullable Membership initial;
  private boolean isAway;

  SimNode(World world, NodeId id) {
    this.world = world;
    this.id = id;
    Rng rng = Rng.of(world.seed(), "node " + id);
    this.hardware = new Hardware(world, id, rng);
    this.stalls = new Stalls(world, id, hardware.clock());
    this.delays = new Delays(world, hardware, rng);
    this.losses = new Losses(world, id);
    this.supervisor = new Supervisor(this, losses, rng);
  }

  // Properties.

  public NodeId id() {
    return id;
  }

  /** The address for clients. */
  public String endpoint() {
    return id + ":1";
  }

  /** What it announces from its settings; null unless it is a named member. */
  public @Nullable MemberAddress ownAddress() {
    return ownAddress;
  }

  /** Changes that setting; call it while no process runs. */
  public void ownAddress(MemberAddress now) {
    ownAddress = now;
  }

  World world() {
    return world;
  }

  public Hardware hardware() {
    return hardware;
  }

  /** What keeps its process, or its storage engine, from running. */
  public Stalls stalls() {
    return stalls;
  }

  Delays delays() {
    return delays;
  }

  /** The value of its monotonic clock. */
  public long monotonicNanos() {
    return hardware.clock().monotonicNanos();
  }

  public ProcessState processState() {
    return supervisor.state();
  }

  /** Whether it was ever started. */
  public boolean isBegun() {
    return joined;
  }

  /** The highest feature level that its program supports. */
  int featureLevel() {
    return supervisor.featureLevel();
  }

  /** Whether its disk has a record that this node has run. */
  boolean knows(NodeId other) {
    return supervisor.roster().has(other);
  }

  /** Whether it has taken part in its cluster. */
  boolean hasRun() {
    return knows(id());
  }

  /** Whether it had a log on a disk that was wiped. */
  boolean hasLostItsLog() {
    return supervisor.hasLostItsLog();
  }

  /** Whether it has lost nothing. */
  public boolean isSound() {
    return hardware.isSound()
        && !losses.isQuarantined()
        && oldCopy.isOver()
        && processState() != ProcessState.LOST;
  }

  /**
   * Whether this entry is durable here, or may have been before the disk was damaged.
   *
   * @param known the last entry that was known to be durable when the process ended
   */
  boolean mayHold(EntryId entry, EntryId known) {
    if (!isSound()) {
      return true;
    }
    SimProcess running = process();
    return running == null ? known.index() >= entry.index() : running.holdsDurably(entry);
  }

  // Process.

  @Nullable SimProcess process() {
    return supervisor.process();
  }

  public boolean isRunning() {
    return process() != null;
  }

  /** Whether its process believes that it leads. */
  public boolean leads() {
    SimProcess running = process();
    return running != null && running.leads();
  }

  /** The server's edge of the running process; null if none runs. */
  public @Nullable ProcessEdge edge() {
    SimProcess running = process();
    return running == null ? null : running.edge();
  }

  /** The replica of the running process; null if none runs. */
  public @Nullable Replica<Outcome> replica() {
    SimProcess running = process();
    return running == null ? null : running.replica();
  }

  /** What the failure detectors of the running process know; null if there are none. */
  public @Nullable Health health() {
    SimProcess running = process();
    return running == null ? null : running.health();
  }

  /** The state machine of the running process; null if none runs. */
  public @Nullable KvStateMachine machine() {
    SimProcess running = process();
    return running == null ? null : running.machine();
  }

  /** Gives it a program that supports this feature level; call it before it starts. */
  public void install(int featureLevel) {
    supervisor.install(featureLevel);
  }

  /** Starts the process for the first time. */
  public void join() {
    isAway = false;
    joined = true;
    start();
  }

  /** Starts it as a node that replaces lost members, with the configuration from its bootstrap. */
  public void joinWith(Membership first) {
    initial = first;
    join();
  }

  /** The configuration in force until its log has one. */
  Membership initial() {
    return initial == null ? world.membership() : initial;
  }

  boolean replacesLostMembers() {
    return initial != null;
  }

  /** Its disk leaves the machine unchanged, until the next {@link #join}. */
  public void takeAway() {
    isAway = true;
    losePower();
  }

  /** What its process answers to a node without ids. */
  public PeerState describe(Charter charter, @Nullable Applicant applicant) {
    return process() instanceof SimProcess running
            && running.succession() instanceof ProcessSuccession succession
        ? succession.describe(charter, applicant)
        : new PeerState.Silent("down", false);
  }

  /** Starts the process again unless it runs or must never run again. */
  public void start() {
    if (joined && !isAway && processState() == ProcessState.DOWN) {
      unnoticed = false;
      oldCopy.beforeStart();
      supervisor.start();
    }
  }

  void removed() {
    supervisor.removed();
  }

  /** Kills the process; its writes stay in the page cache. */
  public void kill() {
    supervisor.kill();
  }

  /** Ends the process, which restarts later with the newest program. */
  public boolean upgrade() {
    return supervisor.upgrade();
  }

  // Faults.

  /** The machine loses power. */
  public void losePower() {
    supervisor.losePower();
  }

  /** The disk is replaced by an empty one. */
  public void wipe() {
    supervisor.wipe();
  }

  /** The machine stops, and an older copy replaces its folder. */
  public void putBack(FolderCopy copy) {
    losePower();
    world.trace().note(id + " gets an older copy of its folder");
    copy.writeTo(hardware);
    world.oracles().logs().wentBack(id);
  }

  /** The older copy on which it runs alone among its peers, until it has caught up. */
  public OldCopy oldCopy() {
    return oldCopy;
  }

  /** Flips a bit in the log of the running process; a link or the next start will find it. */
  public boolean rotUnnoticed() {
    unnoticed = isRunning() && hardware.rot();
    return unnoticed;
  }

  /** The wall clock jumps. */
  public void stepClock(long millis) {
    hardware.stepClock(millis);
    SimProcess running = process();
    if (running != null) {
      running.clockStepped();
    }
  }

  /** Finds all undetected damage of its state and log now. */
  public void scrub() {
    if (unnoticed) {
      kill();
    }
    if (hardware.hasDamagedState()) {
      supervisor.quarantine("a scrub found damage");
    }
  }

  /** Ends all faults of the machine that can end. */
  public void heal() {
    stalls.end();
    hardware.heal();
    long aheadMillis = hardware.clock().aheadMillis();
    if (aheadMillis != 0 && world.settings().clocksAreSet()) {
      stepClock(-aheadMillis);
    }
    start();
  }

  /** Its process has lost some or all entries up to this one. */
  void lossDetected(EntryId lostUpTo) {
    losses.found(lostUpTo);
  }

  /** Its process has recovered everything. */
  void lossRepaired() {
    losses.repaired();
    hardware.disk().repaired();
  }

  /** Throws a Violation if its state has less than before a loss. */
  public void requireWhole() {
    KvStateMachine machine = machine();
    if (machine != null) {
      losses.requireWhole(machine);
    }
  }

  // Turns.

  /** Runs an action in a turn of the running process, if any. For clients and links. */
  public void deliver(Runnable action) {
    SimProcess running = process();
    if (running != null) {
      take(running, action::run);
    }
  }

  /** As above, once the thread that serves clients has handled this many operations. */
  public void deliver(int operations, Runnable action) {
    delays.afterClients(operations, () -> deliver(action));
  }

  void run(SimProcess of, long delayNanos, Turn turn) {
    runAt(of, world.scheduler().nowNanos() + delayNanos, turn);
  }

  /**
   * Runs a turn of the process if it still runs at that time. If it is paused, the turn runs later.
   */
  void runAt(SimProcess of, long atNanos, Turn turn) {
    world.scheduler().at(atNanos, () -> take(of, turn));
  }

  private void take(SimProcess of, Turn turn) {
    if (process() != of || stalls.isFrozen()) {
      return;
    }
    long pausedNanos = stalls.pausedNanos();
    if (pausedNanos > 0) {
      run(of, Math.min(pausedNanos, Stalls.LOOK_AGAIN_NANOS), turn);
    } else {
      supervisor.run(of, turn);
    }
  }

  /** The log could not be read. */
  void failed(SimProcess of, IOException cause) {
    supervisor.failed(of, cause);
  }

  /** Its setting max-txn-ops: half of the nodes have raised it. */
  public int maxTxnOps() {
    return Rng.of(world().seed(), "max-txn-ops of " + id()).pick(List.of(128, 4_096));
  }
}
