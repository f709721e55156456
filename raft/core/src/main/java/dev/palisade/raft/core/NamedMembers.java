package dev.palisade.raft.core;

import dev.palisade.raft.Endpoint;
import dev.palisade.raft.MemberAddress;
import dev.palisade.raft.MemberProfile;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Plans the changes of members that have a {@link MemberProfile}. The algorithm judges each like
 * the request of an operator. All that a plan depends on is in the membership or is announced
 * again, so the next leader goes on where this one stops.
 *
 * <pre>
 *   added by its peer URL  ->  runs, and announces itself  ->  published  ->  promoted
 * </pre>
 */
public final class NamedMembers {
  private NamedMembers() {}

  /**
   * Adds a learner without a name, under the lowest id that no member has had. Until the change is
   * committed, another leader may give out the same id, so no node may start with it before.
   *
   * @throws IllegalArgumentException if the URLs are invalid
   */
  public static Membership add(Membership now, List<String> peerUrls, boolean asVoter) {
    NodeId id = unusedId(now);
    List<NodeId> learners = new ArrayList<>(now.learners());
    learners.add(id);
    MemberAddress address = MemberAddress.of(new MemberProfile("", peerUrls, List.of(), asVoter));
    return new Membership(now.voters(), List.of(), learners)
        .withAddresses(Collections.singletonMap(id, address));
  }

  /** The lowest id that no member has had. */
  public static NodeId unusedId(Membership now) {
    TreeSet<NodeId> used = new TreeSet<>(now.members());
    used.addAll(now.retired());
    NodeId id = new NodeId(1);
    while (used.contains(id)) {
      id = new NodeId(id.value() + 1);
    }
    return id;
  }

  /** The other member at this one's address: its successor, or the voter that it replaces. */
  public static Optional<NodeId> twinOf(Membership now, NodeId node) {
    MemberAddress own = now.addresses().get(node);
    return now.addresses().entrySet().stream()
        .filter(
            each ->
                own != null
                    && own.profile() != null
                    && !each.getKey().equals(node)
                    && each.getValue().overlaps(own))
        .map(Map.Entry::getKey)
        .findFirst();
  }

  /**
   * Gives a member other peer URLs.
   *
   * @throws IllegalArgumentException if they are invalid, or the node is not a named member
   */
  public static Membership move(Membership now, NodeId node, List<String> peerUrls) {
    MemberProfile old = now.profileOf(node);
    if (old == null) {
      throw new IllegalArgumentException(
          node
              + " is not a member with URLs, so it keeps its addresses; move it to a new id with 'palisade member replace'");
    }
    MemberProfile moved =
        new MemberProfile(old.name(), peerUrls, old.clientUrls(), old.isAddedAsVoter());
    return with(now, Collections.singletonMap(node, MemberAddress.of(moved)));
  }

  /**
   * The change that a leader makes unasked; null for none. Call it a few times a second.
   *
   * @param announced the addresses from the settings of this node, and of those that it has heard
   *     since the last call; an older announcement could undo what another leader has published
   */
  public static Event.@Nullable MembershipRequested next(
      Status status, Membership now, SortedMap<NodeId, MemberAddress> announced) {
    if (status.role() != Effect.RoleName.LEADER || now.isJoint()) {
      return null;
    }
    Membership target =
        announced.entrySet().stream()
            .flatMap(each -> publication(now, each.getKey(), each.getValue()).stream())
            .findFirst()
            .orElseGet(() -> promotion(status, now, announced.keySet()));
    return target == null
        ? null
        : new Event.MembershipRequested(now, target, Event.Caution.WAIT_FOR_MAJORITIES);
  }

  /** Whether the membership has all that it will take of this node's announcement. */
  public static boolean isPublished(Membership now, NodeId node, MemberAddress announced) {
    return now.isMember(node) && publication(now, node, announced).isEmpty();
  }

  /** Whether the node is a learner that the leader will promote unasked. */
  public static boolean awaitsPromotion(Membership now, NodeId node) {
    MemberProfile profile = now.profileOf(node);
    return profile != null && profile.isAddedAsVoter() && !now.isVoter(node);
  }

  private static Optional<Membership> publication(
      Membership now, NodeId node, MemberAddress announced) {
    MemberAddress logged = now.addresses().get(node);
    return Optional.ofNullable(logged)
        .map(each -> merged(node, each, announced))
        .filter(each -> !each.equals(logged))
        .map(each -> with(now, Collections.singletonMap(node, each)))
        .filter(target -> MembershipDefect.of(now, target) == null);
  }

  /** A node decides its name and where clients reach it; operators decide the rest. */
  private static MemberAddress merged(NodeId node, MemberAddress logged, MemberAddress announced) {
    MemberProfile old = logged.profile();
    MemberProfile own = announced.profile();
    if (own == null && old == null) {
      return logged;
    }
    if (old == null && !Endpoint.isSame(logged.peer(), announced.peer())) {
      return logged;
    }
    MemberProfile profile =
        new MemberProfile(
            own == null ? node.toString() : own.name(),
            Objects.requireNonNull(old == null ? own : old).peerUrls(),
            own == null ? List.of() : own.clientUrls(),
            old != null && old.isAddedAsVoter());
    return new MemberAddress(logged.peer(), announced.client(), profile);
  }

  /** Takes the one that is furthest; the algorithm refuses it until it has caught up. */
  private static @Nullable Membership promotion(Status status, Membership now, Set<NodeId> heard) {
    NodeId learner =
        status.peers().stream()
            .filter(peer -> heard.contains(peer.node()))
            .filter(peer -> twinOf(now, peer.node()).isEmpty())
            .filter(peer -> awaitsPromotion(now, peer.node()))
            .max(Comparator.comparingLong(Status.Peer::matchIndex))
            .map(Status.Peer::node)
            .orElse(null);
    if (learner == null) {
      return null;
    }
    List<NodeId> voters = new ArrayList<>(now.voters());
    List<NodeId> learners = new ArrayList<>(now.learners());
    voters.add(learner);
    learners.remove(learner);
    return new Membership(voters, List.of(), learners);
  }

  private static Membership with(Membership now, Map<NodeId, MemberAddress> changed) {
    return new Membership(now.voters(), List.of(), now.learners()).withAddresses(changed);
  }
}
