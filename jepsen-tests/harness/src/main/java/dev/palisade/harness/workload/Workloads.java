package dev.palisade.harness.workload;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** All workloads. */
public final class Workloads {
  private static final List<Workload> ALL =
      List.of(
          new RegisterWorkload(),
          new FencedRegisterWorkload(),
          new PausedHolderWorkload(),
          new LostLockWorkload(),
          new FencedLockWorkload(),
          new HeldLocksWorkload(),
          new WatchesWorkload(),
          new BankWorkload(),
          new SetWorkload(),
          CounterWorkload.PLAIN,
          new AppendWorkload(),
          new RevisionsWorkload(),
          new StaleReadsWorkload(),
          new MembershipWorkload(),
          new OneNameWorkload(),
          CounterWorkload.LOCKED,
          new ShardsWorkload(),
          new SchedulesWorkload(),
          new ListAppendWorkload(),
          new KubernetesWorkload(),
          EtcdLockWorkload.LOCKS,
          EtcdLockWorkload.ELECTIONS,
          new FullDiskWorkload(),
          OrdinaryLifeWorkload.STANDARD);

  private Workloads() {}

  /** From simple to complex. */
  public static List<Workload> all() {
    return ALL;
  }

  /**
   * Finds workloads by name, separated by commas; {@code all} for every one that neither fills the
   * disks, nor runs alone, nor needs etcd's API. It also lacks {@code list-append}, {@code
   * locked-counter}, {@code one-name} and those of the recipes, because callers have counted their
   * workers and written their clients for the others.
   *
   * @throws IllegalArgumentException for an unknown or repeated name; lists the known ones
   */
  public static List<Workload> named(String names) {
    if (names.strip().equals("all")) {
      return ALL.stream()
          .filter(each -> each.diskMib() == 0 && !each.runsAlone())
          .filter(each -> !(each instanceof EtcdApiWorkload))
          .filter(each -> !(each instanceof ListAppendWorkload || each instanceof OneNameWorkload))
          .filter(each -> !each.equals(CounterWorkload.LOCKED))
          .filter(each -> !(each instanceof ShardsWorkload || each instanceof SchedulesWorkload))
          .toList();
    }
    List<Workload> named = new ArrayList<>();
    for (String name : names.split(",", -1)) {
      Workload found = one(name.strip());
      if (named.contains(found)) {
        throw new IllegalArgumentException("workload '" + name.strip() + "' is named twice");
      }
      named.add(found);
    }
    return named;
  }

  private static Workload one(String name) {
    return ALL.stream()
        .filter(each -> each.name().equals(name))
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "unknown workload '%s'; expected one of %s"
                        .formatted(
                            name,
                            ALL.stream().map(Workload::name).collect(Collectors.joining(", ")))));
  }
}
