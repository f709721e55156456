package dev.palisade.raft.replica.health;

import dev.palisade.raft.Eviction;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.core.Effect.RoleName;
import dev.palisade.raft.core.Event.Caution;
import dev.palisade.raft.core.Event.MembershipRequested;
import dev.palisade.raft.core.NamedMembers;
import dev.palisade.raft.core.Status;
import dev.palisade.raft.detect.Health;
import dev.palisade.raft.detect.Report;
import dev.palisade.raft.detect.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a leader replaces a dead voter with a spare, in clusters whose operator has switched
 * that on. Every learner counts as a spare. The policy only plans the change; its caller requests
 * it as an operator would, so the algorithm still refuses a change that would cost the quorum. Not
 * thread-safe.
 *
 * <p>S1: the voter is silent for all nodes, a majority of the voters says so, and the leader has
 * not heard it for the whole waiting time. S2: a plan keeps the number of voters. S3: two plans are
 * at least the waiting time apart, and a new leader waits that long too.
 */
public final class SparePolicy {
  /** A spare that lacks more entries has not caught up. */
  private static final long MOST_BEHIND = 1_000;

  /**
   * A replacement.
   *
   * @param reason for the operator, in one line
   * @param request removes the dead voter and promotes the spare in one change
   */
  public record Plan(NodeId dead, NodeId spare, String reason, MembershipRequested request) {
    /** The decision to stop the dead voter. */
    public Eviction eviction() {
      return Eviction.decided(dead, reason);
    }
  }

  private final long waitNanos;
  private long leadingTerm;
  private long earliestNanos;

  /**
   * @param waitNanos for how long a voter must be silent; positive
   */
  public SparePolicy(long waitNanos) {
    this.waitNanos = waitNanos;
  }

  /** What to replace now; null for nothing. Call it about twice a second. */
  public @Nullable Plan next(Status status, Membership membership, Health health, long nowNanos) {
    if (status.role() != RoleName.LEADER) {
      return null;
    }
    if (status.term() != leadingTerm) {
      leadingTerm = status.term();
      earliestNanos = nowNanos + waitNanos; // Keeps S3.
    }
    if (nowNanos - earliestNanos < 0 || membership.isJoint()) {
      return null;
    }
    Optional<Verdict> dead =
        health.verdicts().stream().filter(each -> isDead(each, membership, health)).findFirst();
    Optional<NodeId> spare =
        membership.learners().stream().filter(each -> isReady(each, status, health)).findFirst();
    // An eviction would stop the machine on which a successor runs.
    if (membership.learners().stream()
        .anyMatch(
            each -> NamedMembers.twinOf(membership, each).isPresent() && health.hears(each))) {
      return null;
    }
    if (dead.isEmpty() || spare.isEmpty()) {
      return null;
    }
    earliestNanos = nowNanos + waitNanos; // Keeps S3.
    return plan(membership, dead.get(), spare.get());
  }

  /** Keeps S1. */
  private boolean isDead(Verdict verdict, Membership membership, Health health) {
    long silentMillis = health.linkFrom(verdict.node()).map(Report.Link::silentMillis).orElse(0L);
    return verdict.kind() == Verdict.Kind.DOWN
        && membership.isVoter(verdict.node())
        && 2 * verdict.observers().stream().filter(membership::isVoter).count()
            > membership.voters().size()
        && silentMillis >= waitNanos / 1_000_000;
  }

  private static boolean isReady(NodeId learner, Status status, Health health) {
    return !health.isSuspected(learner)
        && health.keepsUp(learner)
        && health.hears(learner)
        && status.peers().stream()
            .anyMatch(
                peer ->
                    peer.node().equals(learner)
                        && peer.matchIndex() >= status.commitIndex() - MOST_BEHIND);
  }

  /** Keeps S2. */
  private static Plan plan(Membership now, Verdict dead, NodeId spare) {
    List<NodeId> voters = new ArrayList<>(now.voters());
    List<NodeId> learners = new ArrayList<>(now.learners());
    voters.set(voters.indexOf(dead.node()), spare);
    learners.remove(spare);
    Membership target = new Membership(voters, List.of(), learners).withAddresses(now.addresses());
    return new Plan(
        dead.node(),
        spare,
        dead.sentence(),
        new MembershipRequested(now, target, Caution.WAIT_FOR_MAJORITIES));
  }
}
