package dev.palisade.harness.run;

import dev.palisade.checker.history.OpType;
import dev.palisade.harness.client.ClientFactory;
import dev.palisade.harness.client.Completion;
import dev.palisade.harness.client.ForwardingClient;
import dev.palisade.harness.client.Operation;
import dev.palisade.harness.workload.Workload;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Tells during a run whether a workload has given its checks something to judge. Thread-safe. */
final class Coverage {
  /** Several, because a write that overlaps the newer grant does not count as stale. */
  private static final int LEAST_REFUSALS = 5;

  private final Workload workload;
  private final Map<String, Boolean> hasSucceeded = new HashMap<>();
  private long refusals;

  Coverage(Workload workload) {
    this.workload = workload;
  }

  /** Wraps clients so that their operations count. */
  ClientFactory of(ClientFactory clients) {
    return worker ->
        new ForwardingClient(clients.open(worker)) {
          @Override
          public Completion invoke(Operation operation) throws Exception {
            began(operation);
            Completion completion = super.invoke(operation);
            ended(operation, completion);
            return completion;
          }
        };
  }

  /** Only stale tokens that are sent from now on count. */
  synchronized void forgetRefusals() {
    refusals = 0;
  }

  synchronized boolean suffices() {
    return hasSucceeded.containsValue(true)
        && workload.mustSucceed().stream().allMatch(f -> hasSucceeded.getOrDefault(f, true))
        && (refusals >= LEAST_REFUSALS || !workload.sendsStaleTokens());
  }

  /** A note for the results, if the fence has refused no stale token. */
  synchronized Optional<String> untestedFence() {
    return workload.sendsStaleTokens() && refusals == 0
        ? Optional.of(
            RunOutcome.UNTESTED
                + "the fence refused no stale token of %s; raise --workers or --seconds"
                    .formatted(workload.name()))
        : Optional.empty();
  }

  private synchronized void began(Operation operation) {
    hasSucceeded.putIfAbsent(operation.f(), false);
  }

  private synchronized void ended(Operation operation, Completion completion) {
    if (completion.type() == OpType.OK) {
      hasSucceeded.put(operation.f(), true);
    } else if (completion.extra().containsKey("fenced")) {
      refusals++;
    }
  }
}
