package dev.palisade.sim.world;

import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.StateSummary;
import dev.palisade.kv.state.store.Continuation;
import dev.palisade.kv.state.store.MemoryStore;
import dev.palisade.kv.state.store.Store;
import dev.palisade.raft.EntryId;
import dev.palisade.raft.HardState;
import dev.palisade.raft.log.Wal;
import dev.palisade.raft.log.WalOptions;
import dev.palisade.raft.log.format.EntryBatch;
import dev.palisade.raft.log.format.LogIdentity;
import java.io.IOException;
import java.io.UncheckedIOException;

/** A copy of a cluster's state, from which a new cluster can start on the same machines. */
public final class Backup {
  private final byte[] image;
  private final EntryId applied;
  private final long revision;

  /** Copies a state that the cluster has, or had. */
  public Backup(Store state) {
    try {
      image = StoreImage.of(state);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    StateSummary summary = StateSummary.of(state);
    applied = summary.applied();
    revision = summary.revision();
  }

  /** Copies the state of this node. */
  public static Backup of(SimNode node) {
    return new Backup(node.hardware().store());
  }

  /** The state with which each node of the new cluster starts. */
  public MemoryStore restored() {
    try {
      MemoryStore rows = StoreImage.restore(image);
      KvStateMachine machine = new KvStateMachine(rows);
      machine.forgetMembership();
      machine.continueIn(Continuation.NEW_EPOCH);
      rows.flush();
      return rows;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Kills all nodes, replaces their data as {@code palisade snapshot restore} does, and starts them
   * as another cluster at the same addresses.
   */
  public void restore(World world) {
    world.trace().note("the cluster is restored from a backup of " + applied);
    world.begun().forEach(SimNode::kill);
    world.replaceCluster(applied);
    world.revisions().restored(revision);
    for (SimNode node : world.begun()) {
      try {
        replaceData(world, node);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    world.begun().forEach(SimNode::start);
  }

  private void replaceData(World world, SimNode node) throws IOException {
    Hardware hardware = node.hardware();
    hardware.disk().wipe();
    hardware.snapshots().wipe();
    hardware.store().replace(restored());
    hardware.snapshots().take(world.membership());
    Settings settings = world.settings();
    WalOptions options =
        new WalOptions(
            new LogIdentity(world.clusterId(), node.id()),
            settings.segmentBytes(),
            settings.tailCacheBytes(),
            world.seed());
    try (Wal wal = Wal.open(hardware.disk(), options)) {
      wal.stage(1, new HardState(applied.term(), null), EntryBatch.none(1));
      wal.reset(applied);
    }
  }
}
