package dev.palisade.raft.replica.bootstrap;

import dev.palisade.raft.FeatureLevel;
import dev.palisade.raft.MemberAddress;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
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

    /** The address of this founder; null if its charter has none. */
    public @Nullable MemberAddress address() {
      return charter.members().addresses().get(node);
    }
  }

  /**
   * A node of a cluster.
   *
   * @param members as it has applied them; an id that is not committed may be given again
   * @param haveRun the nodes on its roster
   * @param grants the ids that it has given as a leader, by the nonce of each {@link Applicant}
   */
  record Running(
      long clusterId,
      @Nullable Charter charter,
      Membership members,
      List<NodeId> haveRun,
      SortedMap<Long, NodeId> grants)
      implements PeerState {
    /** A node that has given no id. */
    public Running(
        long clusterId, @Nullable Charter charter, Membership members, List<NodeId> haveRun) {
      this(clusterId, charter, members, haveRun, Collections.emptySortedMap());
    }

    /** The newest id at this address; 0 if there is none. */
    int idAt(MemberAddress address) {
      return members.addresses().entrySet().stream()
          .filter(each -> each.getValue().overlaps(address))
          .mapToInt(each -> each.getKey().value())
          .max()
          .orElse(0);
    }

    /** How a node joins under this id. It is no member until its own log says so. */
    Decision joinAs(NodeId self) {
      List<NodeId> others = members.voters().stream().filter(each -> !each.equals(self)).toList();
      return others.isEmpty()
          ? new Decision.Wait()
          : new Decision.Start(
              new Identity(
                  clusterId,
                  self,
                  Membership.ofVoters(others).withAddresses(members.addresses()),
                  charter));
    }
  }

  /**
   * A program that cannot be in one cluster with this one.
   *
   * @param why follows the address of the peer in a sentence
   */
  record Foreign(String why) implements PeerState {
    /** A version of Palisade below the baseline. */
    public static final Foreign TOO_OLD =
        new Foreign(
            "runs a version that is too old to share a cluster with this one; "
                + FeatureLevel.UPGRADE_STEPS);

    /** Another store, such as {@code etcd 3.5.30}. */
    public static Foreign store(String program) {
      return new Foreign("is " + program + ", which cannot be in one cluster with Palisade");
    }
  }

  /**
   * The address leads to another node than the peer.
   *
   * @param sender the address of that node
   * @param state of that node; it can only keep founders from hiding data
   */
  record Misdirected(String sender, PeerState state) implements PeerState {}

  /**
   * The last question got no answer.
   *
   * @param mayRun false if no connection could be made
   */
  record Silent(String why, boolean mayRun) implements PeerState {}
}
