package dev.palisade.kv.server.bootstrap;

import dev.palisade.kv.access.Policy;
import dev.palisade.kv.admin.HealthCheck;
import dev.palisade.kv.edge.audit.AuditTrail;
import dev.palisade.kv.edge.audit.AuditedAction;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.core.Effect;
import dev.palisade.raft.core.NamedMembers;
import dev.palisade.raft.detect.Health;
import dev.palisade.raft.replica.Replica;
import dev.palisade.raft.replica.bootstrap.Applicant;
import dev.palisade.raft.replica.health.LossHistory;
import dev.palisade.raft.replica.health.Succession;
import dev.palisade.raft.runtime.RaftNode;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries out the plans of the {@link Succession}, and tells operators of them. Thread-safe. */
final class Replacements {
  private static final Logger LOG = LoggerFactory.getLogger("palisade.node");
  private static final int SUSPICIOUS_LOSSES = 3;
  private static final long FIRST_WARNING_NANOS = TimeUnit.SECONDS.toNanos(15);
  private static final long NEXT_WARNING_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final RaftNode<?> node;
  private final Replica<?> replica;
  private final AuditTrail audit;
  private final Succession succession;
  private final Map<String, Long> warnAtNanos = new HashMap<>();

  Replacements(RaftNode<?> node, AuditTrail audit) {
    this.node = node;
    this.audit = audit;
    replica = node.replica();
    succession = new Succession(replica.self());
    node.answerApplicants(this::applied, this::grants);
  }

  synchronized void look() {
    long nowNanos = System.nanoTime();
    Membership now = replica.membership();
    Health health = node.monitor().health();
    Succession.Plan plan = succession.next(replica.status(), now, health, nowNanos);
    if (plan != null) {
      replica.change(plan.request(), (outcome, _) -> ended(plan, outcome));
    }
    warnAtNanos.keySet().retainAll(succession.obstacles());
    for (String obstacle : succession.obstacles()) {
      if (nowNanos - warnAtNanos.computeIfAbsent(obstacle, _ -> nowNanos + FIRST_WARNING_NANOS)
          > 0) {
        warnAtNanos.put(obstacle, nowNanos + NEXT_WARNING_NANOS);
        LOG.warn("an empty node waits for the place of a member: {}", obstacle);
      }
    }
  }

  /** A successor is not ready until it votes, so that a rolling restart waits for it. */
  synchronized Optional<HealthCheck> check() {
    Membership now = replica.membership();
    if (!now.isMember(replica.self()) || NamedMembers.awaitsPromotion(now, replica.self())) {
      return Optional.of(
          new HealthCheck("members", false, "this node votes once it has caught up"));
    }
    TreeMap<String, String> news = new TreeMap<>();
    for (LossHistory.Loss loss : succession.history().recent()) {
      long times = succession.history().countOf(loss.name());
      news.put(
          loss.name(),
          "'%s' started empty %s within the last hour, and its successor %s %s"
              .formatted(
                  loss.name(),
                  times == 1 ? "once" : times + " times",
                  loss.successor(),
                  now.isVoter(loss.successor())
                      ? "votes"
                      : now.isMember(loss.successor()) ? "is a learner" : "has left"));
    }
    succession
        .applicants()
        .forEach(
            name ->
                news.put(
                    name,
                    "an empty node asks for the place of '%s', and its log says what it waits for"
                        .formatted(name)));
    return news.isEmpty()
        ? Optional.empty()
        : Optional.of(new HealthCheck("members", true, String.join("; ", news.values())));
  }

  private synchronized void applied(Applicant applicant) {
    succession.applied(applicant, replica.membership(), System.nanoTime());
  }

  private synchronized SortedMap<Long, NodeId> grants() {
    return succession.grants();
  }

  private synchronized void ended(Succession.Plan plan, Effect.Outcome outcome) {
    boolean isDone = outcome == Effect.Outcome.DONE;
    succession.ended(plan, isDone);
    if (outcome.isRefusal()) {
      return; // It is planned again.
    }
    LOG.warn(
        "replacing the member '{}': {}",
        plan.name(),
        plan.sentence() + (isDone ? "" : ", if the next leader completes that"));
    audit.add(
        new AuditedAction(
            AuditedAction.Kind.ADMINISTRATION,
            Policy.NODES + replica.self().value(),
            "",
            "replace member",
            plan.name().getBytes(StandardCharsets.UTF_8),
            0,
            isDone ? "done" : "unknown",
            plan.sentence(),
            0,
            0));
    long losses =
        1
            + succession.history().recent().stream()
                .filter(
                    each ->
                        each.name().equals(plan.name())
                            && !each.successor().equals(plan.successor()))
                .count();
    if (plan.nonce() != null && losses >= SUSPICIOUS_LOSSES) {
      LOG.warn("the member '{}' has started empty {} times within an hour", plan.name(), losses);
    }
  }
}
