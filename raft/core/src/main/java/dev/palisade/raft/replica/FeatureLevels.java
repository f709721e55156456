package dev.palisade.raft.replica;

import dev.palisade.raft.FeatureLevel;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.core.Event;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the feature levels that the members report, and decides when to raise the cluster's level.
 */
final class FeatureLevels {
  /** If the leader cannot change the membership now, it tries again after this time. */
  private static final long AGAIN_NANOS = 200_000_000;

  private static final int MOST_REMEMBERED = 256;

  private final NodeId self;
  private final int own;
  private final TreeMap<NodeId, Integer> supported = new TreeMap<>();
  private long notBeforeNanos = Long.MIN_VALUE;

  FeatureLevels(NodeId self, int own) {
    this.self = self;
    this.own = own;
    supported.put(self, own);
  }

  /**
   * A replica reports what it supports. This keeps the reports of all members and of a few others.
   */
  void supports(NodeId node, int level, Membership membership) {
    if (node.equals(self)) {
      return;
    }
    supported.put(node, level);
    if (supported.size() > MOST_REMEMBERED) {
      supported.keySet().removeIf(each -> !each.equals(self) && !membership.isMember(each));
    }
  }

  /**
   * The membership change that the leader should request now: to the highest level that every
   * member is known to support. Null if the cluster already has it, or if the leader tried a short
   * while ago.
   */
  Event.@Nullable MembershipRequested raise(Membership membership, long nowNanos) {
    int level = levelOfAll(membership, nowNanos);
    return level == 0
        ? null
        : new Event.MembershipRequested(
            membership, membership.atFeatureLevel(level), Event.Caution.WAIT_FOR_MAJORITIES);
  }

  private int levelOfAll(Membership membership, long nowNanos) {
    if (membership.featureLevel() >= own
        || membership.isJoint()
        || notBeforeNanos != Long.MIN_VALUE && nowNanos - notBeforeNanos < 0) {
      return 0;
    }
    int all = own;
    for (NodeId member : membership.members()) {
      int least = membership.profileOf(member) == null ? 0 : FeatureLevel.IN_PLACE;
      all = Math.min(all, supported.getOrDefault(member, least));
    }
    if (all <= membership.featureLevel()) {
      return 0;
    }
    notBeforeNanos = nowNanos + AGAIN_NANOS;
    return all;
  }

  /**
   * Checks that this program can work in a cluster with this membership. It skips replicas that are
   * no longer members, which learn of their removal separately.
   *
   * @throws NewerFeatureLevelException if the cluster's level is above what it supports
   */
  void require(Membership membership) {
    if (membership.isMember(self) && membership.featureLevel() > own) {
      throw new NewerFeatureLevelException(membership.featureLevel(), own);
    }
  }
}
