package dev.palisade.sim.lasting;

import dev.palisade.sim.oracle.Oracle;
import dev.palisade.sim.oracle.Violation;
import dev.palisade.sim.world.Scheduler;
import java.util.ArrayList;
import java.util.List;

/** What the cluster owes its clients, and by when. Not thread-safe. */
final class Deadlines {
  /** Something that must happen within a bound. The time begins again when a new leader settles. */
  final class Due {
    private final Oracle oracle;
    private final String what;
    private final long boundNanos;
    private final long sinceNanos = scheduler.nowNanos();

    private Due(Oracle oracle, String what, long boundNanos) {
      this.oracle = oracle;
      this.what = what;
      this.boundNanos = boundNanos;
    }

    void met() {
      open.remove(this);
    }
  }

  private final Scheduler scheduler;
  private final Tenure tenure;
  private final List<Due> open = new ArrayList<>();

  Deadlines(Scheduler scheduler, Tenure tenure) {
    this.scheduler = scheduler;
    this.tenure = tenure;
  }

  Due expect(Oracle oracle, String what, long boundNanos) {
    Due due = new Due(oracle, what, boundNanos);
    open.add(due);
    return due;
  }

  boolean areAllMet() {
    return open.isEmpty();
  }

  void check() {
    for (Due due : open) {
      long latest = scheduler.nowNanos() - due.boundNanos;
      if (due.sinceNanos < latest && tenure.isSettledSince(latest)) {
        throw new Violation(
            due.oracle,
            "waited more than %d ms for %s".formatted(due.boundNanos / Conditions.MILLI, due.what));
      }
    }
  }
}
