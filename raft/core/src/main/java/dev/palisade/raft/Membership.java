package dev.palisade.raft;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of the cluster. During a change, decisions need two majorities (joint
 * consensus, Ongaro 2014, §4.3): one of {@code voters} and one of {@code outgoing}.
 *
 * @param voters the members that vote, ascending, without repeats, never empty
 * @param outgoing the voters of the old configuration; empty unless joint
 * @param learners the members that receive the log but do not vote
 * @param retired former members, and those that leave when the joint configuration ends; their ids
 *     are never reused
 * @param addresses of members, by id, as far as they are known
 * @param featureLevel the level at which the cluster runs, see {@link FeatureLevel}
 * @param evictions of retired nodes, the oldest first
 */
public record Membership(
    List<NodeId> voters,
    List<NodeId> outgoing,
    List<NodeId> learners,
    List<NodeId> retired,
    SortedMap<NodeId, MemberAddress> addresses,
    int featureLevel,
    List<Eviction> evictions) {
  /**
   * The limit for a cluster, learners included. Every member connects to every other one and
   * reports on it, so each costs all of them memory.
   */
  public static final int MOST_MEMBERS = 64;

  /** After this many removals, no member can be added, since ids are never reused. */
  public static final int MOST_RETIRED = 10_000;

  /** A further eviction displaces the oldest finished one, or the oldest if none is finished. */
  public static final int MOST_EVICTIONS = 64;

  public Membership {
    if (voters.isEmpty()) {
      throw new IllegalArgumentException("a membership needs at least one voter");
    }
    if (featureLevel < FeatureLevel.OLDEST || featureLevel > Byte.MAX_VALUE) {
      throw new IllegalArgumentException(
          "feature level " + featureLevel + " is not within 1 to " + Byte.MAX_VALUE);
    }
    voters = sortedDistinct(voters);
    outgoing = sortedDistinct(outgoing);
    learners = sortedDistinct(learners);
    retired = sortedDistinct(retired);
    addresses = Collections.unmodifiableSortedMap(new TreeMap<>(addresses));
    evictions = List.copyOf(evictions);
  }

  /** Without evictions. */
  public Membership(
      List<NodeId> voters,
      List<NodeId> outgoing,
      List<NodeId> learners,
      List<NodeId> retired,
      SortedMap<NodeId, MemberAddress> addresses,
      int featureLevel) {
    this(voters, outgoing, learners, retired, addresses, featureLevel, List.of());
  }

  /** At the oldest feature level. */
  public Membership(
      List<NodeId> voters,
      List<NodeId> outgoing,
      List<NodeId> learners,
      List<NodeId> retired,
      SortedMap<NodeId, MemberAddress> addresses) {
    this(voters, outgoing, learners, retired, addresses, FeatureLevel.OLDEST);
  }

  /** Without retired members and addresses, at the oldest feature level. */
  public Membership(List<NodeId> voters, List<NodeId> outgoing, List<NodeId> learners) {
    this(voters, outgoing, learners, List.of(), Collections.emptySortedMap());
  }

  /** A plain configuration of these voters. */
  public static Membership ofVoters(List<NodeId> voters) {
    return new Membership(voters, List.of(), List.of());
  }

  /** The same membership with these addresses. */
  public Membership withAddresses(Map<NodeId, MemberAddress> known) {
    TreeMap<NodeId, MemberAddress> ofMembers = new TreeMap<>(known);
    ofMembers.keySet().removeIf(node -> !isMember(node));
    return new Membership(voters, outgoing, learners, retired, ofMembers, featureLevel, evictions);
  }

  /** Whether the cluster has left the level of its first configuration. */
  public boolean hasRaisedLevel() {
    return featureLevel != FeatureLevel.OLDEST;
  }

  /** The same membership at this feature level. */
  public Membership atFeatureLevel(int level) {
    return new Membership(voters, outgoing, learners, retired, addresses, level, evictions);
  }

  /** The same membership with this eviction, in the place of an earlier one of the same node. */
  public Membership with(Eviction eviction) {
    List<Eviction> all = merged(evictions, List.of(eviction));
    return new Membership(voters, outgoing, learners, retired, addresses, featureLevel, all);
  }

  /** Null unless the node is a named member. */
  public @Nullable MemberProfile profileOf(NodeId node) {
    MemberAddress address = addresses.get(node);
    return address == null ? null : address.profile();
  }

  public boolean isVoter(NodeId node) {
    return voters.contains(node) || outgoing.contains(node);
  }

  /** Whether this node is the only voter, so that no other node needs to have its data. */
  public boolean isOnlyVoter(NodeId node) {
    return !isJoint() && voters.equals(List.of(node));
  }

  /** Whether a change is in progress, so that decisions need two majorities. */
  public boolean isJoint() {
    return !outgoing.isEmpty();
  }

  public boolean isMember(NodeId node) {
    return isVoter(node) || learners.contains(node);
  }

  /** Whether the node was a member before or is leaving. It can never return under this id. */
  public boolean isRetired(NodeId node) {
    return retired.contains(node);
  }

  /**
   * This membership as the successor of {@code before}. Members that are missing here retire, those
   * that stay keep their address unless this membership has a new one, evictions stay likewise, and
   * the feature level does not fall. Neither may be joint.
   */
  public Membership after(Membership before) {
    List<NodeId> gone = new ArrayList<>(before.retired);
    before.members().stream().filter(node -> !isMember(node)).forEach(gone::add);
    TreeMap<NodeId, MemberAddress> known = new TreeMap<>(before.addresses);
    known.putAll(addresses);
    int level = Math.max(featureLevel, before.featureLevel);
    List<Eviction> all = merged(before.evictions, evictions);
    return new Membership(voters, List.of(), learners, gone, known, level, all)
        .withAddresses(known);
  }

  /** The joint configuration between this one and {@code target}; neither may be joint. */
  public Membership jointWith(Membership target) {
    Invariant.check(!isJoint(), "a change begins at a plain membership");
    Invariant.check(!target.isJoint(), "a change ends at a plain membership");
    TreeMap<NodeId, MemberAddress> known = new TreeMap<>(addresses);
    known.putAll(target.addresses);
    int level = Math.max(featureLevel, target.featureLevel);
    return new Membership(
        target.voters, voters, target.learners, target.retired, known, level, target.evictions);
  }

  /** The configuration that follows a joint one. */
  public Membership left() {
    return new Membership(voters, List.of(), learners, retired, addresses, featureLevel, evictions)
        .withAddresses(addresses);
  }

  /** The size of its payload in the log, as {@code MembershipCodec} encodes it. */
  public int payloadBytes() {
    int ids = voters.size() + outgoing.size() + learners.size() + retired.size();
    int bytes = 24 + 4 * ids;
    for (MemberAddress address : addresses.values()) {
      bytes += 4 + address.encodedBytes();
    }
    for (Eviction eviction : evictions) {
      bytes += 20 + eviction.reason().getBytes(StandardCharsets.UTF_8).length;
    }
    return bytes;
  }

  /** Every member, ascending. */
  public List<NodeId> members() {
    TreeSet<NodeId> all = new TreeSet<>(voters);
    all.addAll(outgoing);
    all.addAll(learners);
    return List.copyOf(all);
  }

  @Override
  public String toString() {
    List<String> names = new ArrayList<>();
    addresses.forEach(
        (node, address) -> {
          if (address.profile() != null && !address.profile().name().isEmpty()) {
            names.add(node + "=" + address.profile().name());
          }
        });
    return "voters "
        + voters
        + (outgoing.isEmpty() ? "" : " outgoing " + outgoing)
        + (learners.isEmpty() ? "" : " learners " + learners)
        + (retired.isEmpty() ? "" : " retired " + retired)
        + (names.isEmpty() ? "" : " names " + names)
        + (evictions.isEmpty() ? "" : " evictions " + evictions)
        + (hasRaisedLevel() ? " feature level " + featureLevel : "");
  }

  private static List<Eviction> merged(List<Eviction> earlier, List<Eviction> later) {
    List<Eviction> all = new ArrayList<>(earlier);
    for (Eviction each : later) {
      int at = all.stream().map(Eviction::node).toList().indexOf(each.node());
      if (at >= 0) {
        all.set(at, each);
      } else {
        all.add(each);
      }
    }
    while (all.size() > MOST_EVICTIONS) {
      all.remove(all.stream().filter(Eviction::isStopped).findFirst().orElse(all.getFirst()));
    }
    return all;
  }

  private static List<NodeId> sortedDistinct(List<NodeId> nodes) {
    return List.copyOf(new TreeSet<>(nodes));
  }
}
