package dev.palisade.sim.world;

import java.io.IOException;
import java.io.UncheckedIOException;

/** A node's data folder at one moment, as a snapshot of its volume has it. */
public final class FolderCopy {
  private final SimDisk disk = new SimDisk();
  private final SimSnapshots snapshots;
  private final byte[] state;

  /** Copies the folder of a sound node, running or not. */
  public FolderCopy(SimNode node) {
    Hardware hardware = node.hardware();
    disk.copyFrom(hardware.disk());
    snapshots = new SimSnapshots(hardware.store(), Rng.of(0, "a copy takes no snapshot"));
    snapshots.copyFrom(hardware.snapshots());
    try {
      state = StoreImage.of(hardware.store());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Replaces the folder of a machine on which no process runs. */
  void writeTo(Hardware hardware) {
    hardware.dropState();
    hardware.disk().copyFrom(disk);
    hardware.snapshots().copyFrom(snapshots);
    try {
      hardware.store().replace(StoreImage.restore(state));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
