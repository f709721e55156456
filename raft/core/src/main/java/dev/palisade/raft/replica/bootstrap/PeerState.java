package dev.palisade.raft.replica.bootstrap;

import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What answers at the address of a peer. */
public sealed interface PeerState {
  /** A node that will join, or that is still reading its data. */
  record Preparing(boolean hasData) implements PeerState {}

  /**
   * A founder, with its durable vote in the {@link IdAgreement}.
   *
   * @param promised the highest ballot that it has seen; 0 for none
   * @param accepted the ballot in which it accepted {@code clusterId}; both are 0 for none
   */
  record Founding(Charter charter, NodeId node, long promised, long accepted, long clusterId)
      implements PeerState {
    /** A founder that has not voted. */
    public Founding(Charter charter, NodeId node) {
      this(charter, node, 0, 0, 0);
    }
  }

  /**
   * A node of a cluster.
   *
   * @param members as it has applied them; an id that is not committed may be given again
   * @param haveRun the nodes on its roster
   */
  record Running(
      long clusterId, @Nullable Charter charter, Membership members, List<NodeId> haveRun)
      implements PeerState {}

  /** Another store, such as {@code etcd 3.5.30}. */
  record Foreign(String program) implements PeerState {}

  /**
   * The last question got no answer.
   *
   * @param mayRun false if no connection could be made
   */
  record Silent(String why, boolean mayRun) implements PeerState {}
}
