package dev.palisade.kv.server;

import com.google.protobuf.ByteString;
import dev.palisade.proto.kv.DeleteRequest;
import dev.palisade.proto.kv.KvGrpc;
import dev.palisade.proto.kv.PutRequest;
import dev.palisade.raft.core.Effect.Outcome;
import dev.palisade.raft.replica.HealthMonitor;
import dev.palisade.raft.replica.Replica;
import dev.palisade.raft.replica.SparePolicy;
import dev.palisade.raft.replica.SparePolicy.Plan;
import dev.palisade.raft.runtime.RaftNode;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out the plans of the {@link SparePolicy} as an operator's eviction would: it writes the
 * decision to the log, and then changes the membership. One caller at a time.
 */
final class SpareReplacement {
  private static final Logger LOG = LoggerFactory.getLogger("palisade.node");
  private static final long CALL_SECONDS = 5;

  private final Replica<?> replica;
  private final HealthMonitor monitor;
  private final @Nullable SparePolicy policy;

  /**
   * @param afterSeconds for how long a voter must be silent; 0 to replace none
   */
  SpareReplacement(RaftNode<?> node, long afterSeconds) {
    replica = node.replica();
    monitor = node.monitor();
    policy = afterSeconds == 0 ? null : new SparePolicy(TimeUnit.SECONDS.toNanos(afterSeconds));
  }

  boolean isOn() {
    return policy != null;
  }

  /** The replacement that is due now; null if there is none. */
  @Nullable Plan due() {
    return policy == null
        ? null
        : policy.next(replica.status(), replica.membership(), monitor.health(), System.nanoTime());
  }

  /** If this fails, the policy plans it again after its waiting time. */
  void carryOut(Plan plan, KvGrpc.KvBlockingStub kv) throws InterruptedException {
    ByteString key = ByteString.copyFromUtf8(EvictionHook.PREFIX + plan.dead().value());
    ByteString decision = ByteString.copyFromUtf8(Eviction.decided(plan.reason()));
    kv.withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS)
        .put(PutRequest.newBuilder().setKey(key).setValue(decision).build());
    LOG.atWarn()
        .addKeyValue("node", plan.dead().value())
        .log(
            "evicting {} and promoting {} in its place, since {}",
            plan.dead(),
            plan.spare(),
            plan.reason());
    BlockingQueue<Outcome> ended = new ArrayBlockingQueue<>(1);
    replica.change(
        plan.request(),
        (outcome, detail) -> {
          LOG.info("the eviction of {} ended as {}: {}", plan.dead(), outcome, detail);
          ended.add(outcome);
        });
    if (ended.poll(CALL_SECONDS, TimeUnit.SECONDS) == Outcome.REFUSED) {
      // Otherwise an ordinary removal of the node would later call the fence command.
      kv.withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS)
          .delete(DeleteRequest.newBuilder().setKey(key).build());
    }
  }
}
