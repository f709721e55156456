package dev.palisade.sim.client;

import dev.palisade.proto.kv.StatusResponse;
import dev.palisade.sim.world.Rng;
import dev.palisade.sim.world.SimNode;
import dev.palisade.sim.world.World;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a client on one node, as a load balancer does: it moves only if that node's process ends or
 * leaves the cluster. The client's engine looks for the leader, so it is told that this node leads.
 * Below the feature level that forwards, it hears the truth. Not thread-safe.
 */
final class HomeNode {
  private final World world;
  private final Rng rng;
  private @Nullable SimNode home;

  HomeNode(World world, Rng rng) {
    this.world = world;
    this.rng = rng;
  }

  /** The client connects to this node; the first one becomes its home. */
  void connects(SimNode node) {
    home = home == null ? node : home;
  }

  /** The status of a node as the client gets it. */
  StatusResponse shown(StatusResponse status) {
    List<SimNode> candidates = world.survivors().stream().filter(SimNode::isRunning).toList();
    if (!candidates.isEmpty() && (home == null || !candidates.contains(home))) {
      home = rng.pick(candidates);
    }
    int id = home == null ? 0 : home.id().value();
    return status.toBuilder()
        .setRole(status.getNode() == id ? "leader" : "follower")
        .setLeader(id)
        .build();
  }
}
