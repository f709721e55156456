package dev.palisade.raft.replica.bootstrap;

import dev.palisade.raft.MemberAddress;
import dev.palisade.raft.MemberProfile;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.replica.bootstrap.PeerState.Founding;
import dev.palisade.raft.replica.bootstrap.PeerState.Running;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * How a {@link Newcomer} enters a cluster that replaces its lost members. It is never refused, but
 * waits. Not thread-safe.
 *
 * <ul>
 *   <li>C1: it takes an id that exists only if all members answer and none knows that it has run,
 *       and only as a founder whose vote is in its folder, or as a member that has no name yet.
 *   <li>C2: otherwise it applies, and takes only the id that a leader gives to its ticket.
 * </ul>
 */
final class Claim {
  /** A new member waits this long for all answers, and then applies for another id. */
  private static final long PATIENCE_NANOS = 10_000_000_000L;

  private final Applicant own;
  private boolean applies;
  private @Nullable Long addedSinceNanos;
  private String obstacle = "";

  Claim(Applicant own) {
    this.own = own;
  }

  @Nullable Applicant applicant() {
    return applies ? own : null;
  }

  /** Why the last decision was to wait. */
  String obstacle() {
    return obstacle;
  }

  /**
   * @param running not empty
   * @param answers of all peers, by address
   * @param vote null unless this node is a founder
   */
  Decision decide(
      List<Running> running,
      Map<String, PeerState> answers,
      @Nullable Founding vote,
      long nowNanos) {
    for (Running peer : running) {
      NodeId granted = peer.grants().get(own.ticket()); // Keeps C2.
      if (granted != null && peer.members().isMember(granted)) {
        return peer.joinAs(granted);
      }
    }
    Running newest =
        Collections.max(
            running,
            Comparator.comparingInt((Running each) -> each.members().retired().size())
                .thenComparingInt(each -> each.idAt(own.address())));
    obstacle = obstacleIn(newest.members(), answers);
    int id = newest.idAt(own.address());
    if (id == 0 || applies) {
      return new Decision.Wait();
    }
    NodeId self = new NodeId(id);
    boolean isUnused =
        running.stream()
            .noneMatch(each -> each.haveRun().contains(self) || each.members().isRetired(self));
    boolean haveAllAnswered =
        newest.members().addresses().values().stream()
            .allMatch(
                each -> isEmpty(each, answers) || answers.get(each.peer()) instanceof Running);
    if (isUnused
        && vote != null
        && vote.promised() > 0
        && vote.node().equals(self)
        && vote.charter().equals(newest.charter())) {
      obstacle = "this founder enters its cluster when all members answer";
      return haveAllAnswered
          ? new Decision.Start(
              new Identity(newest.clusterId(), self, vote.charter().members(), vote.charter()))
          : new Decision.Wait();
    }
    if (isUnused && running.stream().noneMatch(each -> hasName(each.members(), self))) {
      addedSinceNanos = addedSinceNanos == null ? nowNanos : addedSinceNanos;
      applies = nowNanos - addedSinceNanos >= PATIENCE_NANOS && !haveAllAnswered;
      return haveAllAnswered ? newest.joinAs(self) : new Decision.Wait();
    }
    applies = true;
    return new Decision.Wait();
  }

  private static boolean hasName(Membership members, NodeId node) {
    return members.isMember(node)
        && !(members.profileOf(node) instanceof MemberProfile profile && profile.name().isEmpty());
  }

  private String obstacleIn(Membership members, Map<String, PeerState> answers) {
    List<String> empty =
        members.voters().stream()
            .map(members.addresses()::get)
            .filter(each -> each != null && isEmpty(each, answers))
            .map(MemberAddress::peer)
            .toList();
    if (2 * empty.size() >= members.voters().size()) {
      return "the voters at %s are empty, so no majority has its data. If their data still exists, mount it. Otherwise stop all nodes, and restore a backup, or recover the node with the newest log: run 'palisade recover --force-new-cluster --data OLD --to NEW --node-id 1 --cluster-id NUMBER --members 1=PEER,CLIENT' with its two addresses and an unused number, put NEW in the place of OLD, start all nodes, and add the others with 'palisade member add --voter URL'. Both ways can lose writes"
          .formatted(empty);
    }
    if (members.addresses().values().stream().noneMatch(own::fits)) {
      return "the cluster has no member '%s' at %s. Correct the name or the address, or add this node with 'palisade member add --voter URL'"
          .formatted(own.name(), own.address().peer());
    }
    return "no leader has given this node the place of '%s' yet. That member must be silent, and a majority must run with replace-lost-members; the leader's log says more"
        .formatted(own.name());
  }

  private boolean isEmpty(MemberAddress member, Map<String, PeerState> answers) {
    PeerState state = answers.get(member.peer());
    return member.overlaps(own.address())
        || state instanceof Founding
        || new PeerState.Preparing(false).equals(state);
  }
}
