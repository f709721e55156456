package dev.palisade.raft.core;

import dev.palisade.raft.Eviction;
import dev.palisade.raft.MemberAddress;
import dev.palisade.raft.MemberProfile;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Finds what is wrong with the target of a membership change, independent of the cluster's state.
 */
final class MembershipDefect {
  private MembershipDefect() {}

  /** The defect as a sentence; null if the target is valid. */
  static @Nullable String of(Membership current, Membership target) {
    if (target.isJoint()) {
      return "the target of a membership change has no outgoing voters, but was " + target;
    }
    String excess = excess(current, target);
    if (excess != null) {
      return excess;
    }
    for (NodeId learner : target.learners()) {
      if (target.voters().contains(learner)) {
        return learner + " cannot be voter and learner";
      }
    }
    for (NodeId member : target.members()) {
      if (current.isRetired(member)) {
        return member + " was a member before, and ids are never reused: choose a new id";
      }
    }
    for (Eviction eviction : target.evictions()) {
      if (!target.after(current).isRetired(eviction.node())) {
        return eviction.node() + " cannot be evicted unless it is removed";
      }
    }
    Membership next = target.after(current);
    for (NodeId voter : next.voters()) {
      Optional<NodeId> twin = NamedMembers.twinOf(next, voter).filter(next::isVoter);
      if (twin.isPresent() && current.learners().contains(voter)) {
        return "%s has the address of %s, so it can only vote in its place"
            .formatted(voter, twin.get());
      }
    }
    Map<NodeId, MemberAddress> all = next.addresses();
    for (NodeId member : target.members()) {
      MemberAddress address = all.get(member);
      if (address == null || address.equals(current.addresses().get(member))) {
        continue;
      }
      String defect = ofAddress(member, address, next);
      if (defect != null) {
        return defect;
      }
    }
    return null;
  }

  /** Members can always be removed, whatever their number. */
  private static @Nullable String excess(Membership current, Membership target) {
    TreeSet<NodeId> all = new TreeSet<>(current.members());
    if (!all.addAll(target.members())) {
      return null;
    }
    if (all.size() > Membership.MOST_MEMBERS) {
      return "a cluster has at most %d members, and this change would need %d at the same time"
          .formatted(Membership.MOST_MEMBERS, all.size());
    }
    return current.retired().size() < Membership.MOST_RETIRED
        ? null
        : "this cluster has removed %d members and accepts no new ones; restore a backup into a new cluster"
            .formatted(current.retired().size());
  }

  private static boolean succeeds(Membership next, NodeId learner, NodeId voter) {
    return !next.isVoter(learner)
        && next.isVoter(voter)
        && next.profileOf(learner) instanceof MemberProfile own
        && !own.name().isEmpty()
        && next.profileOf(voter) instanceof MemberProfile other
        && (other.name().isEmpty() || other.name().equals(own.name()));
  }

  /** Every replica connects to the addresses in the log, so invalid ones must not get into it. */
  private static @Nullable String ofAddress(NodeId member, MemberAddress address, Membership next) {
    String defect = address.defect();
    if (defect != null) {
      return member + " cannot be reached: " + defect;
    }
    if (address.isOne()) {
      return "%s has the same address for peers and for clients, %s; give it two ports"
          .formatted(member, address.peer());
    }
    for (Map.Entry<NodeId, MemberAddress> other : next.addresses().entrySet()) {
      if (!other.getKey().equals(member)
          && address.overlaps(other.getValue())
          && !succeeds(next, member, other.getKey())) {
        return "%s has the addresses %s and %s, but %s has %s and %s; give each node its own addresses"
            .formatted(
                member,
                address.peer(),
                address.client(),
                other.getKey(),
                other.getValue().peer(),
                other.getValue().client());
      }
    }
    return null;
  }
}
