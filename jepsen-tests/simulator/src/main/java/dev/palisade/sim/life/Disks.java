package dev.palisade.sim.life;

import dev.palisade.kv.edge.admission.DiskBudget;
import dev.palisade.kv.edge.admission.Space;
import dev.palisade.kv.edge.admission.StateBudget;
import dev.palisade.sim.world.ProcessEdge;
import dev.palisade.sim.world.SimNode;
import dev.palisade.sim.world.World;

/**
 * Measures the small disks of the nodes as often as a server does, and tells their edges. A disk
 * holds the rows of the state, and sometimes the files of another program. Not thread-safe.
 */
final class Disks {
  static final long BYTES = 512 << 10;
  static final long LOOK_NANOS = 500 * Life.MILLI;

  /** From here on, the puts that arrive between two looks may fill the rest. */
  private static final double NEARLY_FULL = 0.7;

  private final World world;
  private final Reference reference;
  private final Excuses excuses;
  private long otherBytes;

  Disks(World world, Reference reference, Excuses excuses) {
    this.world = world;
    this.reference = reference;
    this.excuses = excuses;
    world.scheduler().after(LOOK_NANOS, this::look);
  }

  /** A client is about to fill the disks, faster than they are measured. */
  void expectData() {
    excuses.diskIsFull(3 * LOOK_NANOS);
  }

  /** Another program takes the room that is left. */
  void fillUp() {
    otherBytes = Math.max(0, BYTES - reference.bytes());
  }

  /** The other program deletes its files. */
  void deleteOtherFiles() {
    otherBytes = 0;
  }

  private void look() {
    world.scheduler().after(LOOK_NANOS, this::look);
    long used = reference.bytes() + otherBytes;
    if (used >= NEARLY_FULL * BYTES) {
      expectData();
    }
    for (SimNode node : world.nodes()) {
      ProcessEdge edge = node.edge();
      if (edge != null) {
        DiskBudget disk = new DiskBudget(BYTES, BYTES - used, 0, 0, 0);
        node.deliver(() -> edge.space().observe(new Space.Measurement(disk, StateBudget.NONE)));
      }
    }
  }
}
