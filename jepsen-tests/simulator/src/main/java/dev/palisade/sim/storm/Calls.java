package dev.palisade.sim.storm;

import dev.palisade.sim.world.Scheduler;
import java.util.ArrayList;
import java.util.List;

/** Counts all calls and the calls that were answered in time, by the time at which they began. */
final class Calls {
  /** The user no longer needs an answer that takes longer. */
  static final long PATIENCE_NANOS = 500_000_000;

  private static final long SLOT_NANOS = 100_000_000;
  private static final int SLOTS = 10_000;

  private final Scheduler scheduler;
  private final int[] made = new int[SLOTS];
  private final int[] inTime = new int[SLOTS];

  /** A call that was answered in time. */
  private record Answered(long beganNanos, long tookNanos) {}

  private final List<Answered> answered = new ArrayList<>();

  Calls(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  /** A call begins now; returns the time for {@link #succeeded}. */
  long began() {
    long now = scheduler.nowNanos();
    made[slot(now)]++;
    return now;
  }

  void succeeded(long beganNanos) {
    if (scheduler.nowNanos() - beganNanos <= PATIENCE_NANOS) {
      inTime[slot(beganNanos)]++;
      answered.add(new Answered(beganNanos, scheduler.nowNanos() - beganNanos));
    }
  }

  /** The calls from this period that were answered in time, per second. */
  double goodput(long fromNanos, long toNanos) {
    return sum(inTime, fromNanos, toNanos) * 1e9 / (toNanos - fromNanos);
  }

  /** The share of the calls from this period that were answered in time; 1 if there were none. */
  double share(long fromNanos, long toNanos) {
    long all = sum(made, fromNanos, toNanos);
    return all == 0 ? 1 : (double) sum(inTime, fromNanos, toNanos) / all;
  }

  /** The 99th percentile of the calls from this period that were answered in time; 0 for none. */
  double p99Millis(long fromNanos, long toNanos) {
    long[] nanos =
        answered.stream()
            .filter(call -> call.beganNanos() >= fromNanos && call.beganNanos() < toNanos)
            .mapToLong(Answered::tookNanos)
            .sorted()
            .toArray();
    return nanos.length == 0 ? 0 : nanos[nanos.length * 99 / 100] / 1e6;
  }

  /** How many calls began in this period. */
  long made(long fromNanos, long toNanos) {
    return sum(made, fromNanos, toNanos);
  }

  private static long sum(int[] counts, long fromNanos, long toNanos) {
    long sum = 0;
    for (int i = slot(fromNanos); i < slot(toNanos); i++) {
      sum += counts[i];
    }
    return sum;
  }

  private static int slot(long nanos) {
    return (int) (nanos / SLOT_NANOS);
  }
}
