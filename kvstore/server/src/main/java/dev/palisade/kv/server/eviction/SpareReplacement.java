package dev.palisade.kv.server.eviction;

import dev.palisade.raft.replica.Replica;
import dev.palisade.raft.replica.health.HealthMonitor;
import dev.palisade.raft.replica.health.SparePolicy;
import dev.palisade.raft.replica.health.SparePolicy.Plan;
import dev.palisade.raft.runtime.RaftNode;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out the plans of the {@link SparePolicy} as an operator's eviction would. One caller at a
 * time.
 */
final class SpareReplacement {
  private static final Logger LOG = LoggerFactory.getLogger("palisade.node");

  private final Replica<?> replica;
  private final HealthMonitor monitor;
  private final Evictions evictions;
  private final @Nullable SparePolicy policy;

  /**
   * @param afterSeconds for how long a voter must be silent; 0 to replace none
   */
  SpareReplacement(RaftNode<?> node, Evictions evictions, long afterSeconds) {
    this.evictions = evictions;
    replica = node.replica();
    monitor = node.monitor();
    policy = afterSeconds == 0 ? null : new SparePolicy(TimeUnit.SECONDS.toNanos(afterSeconds));
  }

  boolean isOn() {
    return policy != null;
  }

  /** If the replacement fails, the policy plans it again after its waiting time. */
  void replaceIfDue() {
    Plan plan =
        policy == null
            ? null
            : policy.next(
                replica.status(), replica.membership(), monitor.health(), System.nanoTime());
    if (plan == null) {
      return;
    }
    LOG.atWarn()
        .addKeyValue("node", plan.dead().value())
        .log(
            "evicting {} and promoting {} in its place, since {}",
            plan.dead(),
            plan.spare(),
            plan.reason());
    evictions.decide(
        plan.request(),
        plan.eviction(),
        (outcome, detail) ->
            LOG.info("the eviction of {} ended as {}: {}", plan.dead(), outcome, detail));
  }
}
