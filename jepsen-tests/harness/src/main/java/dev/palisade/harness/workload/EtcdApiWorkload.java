package dev.palisade.harness.workload;

import dev.palisade.checker.history.History;
import dev.palisade.harness.client.Operation;
import dev.palisade.harness.generator.Generator;
import dev.palisade.harness.generator.Generators;
import dev.palisade.harness.internal.revision.RevisionChecks;
import dev.palisade.harness.verdict.CheckResult;
import dev.palisade.harness.verdict.Judging;
import java.io.IOException;
import java.util.List;

/**
 * A workload of etcd's gRPC API, which {@link RevisionChecks} judges. Its load calls {@code record}
 * now and then, which adds to the history of revisions.
 */
sealed interface EtcdApiWorkload extends Workload permits KubernetesWorkload, EtcdLockWorkload {

  /** Lists all keys, and then records the rest of the history. */
  @Override
  default Generator last(List<Object> keys) {
    return Generators.phases(
        List.of(
            Generators.eachUntilOk(List.of(new Operation("list", "", List.of(100L, 0L, false)))),
            Generators.eachUntilOk(List.of(new Operation("catch-up", null, null)))));
  }

  @Override
  default List<CheckResult> judge(History history, Judging judging) throws IOException {
    return RevisionChecks.judge(name(), history, judging);
  }
}
