package dev.palisade.harness.run;

import dev.palisade.harness.client.Target;
import dev.palisade.harness.cluster.SmallDisks;
import dev.palisade.harness.fault.Environment;
import dev.palisade.harness.fault.Fault;
import dev.palisade.harness.fault.FaultPlan;
import dev.palisade.harness.net.NetKind;
import dev.palisade.harness.net.Nets;
import dev.palisade.harness.workload.Workload;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** What a run needs before it starts. Each check throws {@link IllegalArgumentException}. */
final class Prerequisites {
  private Prerequisites() {}

  /** Checks that this machine has the system, the network and the disks. */
  static void requireMachine(Target target, List<Workload> workloads, ChaosOptions options) {
    for (Workload workload : workloads) {
      if (workload.runsAlone() && options.net() != NetKind.PROXY) {
        throw new IllegalArgumentException(
            "workload %s reads metrics, which --net %s hides from it; use --net proxy"
                .formatted(workload.name(), options.net().word()));
      }
    }
    target
        .system()
        .unavailableReason()
        .or(() -> Nets.unavailableReason(options.net()))
        .or(() -> diskMib(workloads) > 0 ? SmallDisks.unavailableReason() : Optional.empty())
        .ifPresent(
            why -> {
              throw new IllegalArgumentException(why);
            });
  }

  /** The requested faults that are available. */
  static FaultPlan faults(Target target, List<Workload> workloads, ChaosOptions options) {
    Environment here = Environment.of(target.system(), options.net(), options.nodes());
    FaultPlan plan =
        FaultPlan.of(options.nemesis(), diskMib(workloads) > 0 ? here.withFixedMembers() : here);
    if (!target.system().takesPreloads()) {
      plan = withoutPreloads(plan, target.system().name());
    }
    requireFaults(options.nemesis(), plan);
    return plan;
  }

  /** Such a fault would count as injected, although no node notices it. */
  private static FaultPlan withoutPreloads(FaultPlan plan, String system) {
    List<Fault> faults = new ArrayList<>();
    List<FaultPlan.NotRun> notRun = new ArrayList<>(plan.notRun());
    for (Fault fault : plan.faults()) {
      if (fault.preloads().isEmpty()) {
        faults.add(fault);
      } else {
        notRun.add(
            new FaultPlan.NotRun(fault.name(), "a preloaded library has no effect on " + system));
      }
    }
    return new FaultPlan(faults, notRun);
  }

  /** The size of the small disks that the nodes need; 0 for none. */
  static int diskMib(List<Workload> workloads) {
    return workloads.stream().mapToInt(Workload::diskMib).max().orElse(0);
  }

  /** Without any of the requested faults, the run would be verified although it tested nothing. */
  private static void requireFaults(String asked, FaultPlan plan) {
    if (plan.faults().isEmpty() && !plan.notRun().isEmpty()) {
      String why =
          plan.notRun().stream()
              .map(each -> each.fault() + ": " + each.why())
              .collect(Collectors.joining("; "));
      throw new IllegalArgumentException(
          "none of the faults in --nemesis %s is available here: %s; choose others, or none"
              .formatted(asked, why));
    }
  }
}
