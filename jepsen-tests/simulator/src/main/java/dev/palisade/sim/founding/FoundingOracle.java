package dev.palisade.sim.founding;

import dev.palisade.raft.MemberAddress;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.replica.bootstrap.Charter;
import dev.palisade.raft.replica.bootstrap.Identity;
import dev.palisade.sim.oracle.Oracle;
import dev.palisade.sim.oracle.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Judges every decision to start, also one that a crash keeps from the disk. */
final class FoundingOracle {
  /** All configurations of the cluster so far. */
  private final List<Membership> configurations = new ArrayList<>();

  private final TreeSet<NodeId> haveRun = new TreeSet<>();
  private final TreeSet<Long> earlierClusters = new TreeSet<>();
  private final Charter charter;
  private long clusterId;

  /**
   * @param charter that of the majority
   */
  FoundingOracle(Charter charter) {
    this.charter = charter;
    configurations.add(charter.members());
  }

  List<Membership> configurations() {
    return configurations;
  }

  /**
   * @param own null for a node that joins
   */
  void decided(MemberAddress address, @Nullable Charter own, Identity identity) {
    String who =
        "%s starts as %s of cluster %d"
            .formatted(address.peer(), identity.self(), identity.clusterId());
    require(Oracle.FOUNDING, own == null || own.equals(charter), who + " with " + own);
    require(
        Oracle.FOUNDING,
        clusterId == 0 || clusterId == identity.clusterId(),
        who + " beside cluster " + clusterId);
    require(
        Oracle.FOUNDING,
        !earlierClusters.contains(identity.clusterId()),
        who + ", which was wiped");
    require(Oracle.EMPTY_START, !haveRun.contains(identity.self()), who + ", which has run");
    require(
        Oracle.FOUNDING,
        address.equals(configurations.getLast().addresses().get(identity.self())),
        who + ", which is not its id");
    boolean isFounder = charter.members().isMember(identity.self());
    require(
        Oracle.FOUNDING,
        isFounder
            ? identity.initial().equals(charter.members())
            : !identity.initial().isMember(identity.self()),
        who + " with " + identity.initial());
    clusterId = identity.clusterId();
  }

  /** Without a level, a restored majority would serve by its data's old rules, and leave no gap. */
  void restored(MemberAddress address, int foundingLevel) {
    require(
        Oracle.FOUNDING,
        foundingLevel > 0,
        address.peer() + " starts on restored data, and knows no feature level for its cluster");
  }

  void runs(NodeId node) {
    haveRun.add(node);
  }

  /** Every disk was wiped. */
  void clusterEnded() {
    earlierClusters.add(clusterId);
    clusterId = 0;
    haveRun.clear();
    configurations.subList(1, configurations.size()).clear();
  }

  private static void require(Oracle oracle, boolean holds, String otherwise) {
    if (!holds) {
      throw new Violation(oracle, otherwise);
    }
  }
}
