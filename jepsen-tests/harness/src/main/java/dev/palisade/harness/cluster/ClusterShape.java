package dev.palisade.harness.cluster;

import dev.palisade.harness.net.NetKind;
import java.nio.file.Path;
import java.util.Set;

/**
 * The cluster to start.
 *
 * @param nodes 1 to 9
 * @param net how the nodes are connected
 * @param directory receives one directory per node: {@code n1}, {@code n2} and so on
 * @param preloads libraries that the planned faults need; nodes are started with them
 * @param seed chooses ports
 * @param diskMib the size of each node's own {@linkplain SmallDisks disk}; 0 if nodes use the disk
 *     of the directory
 */
public record ClusterShape(
    int nodes, NetKind net, Path directory, Set<Preload> preloads, long seed, int diskMib) {
  public ClusterShape {
    if (nodes < 1 || nodes > 9) {
      throw new IllegalArgumentException(
          "invalid cluster size " + nodes + "; expected 1 to 9 nodes");
    }
    directory = directory.toAbsolutePath().normalize();
    preloads = Set.copyOf(preloads);
  }

  /** A cluster whose nodes use the disk of the directory. */
  public ClusterShape(int nodes, NetKind net, Path directory, Set<Preload> preloads, long seed) {
    this(nodes, net, directory, preloads, seed, 0);
  }
}
