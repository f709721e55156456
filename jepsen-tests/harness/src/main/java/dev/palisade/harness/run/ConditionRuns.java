package dev.palisade.harness.run;

import dev.palisade.harness.client.Target;
import dev.palisade.harness.fault.Condition;
import dev.palisade.harness.fault.Environment;
import dev.palisade.harness.fault.FaultPlan;
import dev.palisade.harness.internal.etcd.grpc.GrpcClients;
import dev.palisade.harness.net.NetKind;
import dev.palisade.harness.workload.SetWorkload;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Runs under lasting conditions, the same for each system. They use the workload {@code set}, whose
 * checks need no search however many outcomes are unknown.
 *
 * @param each how long the calls of one condition are counted
 * @param store the parent directory of the runs
 * @param command how to repeat them, for the reports
 */
public record ConditionRuns(List<Condition> conditions, Duration each, Path store, String command) {
  private static final int NODES = 3;
  private static final int PER_SECOND = 30;
  private static final Duration WARM_UP = Duration.ofSeconds(10);

  /** So many that the rate holds even if every call waits until its deadline. */
  private static final int WORKERS = PER_SECOND * (int) (GrpcClients.SET_TIMEOUT.toSeconds() + 2);

  /**
   * Creates the directory of one system's run; {@link Service#of} reads its results.
   *
   * @throws IllegalArgumentException if none of the conditions is available
   */
  public ChaosRun prepare(Target target, String version) throws IOException {
    FaultPlan plan =
        FaultPlan.available(conditions, Environment.of(target.system(), NetKind.PROXY, NODES));
    if (plan.faults().isEmpty()) {
      throw new IllegalArgumentException(
          "none of the conditions is available here: "
              + plan.notRun().stream()
                  .map(one -> one.fault() + ": " + one.why())
                  .collect(Collectors.joining("; ")));
    }
    String names = conditions.stream().map(Condition::name).collect(Collectors.joining(","));
    Duration all = WARM_UP.plus(each.multipliedBy(plan.faults().size()));
    ChaosOptions options =
        new ChaosOptions(
            NODES,
            NetKind.PROXY,
            names,
            all,
            WARM_UP,
            1,
            WORKERS,
            PER_SECOND,
            store,
            false,
            Duration.ofMinutes(1),
            command,
            version);
    return ChaosRun.prepare(
        target, new WorkerAssignment(List.of(new SetWorkload()), WORKERS), options, plan);
  }
}
