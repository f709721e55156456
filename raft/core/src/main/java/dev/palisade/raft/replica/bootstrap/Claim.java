package dev.palisade.raft.replica.bootstrap;

import dev.palisade.raft.MemberAddress;
import dev.palisade.raft.MemberProfile;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.replica.bootstrap.PeerState.Founding;
import dev.palisade.raft.replica.bootstrap.PeerState.Preparing;
import dev.palisade.raft.replica.bootstrap.PeerState.Running;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How a {@link Newcomer} enters a cluster that replaces its lost members. It is never refused, but
 * waits. Not thread-safe.
 *
 * <ul>
 *   <li>C1: it takes an id that exists only if all members answer and none knows that it has run,
 *       and only as a founder whose vote is in its folder, or as a member that has no name yet. A
 *       founder whose process has seen all founders before they began needs no further answer.
 *   <li>C2: otherwise it applies, and takes only the id that a leader gives to its nonce.
 * </ul>
 */
final class Claim {
  static final String NO_CLUSTER =
      "no member with data answers. If all are empty, start them without join=true and initial-cluster-state=existing, so that they can restore or found their cluster";

  /** A new member waits this long for all answers, and then applies for another id. */
  private static final long PATIENCE_NANOS = 10_000_000_000L;

  /** It only moves down this list. */
  private sealed interface Phase {
    /** It may still take an id that exists. */
    record Looking() implements Phase {}

    /** The cluster has an id for it that has no name, but not all members have answered. */
    record Added(long sinceNanos) implements Phase {}

    /** It asks for a new id. */
    record Applying() implements Phase {}
  }

  /**
   * @param obstacle why it waits, if it does
   */
  private record Step(Decision decision, Phase next, String obstacle) {}

  private final Applicant own;
  private final PeerAnswers answers;
  private Step last = new Step(new Decision.Wait(), new Phase.Looking(), "");

  Claim(Applicant own, PeerAnswers answers) {
    this.own = own;
    this.answers = answers;
  }

  @Nullable Applicant applicant() {
    return last.next() instanceof Phase.Applying ? own : null;
  }

  /** Why the last decision was to wait, and which peers do not answer. */
  List<String> obstacles() {
    List<String> all = new ArrayList<>(answers.failures());
    if (last.decision() instanceof Decision.Wait && !last.obstacle().isEmpty()) {
      all.addFirst(last.obstacle());
    }
    return all;
  }

  /**
   * @param running not empty
   * @param state what this node answers to its peers
   * @param hasHeardAll see {@link Founders#hasHeardAll}
   */
  Decision decide(List<Running> running, PeerState state, boolean hasHeardAll, long nowNanos) {
    last = choose(last.next(), running, state, hasHeardAll, nowNanos);
    return last.decision();
  }

  /** Changes nothing. */
  private Step choose(
      Phase phase, List<Running> running, PeerState state, boolean hasHeardAll, long nowNanos) {
    Running newest =
        Collections.max(
            running,
            Comparator.comparingInt((Running each) -> each.members().retired().size())
                .thenComparingInt(each -> each.idAt(own.address())));
    String obstacle = obstacleIn(newest);
    for (Running peer : running) {
      NodeId granted = peer.grants().get(own.nonce()); // Keeps C2.
      if (granted != null && peer.members().isMember(granted)) {
        return new Step(peer.joinAs(granted), phase, obstacle);
      }
    }
    Decision wait = new Decision.Wait();
    int id = newest.idAt(own.address());
    if (id == 0 || phase instanceof Phase.Applying) {
      return new Step(wait, phase, obstacle);
    }
    NodeId self = new NodeId(id);
    boolean isUnused =
        running.stream()
            .noneMatch(each -> each.haveRun().contains(self) || each.members().isRetired(self));
    boolean haveAllAnswered = haveAllAnswered(newest.members());
    if (isUnused && state instanceof Founding vote && hasFounded(vote, self, newest)) {
      Identity founder =
          new Identity(newest.clusterId(), self, vote.charter().members(), vote.charter());
      return new Step(
          haveAllAnswered || hasHeardAll ? new Decision.Start(founder) : wait,
          phase,
          "this founder enters its cluster when all members answer");
    }
    if (isUnused && running.stream().noneMatch(each -> hasName(each.members(), self))) {
      Phase.Added added = phase instanceof Phase.Added before ? before : new Phase.Added(nowNanos);
      if (haveAllAnswered || nowNanos - added.sinceNanos() < PATIENCE_NANOS) {
        return new Step(haveAllAnswered ? newest.joinAs(self) : wait, added, obstacle);
      }
    }
    return new Step(wait, new Phase.Applying(), obstacle);
  }

  private boolean haveAllAnswered(Membership members) {
    Collection<MemberAddress> all = members.addresses().values();
    // A successor has the address of its voter.
    long addresses = all.stream().map(MemberAddress::peer).distinct().count();
    return all.stream()
            .allMatch(each -> isEmpty(each) || answers.of(each.peer()) instanceof Running)
        && answers.countNodesAt(all) == addresses;
  }

  private static boolean hasFounded(Founding vote, NodeId self, Running cluster) {
    return vote.promised() > 0
        && vote.node().equals(self)
        && vote.charter().equals(cluster.charter());
  }

  private static boolean hasName(Membership members, NodeId node) {
    return members.isMember(node)
        && !(members.profileOf(node) instanceof MemberProfile profile && profile.name().isEmpty());
  }

  private String obstacleIn(Running cluster) {
    Membership members = cluster.members();
    for (List<NodeId> voters : List.of(members.voters(), members.outgoing())) {
      List<MemberAddress> lost =
          voters.stream()
              .filter(each -> hasLostItsData(each, cluster))
              .map(members.addresses()::get)
              .toList();
      if (!voters.isEmpty() && 2 * answers.countNodesAt(lost) >= voters.size()) {
        return "the voters at %s are empty%s, so no majority has its data. If their data still exists, mount it. Otherwise stop all nodes, and restore a backup, or recover the node with the newest log: run 'palisade recover --force-new-cluster --data OLD --to NEW --node-id 1 --cluster-id NUMBER --members 1=PEER,CLIENT' with its two addresses and an unused number, put NEW in the place of OLD, start all nodes, and add the others with 'palisade member add --voter URL'. Both ways can lose writes"
            .formatted(
                lost.stream().map(MemberAddress::peer).toList(),
                lost.stream().allMatch(this::isEmpty)
                    ? ""
                    : ", or their successors do not vote yet");
      }
    }
    if (members.addresses().values().stream().noneMatch(own::fits)) {
      return "the cluster has no member '%s' at %s. Correct the name or the address, or add this node with 'palisade member add --voter URL'"
          .formatted(own.name(), own.address().peer());
    }
    return "no leader has given this node the place of '%s' yet. That member must be silent, and a majority must run with replace-lost-members; the leader's log says more"
        .formatted(own.name());
  }

  /** A successor answers at the address of its voter, but cannot vote for it. */
  private boolean hasLostItsData(NodeId voter, Running cluster) {
    return cluster.members().addresses().get(voter) instanceof MemberAddress address
        && (isEmpty(address)
            || (answers.of(address.peer()) instanceof Running running
                && running.clusterId() == cluster.clusterId()
                && answers.idOf(address.peer()) instanceof NodeId id
                && !id.equals(voter)));
  }

  private boolean isEmpty(MemberAddress member) {
    PeerState state = answers.of(member.peer());
    return member.overlaps(own.address())
        || state instanceof Founding
        || new Preparing(false).equals(state);
  }
}
