package dev.palisade.client;

import java.util.ArrayList;
import java.util.List;

/** The probes of one lease, all of which must succeed. Immutable. */
record Probes(List<LeaseProbe> all) {
  static final Probes NONE = new Probes(List.of());

  Probes and(LeaseProbe another) {
    List<LeaseProbe> more = new ArrayList<>(all);
    more.add(another);
    return new Probes(List.copyOf(more));
  }

  boolean isHealthy() {
    return all.stream().allMatch(Probes::succeeds);
  }

  /** A client that waits in a queue has no work, so it cannot report progress. */
  boolean isHealthyWhileWaiting() {
    return all.stream().allMatch(each -> each instanceof ProgressProbe || succeeds(each));
  }

  /** The wait is over, and the time for the first unit of work begins. */
  void granted() {
    for (LeaseProbe each : all) {
      if (each instanceof ProgressProbe work) {
        work.progress();
      }
    }
  }

  /** A probe that throws must not end the renewals of other leases. */
  private static boolean succeeds(LeaseProbe probe) {
    return Callbacks.get(probe, probe::isHealthy, false);
  }
}
