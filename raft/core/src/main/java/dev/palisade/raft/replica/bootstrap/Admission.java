package dev.palisade.raft.replica.bootstrap;

import dev.palisade.raft.MemberAddress;
import dev.palisade.raft.MemberProfile;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.replica.bootstrap.PeerState.Running;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How a {@link Newcomer} enters a running cluster that does not replace lost members: under the id
 * that the cluster has for its address, or not at all. Not thread-safe.
 */
final class Admission {
  private final PeerAnswers answers;
  private final Streak majority = new Streak();
  private final Streak refusal = new Streak();

  Admission(PeerAnswers answers) {
    this.answers = answers;
  }

  /**
   * @param running not empty
   * @param own null for a node that joins
   */
  Decision decide(List<Running> running, @Nullable Charter own, long nowNanos) {
    // Ids only rise, so the highest one of this address is its newest.
    Running newest = Collections.max(running, Comparator.comparingInt(this::idIn));
    boolean hasData = own != null && own.hasData();
    String why = refusalOf(newest, running, own, hasData);
    refusal.observe(why != null, nowNanos);
    if (why != null) {
      // A peer may not have applied yet that this node was added.
      return refusal.hasLasted(Newcomer.PATIENCE_NANOS, nowNanos)
          ? new Decision.Refuse(why)
          : new Decision.Wait();
    }
    boolean hasMajority = answers.answersMajorityOf(newest.members());
    if (!hasAskedEnough(hasMajority, hasData, Newcomer.PATIENCE_NANOS, nowNanos)) {
      return new Decision.Wait();
    }
    NodeId self = new NodeId(idIn(newest));
    return newest.charter() instanceof Charter charter && isFounder(charter, self, hasData)
        ? new Decision.Start(new Identity(newest.clusterId(), self, charter.members(), charter))
        : newest.joinAs(self);
  }

  /** Call it in place of {@link #decide} while no peer runs. */
  void noPeerRuns(long nowNanos) {
    refusal.observe(false, nowNanos);
  }

  /** Whether a refusal is about to say why this node cannot start. */
  boolean isRefusing() {
    return refusal.holds();
  }

  /** Keeps N1. The wait of a founder goes on when its peers begin to run. */
  boolean hasAskedEnough(boolean hasMajority, boolean hasData, long patienceNanos, long nowNanos) {
    majority.observe(hasMajority, nowNanos);
    return majority.hasLasted(answers.haveAllAnswered(hasData) ? 0 : patienceNanos, nowNanos);
  }

  private @Nullable String refusalOf(
      Running newest, List<Running> running, @Nullable Charter own, boolean hasData) {
    String cluster = "the cluster of " + answers.addressOf(newest);
    String address = answers.own().peer();
    if (idIn(newest) == 0) {
      return cluster + " has no member at " + address;
    }
    NodeId self = new NodeId(idIn(newest));
    for (Running peer : running) {
      boolean isUsed = peer.haveRun().contains(self) || peer.members().isRetired(self);
      if (isUsed && peer.clusterId() == newest.clusterId()) { // Keeps N2.
        return "%s knows that the member at %s has run before, or was removed; without its votes and its log it could lose acknowledged writes"
            .formatted(answers.addressOf(peer), address);
      }
    }
    Charter charter = newest.charter();
    if (own != null && charter != null && !charter.members().isMember(self)) {
      return "the member at %s was added to %s, so it needs an empty folder and the initial-cluster-state 'existing'"
          .formatted(address, cluster);
    }
    if (own != null && own.differenceOf(charter) instanceof String difference) { // Keeps N3.
      return "initial-cluster-state is 'new', but %s exists, and %s".formatted(cluster, difference);
    }
    if (charter != null && !isFounder(charter, self, hasData) && wasVoterOf(charter, self)) {
      return "%s began with data that the member at %s should have too".formatted(cluster, address);
    }
    return null;
  }

  private static boolean isFounder(Charter charter, NodeId node, boolean hasData) {
    return charter.members().isMember(node) && charter.hasData() == hasData;
  }

  /** A member without a name had been added to the data's earlier cluster, but never ran there. */
  private static boolean wasVoterOf(Charter charter, NodeId node) {
    MemberAddress address = charter.members().addresses().get(node);
    MemberProfile profile = address == null ? null : address.profile();
    return charter.members().isVoter(node) && profile != null && !profile.name().isEmpty();
  }

  /** The id of this node's address according to that peer; 0 if it has none. */
  private int idIn(Running peer) {
    return peer.idAt(answers.own());
  }
}
