package dev.palisade.sim.storm;

import org.jspecify.annotations.Nullable;

/** Judges whether a cluster kept serving during a storm and recovered after it. */
final class StormVerdict {
  private static final double BACK = 0.9;
  private static final double OF_CAPACITY = 0.8;
  private static final double RENEWALS = 0.999;

  /** The retry budget of the Java client allows a retry for every ten calls, and a few more. */
  private static final double RETRIES = 0.1;

  /** The nodes apply as many in half a second; then their callers have gone. */
  private static final int WAITING = StormRun.CAPACITY / 2;

  /**
   * Under overload. The pipeline and the windows of ten clients hold about 200 ms of work even at
   * their lowest limits, since the simulated applier is slow.
   */
  private static final double P99_MILLIS = 300;

  private StormVerdict() {}

  /** The reason why a result is bad; null if it is good. */
  static @Nullable String of(StormRun.Result result) {
    if (result.after() < BACK * result.before()) {
      return "10 s after %s with %s clients, %.0f calls per second are answered in time; before it, %.0f were"
          .formatted(result.trigger(), result.clients(), result.after(), result.before());
    }
    boolean isOverload = result.trigger() == Trigger.LOAD && result.clients() == ClientKind.OURS;
    if (isOverload && result.during() < OF_CAPACITY * StormRun.CAPACITY) {
      return "during 3 times the load, %.0f calls per second are answered in time, of %d possible"
          .formatted(result.during(), StormRun.CAPACITY);
    }
    if (isOverload && result.p99MillisDuring() > P99_MILLIS) {
      return "during 3 times the load, the p99 of the answered calls is %.0f ms; at most %.0f are allowed"
          .formatted(result.p99MillisDuring(), P99_MILLIS);
    }
    if (result.waiting() > WAITING) {
      return "13 s after %s with %s clients, the nodes still hold %,d operations; at most %d are in time"
          .formatted(result.trigger(), result.clients(), result.waiting(), WAITING);
    }
    boolean isRefused = result.trigger() == Trigger.LOAD || result.trigger() == Trigger.RANGES;
    if (isRefused && result.clients() == ClientKind.OURS && result.retries() > RETRIES) {
      return "during %s, clients sent %.0f %% of their calls again; at most %.0f %% are allowed"
          .formatted(result.trigger(), 100 * result.retries(), 100 * RETRIES);
    }
    if (result.leasesLost() > 0) {
      return "%d leases ended although their clients renewed them".formatted(result.leasesLost());
    }
    boolean losesLeader = result.trigger() == Trigger.LEADER || result.trigger() == Trigger.RESTART;
    if (result.elections() > (losesLeader ? 1 : 0)) {
      return "%s caused %d elections".formatted(result.trigger(), result.elections());
    }
    if (!losesLeader && result.renewals() < RENEWALS) {
      return "only %.2f %% of the renewals were answered in time"
          .formatted(100 * result.renewals());
    }
    return null;
  }
}
