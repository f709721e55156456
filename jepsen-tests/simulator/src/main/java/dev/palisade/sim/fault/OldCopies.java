package dev.palisade.sim.fault;

import dev.palisade.raft.NodeId;
import dev.palisade.raft.replica.Replica;
import dev.palisade.sim.world.FolderCopy;
import dev.palisade.sim.world.OldCopy;
import dev.palisade.sim.world.Rng;
import dev.palisade.sim.world.SimNode;
import dev.palisade.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * Copies the folders of nodes at random moments, and puts single ones back; see {@link OldCopy}.
 * Not thread-safe.
 */
public final class OldCopies {
  private static final long SECOND = 1_000_000_000L;

  private final World world;
  private final Rng rng;
  private final long untilNanos;
  private final TreeMap<NodeId, List<FolderCopy>> copies = new TreeMap<>();

  public OldCopies(World world, long untilNanos) {
    this.world = world;
    this.untilNanos = untilNanos;
    rng = Rng.of(world.seed(), "old copies");
  }

  public void begin() {
    world.nodes().forEach(node -> node.oldCopy().noteCommits());
    long gap = rng.pick(List.of(SECOND / 5, SECOND / 2, SECOND));
    for (long at = rng.around(gap); at < untilNanos; at += rng.around(gap)) {
      world.scheduler().at(at, this::act);
    }
  }

  private void act() {
    SimNode node = rng.pick(world.begun());
    int kind = rng.below(10);
    if (kind < 5) {
      copy(node);
    } else if (kind < 8) {
      putBack(node);
    } else if (world.leader() instanceof SimNode leader && !leader.equals(node)) {
      putBackBehind(leader, node);
    }
  }

  /** The copy of an only voter would lead at once. */
  private void copy(SimNode node) {
    if (node.isSound()
        && node.replica() instanceof Replica<?> replica
        && replica.status().durableIndex() > 0
        && replica.status().lostUpTo() == null
        && !replica.membership().isOnlyVoter(node.id())) {
      copies.computeIfAbsent(node.id(), _ -> new ArrayList<>()).add(new FolderCopy(node));
    }
  }

  private void putBack(SimNode node) {
    List<FolderCopy> own = copies.get(node.id());
    if (own != null
        && node.isRunning()
        && node.isSound()
        && world.canLose(node.id())
        && world.scheduler().nowNanos() < untilNanos) {
      node.oldCopy().begin(rng.pick(own));
    }
  }

  /** The leader misses what happens meanwhile, and then reaches only this node for a while. */
  private void putBackBehind(SimNode leader, SimNode node) {
    long pauseNanos = rng.between(SECOND, 3 * SECOND);
    if (world.scheduler().nowNanos() + 2 * pauseNanos > untilNanos) {
      return;
    }
    leader.stalls().pause(pauseNanos);
    for (SimNode other : world.begun()) {
      cutFor(leader, other, other.equals(node) ? pauseNanos : 2 * pauseNanos);
    }
    world.scheduler().after(pauseNanos - SECOND / 50, () -> putBack(node));
  }

  private void cutFor(SimNode one, SimNode other, long nanos) {
    world.network().cut(one.id(), other.id());
    world.network().cut(other.id(), one.id());
    world
        .scheduler()
        .after(
            nanos,
            () -> {
              world.network().mend(one.id(), other.id());
              world.network().mend(other.id(), one.id());
            });
  }
}
