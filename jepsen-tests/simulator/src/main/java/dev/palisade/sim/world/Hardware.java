package dev.palisade.sim.world;

import dev.palisade.kv.edge.EdgeSettings;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.command.Bounds;
import dev.palisade.kv.state.store.StateSizes;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.Snapshot;
import java.io.IOException;
import java.util.function.UnaryOperator;

/**
 * The machine of a node: a disk with the log, a store with the state, snapshots, and clocks, with
 * all their faults. Not thread-safe.
 */
public final class Hardware {

  private final NodeId id;
  private final Scheduler scheduler;
  private final Trace trace;
  private final Rng rng;
  private final SimDisk disk = new SimDisk();
  private final SimStore store;
  private final SimSnapshots snapshots;
  private final SimClock clock;
  private final Meter applierWork;
  private final Meter readerWork;
  private NodeSizes sizes;
  private boolean wiped;

  /** Whether the hash of the state does not match its rows. */
  private boolean diverged;

  private long stalledUntilNanos;
  private long slowDiskNanos;
  private long longSyncNanos;
  private long slowProcessNanos;

  Hardware(World world, NodeId id, Rng rng) {
    this.id = id;
    this.scheduler = world.scheduler();
    this.trace = world.trace();
    this.rng = rng;
    this.store = new SimStore(rng, world.settings().storeFlushChance());
    this.snapshots = new SimSnapshots(store, rng);
    sizes = NodeSizes.draw(world.seed(), id);
    applierWork = new Meter(world);
    readerWork = new Meter(world);
    long drift = world.settings().maxDriftPpm();
    long offset = world.settings().maxOffsetMillis();
    this.clock =
        new SimClock(scheduler, rng.between(-drift, drift + 1), rng.between(-offset, offset + 1));
  }

  NodeSizes sizes() {
    return sizes;
  }

  /** Replaces the memory plan that the seed drew; call it before the node starts. */
  public void sizes(StateSizes state, int pieceBytes) {
    sizes(state, pieceBytes, UnaryOperator.identity());
  }

  /** The same with other budgets for calls. */
  public void sizes(StateSizes state, int pieceBytes, UnaryOperator<EdgeSettings> budgets) {
    sizes = new NodeSizes(state, pieceBytes, budgets);
  }

  Meter applierWork() {
    return applierWork;
  }

  Meter readerWork() {
    return readerWork;
  }

  SimDisk disk() {
    return disk;
  }

  SimStore store() {
    return store;
  }

  SimSnapshots snapshots() {
    return snapshots;
  }

  public SimClock clock() {
    return clock;
  }

  /** Whether the content of the disk and of the store is undamaged. */
  boolean isSound() {
    return !wiped && !disk.hasFlippedBit() && !diverged && !store.isDamaged();
  }

  /** The disk was replaced by an empty one. */
  public boolean isWiped() {
    return wiped;
  }

  /** Whether the log is damaged, detected or not. */
  public boolean hasFlippedBit() {
    return disk.hasFlippedBit();
  }

  boolean isDiverged() {
    return diverged;
  }

  /** Whether a row of the state is missing and nothing has detected it yet. */
  boolean lacksRow() {
    return store.isLacking();
  }

  /** Whether the state is damaged or wrong. */
  boolean hasDamagedState() {
    return diverged || store.isDamaged();
  }

  /** A snapshot has replaced the state. */
  KvStateMachine restoreState(Snapshot snapshot, Bounds bounds) throws IOException {
    store.replace(snapshots.restored(snapshot));
    return openState(bounds);
  }

  KvStateMachine openState(Bounds bounds) {
    return new KvStateMachine(
        new MeteredStore(store, applierWork, readerWork), bounds, sizes.state());
  }

  /** The process ended, so the store loses everything that was not flushed. */
  void processEnded() {
    store.loseUnflushed();
  }

  void losePower() {
    disk.losePower(rng);
    snapshots.losePower();
  }

  /** Drops the state; the membership in the snapshots stays. */
  void dropState() {
    store.wipe();
    snapshots.quarantine();
    diverged = false;
  }

  void wipe() {
    disk.wipe();
    store.wipe();
    snapshots.wipe();
    diverged = false;
    wiped = true;
  }

  // Faults. Most methods return whether there was anything to damage.

  /** Changes the hash of the state and nothing else. */
  public boolean diverge() {
    diverged = true;
    return happened(true, "reports a wrong hash of its state");
  }

  /** Makes a row of the state unreadable. */
  public boolean rotState() {
    return happened(store.damage(), "has an unreadable row in its state");
  }

  /** Removes a row of the state. */
  public boolean loseRow() {
    return happened(store.lose(), "has lost a row of its state");
  }

  /** Makes it impossible to open the state. */
  public boolean rotPointer() {
    store.damageHead();
    return happened(true, "can no longer open its state");
  }

  /** Damages the manifest of the newest snapshot. */
  public boolean rotManifest() {
    return happened(snapshots.rotManifest(), "has a damaged manifest of its snapshot");
  }

  /** Flips a bit of the newest snapshot. */
  public boolean rotSnapshot() {
    return happened(snapshots.rot(), "has a damaged file in its snapshot");
  }

  /** Flips a bit of the durable log. */
  public boolean rot() {
    String where = disk.rot(rng);
    return happened(where != null, "has a flipped bit at " + where);
  }

  /** The machine will lose power in the disk operation with this number, counted from now. */
  public void losePowerIn(int operations) {
    disk.losePowerIn(operations);
  }

  /** For this long, no write becomes durable. */
  public void stallDisk(long nanos) {
    stalledUntilNanos = Math.max(stalledUntilNanos, scheduler.nowNanos() + nanos);
    happened(true, "has a stalled disk");
  }

  /** Each sync takes this much longer; 0 ends it. */
  public void slowDisk(long nanos) {
    slowDiskNanos = nanos;
  }

  /**
   * From now on, each sync takes this much longer. Unlike with {@link #slowDisk}, a write that
   * arrives meanwhile waits for the next one.
   */
  public void longSyncs(long nanos) {
    longSyncNanos = nanos;
  }

  long longSyncNanos() {
    return longSyncNanos;
  }

  /** How much longer a sync takes for both reasons. */
  public long syncNanos() {
    return slowDiskNanos + longSyncNanos;
  }

  /** Each turn of a process begins this much later; 0 ends it. */
  public void slowProcess(long nanos) {
    slowProcessNanos = nanos;
  }

  public long slowProcessNanos() {
    return slowProcessNanos;
  }

  /** From now on, both clocks run this many millionths too fast. */
  public void driftClock(long ppm) {
    clock.drift(ppm);
  }

  public void failNextSync() {
    disk.failNextSync();
  }

  /** Limits the bytes that can still be allocated; a negative number removes the limit. */
  public void limitDisk(long freeBytes) {
    disk.limitFreeBytes(freeBytes);
  }

  void stepClock(long millis) {
    happened(true, "has its clock stepped by " + millis + " ms");
    clock.step(millis);
  }

  /** Ends all faults that can end. */
  void heal() {
    stalledUntilNanos = 0;
    slowDiskNanos = 0;
    slowProcessNanos = 0;
    disk.heal();
  }

  long slowDiskNanos() {
    return slowDiskNanos;
  }

  /** How much longer the disk is stalled. */
  public long stalledNanos() {
    return Math.max(0, stalledUntilNanos - scheduler.nowNanos());
  }

  private boolean happened(boolean isSo, String what) {
    if (isSo) {
      trace.note(id + " " + what);
    }
    return isSo;
  }
}
