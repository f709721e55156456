package dev.palisade.kv.server.disk;

import static dev.palisade.raft.jobs.Job.OnFailure.REPORT;

import dev.palisade.kv.edge.Edge;
import dev.palisade.kv.edge.admission.Space;
import dev.palisade.kv.edge.admission.Space.Level;
import dev.palisade.kv.edge.admission.Space.Usage;
import dev.palisade.kv.edge.node.ObserverRead;
import dev.palisade.kv.server.config.ServerConfig;
import dev.palisade.kv.server.port.EdgeTimer;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.store.StateStorage;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.Snapshot;
import dev.palisade.raft.core.Effect.RoleName;
import dev.palisade.raft.jobs.Job;
import dev.palisade.raft.replica.Replica;
import dev.palisade.raft.runtime.RaftNode;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures the disk and the state, and tells the edge how much room there is. A leader with almost
 * none hands leadership over, since another node may have more. A node with too little frees the
 * space of what was deleted. One caller at a time.
 */
public final class SpaceWatch {
  public static final Job JOB = Job.periodic("space", 500, REPORT).on(EdgeTimer.THREAD);

  private static final Logger LOG = LoggerFactory.getLogger("palisade.node");

  /** If no node has room, leadership must not move all the time. */
  private static final long HAND_OVER_EVERY_NANOS = 60_000_000_000L;

  /** While clients delete, the files are not rewritten for each deletion. */
  private static final long RECLAIM_EVERY_NANOS = 5_000_000_000L;

  /** A snapshot writes the memtables to files; a node that has no room for them would stop. */
  private static final long LEAST_FREE_BYTES = 64 << 20;

  private static final long NEVER = -1;

  private final ServerConfig config;
  private final StateStorage storage;
  private final Edge edge;
  private final Space space;
  private final Replica<Outcome> replica;
  private Level level = Level.ENOUGH;
  private boolean isHistoryCutShort;
  private long handedOverNanos = System.nanoTime() - HAND_OVER_EVERY_NANOS;
  private final Supplier<KvStateMachine> machine;
  private long reclaimedNanos = System.nanoTime() - RECLAIM_EVERY_NANOS;

  /** The compacted revision at which space was last reclaimed. */
  private volatile long reclaimedRevision = NEVER;

  /** Of the last snapshot that was taken for this. */
  private volatile long snapshotIndex = NEVER;

  private volatile boolean awaitsSnapshot;

  public SpaceWatch(
      ServerConfig config,
      StateStorage storage,
      Supplier<KvStateMachine> machine,
      Edge edge,
      RaftNode<Outcome> node) {
    this.machine = machine;
    this.config = config;
    this.storage = storage;
    this.edge = edge;
    this.space = edge.space();
    this.replica = node.replica();
  }

  public void look() {
    Usage disk = disk();
    Usage state = state();
    if (disk.limitBytes() > 0) {
      space.observeFreeDisk(disk.limitBytes() - disk.usedBytes());
    }
    long leaseBytes = machine.get().ownership().leases().diskBytesToEnd();
    Level now =
        space.observe(
            List.of(
                Usage.ofDisk(disk.usedBytes(), disk.limitBytes(), state.usedBytes(), leaseBytes),
                state));
    if (now != level) {
      level = now;
      tell(now);
    }
    tellOfHistory();
    if (now == Level.READ_ONLY && replica.status().role() == RoleName.LEADER) {
      handOver();
    }
    if (now == Level.ENOUGH) {
      storage.stopReclaiming();
      reclaimedRevision = NEVER;
    } else if (disk.limitBytes() - disk.usedBytes() >= leastFreeBytes(disk)) {
      reclaim();
    }
  }

  /** Memtables grow with the disk, to 64 MiB each, and two may wait. */
  private static long leastFreeBytes(Usage disk) {
    return Math.clamp(disk.limitBytes() / 64, LEAST_FREE_BYTES, 3 * LEAST_FREE_BYTES);
  }

  /** A snapshot also shortens the log, and lets go of the files that the one before it kept. */
  private void reclaim() {
    if (awaitsSnapshot) {
      return;
    }
    long now = System.nanoTime();
    if (storage.isReclaiming()) {
      // Without a new entry, the old snapshot would stay, and with it the old files.
      if (replica.applier().appliedIndex() > snapshotIndex) {
        awaitsSnapshot = true;
        replica.snapshotter().takeNow(this::taken);
      }
    } else if (now - reclaimedNanos >= RECLAIM_EVERY_NANOS) {
      reclaimedNanos = now;
      replica.readForObserver(
          new ObserverRead(now + RECLAIM_EVERY_NANOS, this::reclaimIfCompacted, () -> {}));
    }
  }

  private void taken(Snapshot snapshot) {
    snapshotIndex = snapshot.index();
    awaitsSnapshot = false;
  }

  /** Values leave the store when their history is compacted, not when their keys are deleted. */
  private void reclaimIfCompacted() {
    long compacted = machine.get().compactedRevision();
    if (compacted != reclaimedRevision) {
      reclaimedRevision = compacted;
      storage.reclaimSpace();
    }
  }

  private Usage disk() {
    DiskRoom room = DiskRoom.of(config.data());
    if (room.sizeBytes() == 0) {
      LOG.warn("cannot measure the disk of {}: {}", config.data(), "the system reports no size");
      return new Usage("disk", 0, 0); // The log will find out whether the disk works.
    }
    return new Usage("disk", room.usedBytes(), room.sizeBytes());
  }

  private Usage state() {
    return new Usage(
        "state's limit (max-state-bytes)", storage.diskBytes(), config.storage().maxStateBytes());
  }

  private void tell(Level now) {
    switch (now) {
      case ENOUGH -> LOG.info("there is room for new data again: {}", space.describe());
      case NO_NEW_DATA ->
          LOG.warn("refusing new data until there is more room: {}", space.describe());
      case READ_ONLY ->
          LOG.warn("refusing all writes except those that free space: {}", space.describe());
    }
  }

  private void tellOfHistory() {
    if (edge.isHistoryCutShort() == isHistoryCutShort) {
      return;
    }
    isHistoryCutShort = !isHistoryCutShort;
    if (isHistoryCutShort) {
      LOG.warn("cutting the history short for lack of room: {}", space.describe());
    } else {
      LOG.info("this node no longer cuts the history short: {}", space.describe());
    }
  }

  private void handOver() {
    if (System.nanoTime() - handedOverNanos < HAND_OVER_EVERY_NANOS) {
      return;
    }
    handedOverNanos = System.nanoTime();
    replica.furthestVoter().ifPresent(this::handOverTo);
  }

  private void handOverTo(NodeId other) {
    replica.transfer(
        other,
        (done, detail) ->
            LOG.info("handing leadership over to {}, which may have more room: {}", other, detail));
  }
}
