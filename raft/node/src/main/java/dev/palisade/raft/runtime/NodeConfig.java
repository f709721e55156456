package dev.palisade.raft.runtime;

import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.core.CoreConfig;
import dev.palisade.raft.detect.DetectorSettings;
import dev.palisade.raft.log.WalOptions.WhenEmpty;
import dev.palisade.raft.transport.PeerSecurity;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The settings of a node.
 *
 * @param clusterId the same on all members; the node refuses a directory or a peer of another
 *     cluster
 * @param self this node, one of {@code peerAddresses}
 * @param peerAddresses the address of each member for its peers, this node included
 * @param listen where this node listens for its peers
 * @param security how the nodes recognize each other
 * @param initial the configuration that is in force until the log or a snapshot contains one; a
 *     node that joins is not a member of it
 * @param log the settings of the log
 * @param compareEveryNanos the time between two comparisons of the members' states while this node
 *     leads; {@link Long#MAX_VALUE} for never
 * @param maxClockOffsetMillis a remote timestamp that is further ahead of the local clock than this
 *     is not merged
 */
public record NodeConfig(
    long clusterId,
    NodeId self,
    Map<NodeId, InetSocketAddress> peerAddresses,
    List<InetSocketAddress> listen,
    PeerSecurity security,
    Membership initial,
    Log log,
    long compareEveryNanos,
    long maxClockOffsetMillis,
    CoreConfig.Timeouts timeouts,
    CoreConfig.Limits limits,
    DetectorSettings detectors) {
  /**
   * The log.
   *
   * @param directory for the log only; created if it is missing
   * @param segmentBytes size of its files
   * @param whenEmpty what to do if there is no log
   */
  public record Log(Path directory, int segmentBytes, WhenEmpty whenEmpty) {}

  public NodeConfig {
    if (!peerAddresses.containsKey(self)) {
      throw new IllegalArgumentException(
          "the members " + peerAddresses.keySet() + " do not include this node, " + self);
    }
  }

  /** The address of this node for its peers. */
  InetSocketAddress ownAddress() {
    return Objects.requireNonNull(peerAddresses.get(self));
  }
}
