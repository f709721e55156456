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

  /**
   * In a crowd, the queues of the leader hold the excess. It serves no call that has waited for
   * more than 250 ms, so only if it serves the oldest first do answers come near their deadline.
   */
  private static final double P99_MILLIS_OF_CROWD = 400;

  /** Send windows keep the excess in the clients, so the leader refuses little. */
  private static final double REFUSALS = 0.3 * StormRun.CAPACITY;

  /** Throttles let the leader refuse about as many calls as it accepts. */
  private static final double REFUSALS_OF_CROWD = 2.5 * StormRun.CAPACITY;

  /** A crowd that arrives at once can make a few renewals late. */
  private static final double RENEWALS_OF_CROWD = 0.9;

  /** Of their earlier rate, the others keep this much beside a greedy client. */
  private static final double BESIDE_GREEDY = 0.8;

  private StormVerdict() {}

  /**
   * The reason why a result is bad; null if it is good.
   *
   * @param seconds how long the trigger lasted
   */
  static @Nullable String of(StormRun.Result result, long seconds) {
    if (result.before() == 0) {
      return "before %s with %s clients, no call was answered in time"
          .formatted(result.trigger(), result.clients());
    }
    if (result.after() < BACK * result.before()) {
      return "10 s after %s with %s clients, %.0f calls per second are answered in time; before it, %.0f were"
          .formatted(result.trigger(), result.clients(), result.after(), result.before());
    }
    if (result.waiting() > WAITING) {
      return "13 s after %s with %s clients, the nodes still hold %,d operations; at most %d are in time"
          .formatted(result.trigger(), result.clients(), result.waiting(), WAITING);
    }
    if (result.trigger() == Trigger.GREEDY && result.during() < BESIDE_GREEDY * result.before()) {
      return "beside a greedy client, %.0f calls per second of the others are answered in time; before it, %.0f were"
          .formatted(result.during(), result.before());
    }
    String ofClients = result.clients() == ClientKind.OURS ? ofOurClients(result, seconds) : null;
    return ofClients != null ? ofClients : ofLeasesAndLeader(result);
  }

  /** What holds only if all clients slow down when the leader refuses calls. */
  private static @Nullable String ofOurClients(StormRun.Result result, long seconds) {
    return switch (result.trigger()) {
      case LOAD -> ofOverload(result, P99_MILLIS, REFUSALS);
      // A client with few calls needs some seconds until it has enough answers to throttle itself.
      case CROWD ->
          seconds < StormRun.SHORT_SECONDS
              ? null
              : ofOverload(result, P99_MILLIS_OF_CROWD, REFUSALS_OF_CROWD);
      case RANGES -> ofRetries(result);
      case LEADER, NODE, SLOW_DISK, SESSIONS, RESTART, GREEDY -> null;
    };
  }

  private static @Nullable String ofOverload(
      StormRun.Result result, double mostP99Millis, double mostRefusals) {
    if (result.during() < OF_CAPACITY * StormRun.CAPACITY) {
      return "during %s, %.0f calls per second are answered in time, of %d possible"
          .formatted(result.trigger(), result.during(), StormRun.CAPACITY);
    }
    if (result.p99MillisDuring() > mostP99Millis) {
      return "during %s, the p99 of the answered calls is %.0f ms; at most %.0f are allowed"
          .formatted(result.trigger(), result.p99MillisDuring(), mostP99Millis);
    }
    if (result.refusals() > mostRefusals) {
      return "during %s, the leader has to refuse %.0f calls per second; at most %.0f are allowed"
          .formatted(result.trigger(), result.refusals(), mostRefusals);
    }
    return ofRetries(result);
  }

  private static @Nullable String ofRetries(StormRun.Result result) {
    if (result.retries() > RETRIES) {
      return "during %s, clients sent %.0f %% of their calls again; at most %.0f %% are allowed"
          .formatted(result.trigger(), 100 * result.retries(), 100 * RETRIES);
    }
    return null;
  }

  private static @Nullable String ofLeasesAndLeader(StormRun.Result result) {
    if (result.leasesLost() > 0) {
      return "%d leases ended although their clients renewed them".formatted(result.leasesLost());
    }
    boolean losesLeader = result.trigger() == Trigger.LEADER || result.trigger() == Trigger.RESTART;
    if (result.elections() > (losesLeader ? 1 : 0)) {
      return "%s caused %d elections".formatted(result.trigger(), result.elections());
    }
    double leastRenewals = result.trigger() == Trigger.CROWD ? RENEWALS_OF_CROWD : RENEWALS;
    if (!losesLeader && result.renewals() < leastRenewals) {
      return "only %.2f %% of the renewals were answered in time"
          .formatted(100 * result.renewals());
    }
    return null;
  }
}
