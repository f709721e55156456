package dev.palisade.kv.server.disk;

import static dev.palisade.raft.jobs.Job.OnFailure.REPORT;

import dev.palisade.kv.edge.Edge;
import dev.palisade.kv.edge.admission.DiskBudget;
import dev.palisade.kv.edge.admission.ReclaimPlan;
import dev.palisade.kv.edge.admission.Space;
import dev.palisade.kv.edge.admission.Space.Level;
import dev.palisade.kv.edge.admission.StateBudget;
import dev.palisade.kv.server.config.ServerConfig;
import dev.palisade.kv.server.config.StorageSettings;
import dev.palisade.kv.server.port.EdgeTimer;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.store.StateSize;
import dev.palisade.kv.state.store.StateStorage;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.jobs.Job;
import dev.palisade.raft.replica.Replica;
import dev.palisade.raft.runtime.RaftNode;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures the disk and the state, tells the edge how much room there is, and frees dead data when
 * the edge or an operator asks for it. One caller at a time, unless a method says otherwise.
 */
public final class SpaceWatch {
  public static final Job JOB = Job.periodic("space", 500, REPORT).on(EdgeTimer.THREAD);

  private static final Logger LOG = LoggerFactory.getLogger("palisade.node");

  private final ServerConfig config;
  private final StateStorage storage;
  private final Edge edge;
  private final Space space;
  private final Replica<Outcome> replica;
  private Level level = Level.ENOUGH;
  private boolean isHistoryCutShort;
  private final Supplier<KvStateMachine> machine;
  private final AtomicBoolean hasPassEnded = new AtomicBoolean();
  private final DemandedPasses demanded = new DemandedPasses(this::beginDemanded);

  /** Completes after a measurement that begins later. */
  private volatile CompletableFuture<@Nullable Void> nextLook = new CompletableFuture<>();

  private long lastCompacted;
  private long admittedAtCompaction;
  private boolean hasDiskSize = true;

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
    CompletableFuture<@Nullable Void> thisLook = nextLook;
    nextLook = new CompletableFuture<>();
    try {
      space.observe(measure());
      if (edge.peerSpace().look() instanceof NodeId other) {
        LOG.info("handing leadership over to {}, which has more room", other);
      }
    } finally {
      thisLook.complete(null);
    }
    reclaim(space.plan());
    tell(space.level());
    tellOfHistory();
  }

  /**
   * Frees all dead data now. Any thread.
   *
   * @param then runs once the edge knows the new room; it must not block
   */
  public void reclaimNow(Runnable then) {
    demanded.add(then);
  }

  private void beginDemanded(Runnable then) {
    Runnable ended =
        () -> {
          var _ = nextLook.thenRun(then);
        };
    new ReclaimPass(replica, storage, ended).begin(this::afterSweep);
  }

  /** A large compaction may answer before it has dropped all versions. */
  private void afterSweep(Runnable then) {
    if (machine.get().isSweeping()) {
      var _ = nextLook.thenRun(() -> afterSweep(then));
    } else {
      then.run();
    }
  }

  /** The end of a pass counts only from the next look on, when the log has become shorter too. */
  private void reclaim(ReclaimPlan plan) {
    if (hasPassEnded.getAndSet(false)) {
      plan.ended();
    } else if (plan.begins()) {
      new ReclaimPass(replica, storage, () -> hasPassEnded.set(true)).begin(Runnable::run);
    } else if (plan.hasFreedEnough() && !demanded.isRunning()) {
      storage.stopReclaiming();
    }
  }

  private Space.Measurement measure() {
    StorageSettings settings = config.storage();
    StateSize size = storage.size();
    DiskRoom room = DiskRoom.of(config.data());
    if (room.sizeBytes() == 0 && hasDiskSize) { // The log will find out whether the disk works.
      LOG.warn("cannot measure the disk of {}: {}", config.data(), "the system reports no size");
    }
    hasDiskSize = room.sizeBytes() > 0;
    long leaseBytes = machine.get().ownership().leases().diskBytesToEnd();
    long counted = settings.isQuota() ? size.versionBytes() : size.bytes();
    if (config.etcd().isStrict()) {
      counted = Math.max(counted, putBytesSinceCompaction());
    }
    return new Space.Measurement(
        new DiskBudget(
            room.sizeBytes(),
            room.availableBytes(),
            settings.segmentBytes(),
            size.bytes(),
            leaseBytes),
        new StateBudget(counted, settings.maxStateBytes(), settings.isQuota()),
        size,
        settings.mayCutHistory());
  }

  /** etcd does not compress, so these would take their full size there. */
  private long putBytesSinceCompaction() {
    long compacted = machine.get().compactedRevision();
    if (compacted != lastCompacted) {
      lastCompacted = compacted;
      admittedAtCompaction = space.admittedBytes();
    }
    return space.admittedBytes() - admittedAtCompaction;
  }

  private void tell(Level now) {
    if (now == level || now == Level.RECLAIMING) {
      return;
    }
    level = now;
    switch (now) {
      case RECLAIMING -> {}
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
      boolean isForPeer = space.cutsHistoryForPeer() && !space.cutsHistory();
      LOG.warn(
          "cutting the history short for lack of room: {}",
          isForPeer ? "the disk of another member is nearly full" : space.describe());
    } else {
      LOG.info("this node no longer cuts the history short: {}", space.describe());
    }
  }
}
