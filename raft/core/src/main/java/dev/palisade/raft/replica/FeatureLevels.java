package dev.palisade.raft.replica;

import dev.palisade.raft.FeatureLevel;
import dev.palisade.raft.Invariant;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.core.Event;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the feature levels that the members report, and decides when to raise the cluster's level.
 *
 * <p>Every cluster's first configuration has the oldest level. Its founders have told each other
 * what they support before they began, so the first raise waits for none of them, and nothing is
 * served until then. No program below the baseline is let in, so a stored cluster of a lower level
 * rises to the baseline in the same way.
 */
final class FeatureLevels {
  /** If the leader cannot change the membership now, it tries again after this time. */
  private static final long AGAIN_NANOS = 200_000_000;

  private static final int MOST_REMEMBERED = 256;

  private final NodeId self;
  private final int own;
  private final TreeMap<NodeId, Integer> supported = new TreeMap<>();
  private long notBeforeNanos = Long.MIN_VALUE;

  /** What all founders support; 0 if this node does not know. Any thread sets it. */
  private volatile int founding;

  /** What the state demands of every member. Any thread sets it. */
  private volatile int inherited;

  /** The lowest level that a member has reported. */
  private volatile int reachable = Integer.MAX_VALUE;

  FeatureLevels(NodeId self, int own) {
    Invariant.check(
        own >= FeatureLevel.BASELINE,
        "a program supports the baseline %d, not only %d",
        FeatureLevel.BASELINE,
        own);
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
    // A founder may have got an older program since it answered.
    reachable =
        membership.members().stream()
            .mapToInt(each -> supported.getOrDefault(each, own))
            .min()
            .orElse(own);
  }

  void foundersSupport(int level) {
    founding = level;
  }

  /**
   * A state that is ahead of its configuration was restored. Its cluster is new, so it does not
   * keep older rules for a member that has never started.
   */
  void stateHas(int level, Membership membership) {
    inherited = level > membership.featureLevel() ? own : level;
  }

  /** What all members of the first configuration support, heard or not. */
  private int firstLevel() {
    return Math.max(founding, inherited);
  }

  /** The level that the state must have before this node serves. Any thread. */
  int servingLevel(Membership membership) {
    int level = membership.featureLevel();
    int first = Math.min(firstLevel(), level == FeatureLevel.OLDEST ? reachable : level);
    return Math.max(FeatureLevel.BASELINE, first);
  }

  /** Whether a state of this level may serve calls. Any thread. */
  boolean servesAt(int stateLevel, Membership membership) {
    return stateLevel >= servingLevel(membership);
  }

  /** Whether a leader must append no command and no other change until it has raised the level. */
  boolean awaitsFirstRaise(Membership membership) {
    return !servesAt(membership.featureLevel(), membership);
  }

  /** Whether the leaders of this membership leave gaps in the revisions. */
  static boolean leavesGaps(Membership membership) {
    return membership.featureLevel() >= FeatureLevel.SAFE_DEFAULTS;
  }

  /** The leader has committed an entry, so a raise that it had to refuse may succeed now. */
  void committed(Membership membership) {
    if (awaitsFirstRaise(membership)) {
      notBeforeNanos = Long.MIN_VALUE;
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
    int unheard = membership.featureLevel() == FeatureLevel.OLDEST ? firstLevel() : 0;
    for (NodeId member : membership.members()) {
      all = Math.min(all, supported.getOrDefault(member, Math.max(FeatureLevel.BASELINE, unheard)));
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
