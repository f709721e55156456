package dev.palisade.client;

import dev.palisade.client.LockKind.Place;
import dev.palisade.client.internal.engine.Platform;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The states of one attempt to get a lock, and the rules that lead from one to the next. It only
 * decides; an {@link Acquisition} does what each state says. Immutable.
 *
 * <pre>
 *   Leasing --------&gt; Joining ---&gt; Queued &lt;---&gt; Looking ---&gt; Held
 *      |                            ^
 *      +---&gt; LeasingAndJoining -----+        either join leads to Held if the lock is free
 * </pre>
 *
 * <p>After a temporary failure, the attempt is Pausing, and then repeats its request. A waiter
 * holds nothing, so when it loses its lease or its place, it pauses and begins again with Leasing.
 * It has Failed once that cannot help, or its caller waits no longer.
 */
final class Attempt {
  /** The leader answers at the latest after this long, so that a dead one is noticed. */
  private static final Duration LONGEST_WAIT = Duration.ofSeconds(2);

  /** However short the wait is, a free lock is not refused while the cluster elects a leader. */
  private static final Duration LEAST_TIME_TO_ANSWER = Duration.ofSeconds(2);

  /** How long after the end of the wait the last answer of the leader may arrive. */
  private static final Duration LAST_ANSWER = Duration.ofMillis(500);

  private static final Duration MOST_TIME_TO_ANSWER = Duration.ofDays(1);
  private static final long PAUSE_MILLIS = 100;

  /** Each state waits for one answer or one timer, except the last two. */
  sealed interface State {
    /** The lease that the attempt needs in this state. */
    default @Nullable KeptLease lease() {
      return null;
    }
  }

  /** Asks for a lease. */
  record Leasing(Duration timeout) implements State {}

  /** Asks for a lease with one of the {@link SpareLeases}, and for a place, in one request. */
  record LeasingAndJoining(KeptLease lease, Duration timeout) implements State {}

  /**
   * Asks for a place.
   *
   * @param wasReady whether the lease is one of the {@link ReadyLeases}
   */
  record Joining(KeptLease lease, boolean wasReady, Duration timeout) implements State {}

  /** Has a place, and waits until a look at it is worth a call. */
  record Queued(KeptLease lease, Place place, boolean hasJustJoined, Duration atMost)
      implements State {}

  /** Asks what has become of its place. */
  record Looking(KeptLease lease, LockKind.Look look) implements State {}

  /** Waits before it repeats the request of another state. */
  record Pausing(long millis, State repeated) implements State {
    @Override
    public @Nullable KeptLease lease() {
      return repeated.lease();
    }
  }

  /** Has the lock. The lease now belongs to the caller. */
  record Held(KeptLease lease, Place place) implements State {}

  /** Has ended without the lock. */
  record Failed(Throwable cause) implements State {}

  private final String lock;
  private final AcquireOptions options;
  private final Duration callTimeout;
  private final Platform platform;
  private final BooleanSupplier isHealthy;
  private final long startNanos;

  /**
   * @param platform gives only the time and random numbers
   * @param isHealthy whether the caller's probes allow it to queue again
   */
  Attempt(
      String lock,
      AcquireOptions options,
      Duration callTimeout,
      Platform platform,
      BooleanSupplier isHealthy) {
    this.lock = lock;
    this.options = options;
    this.callTimeout = callTimeout;
    this.platform = platform;
    this.isHealthy = isHealthy;
    startNanos = platform.nanoTime();
  }

  /** The first state. */
  Leasing begin() {
    return new Leasing(shorter(timeToAnswer(), callTimeout));
  }

  /** The store has granted a lease. */
  State leased(KeptLease lease, boolean wasReady) {
    return new Joining(lease, wasReady, timeToAnswer());
  }

  /** The store has said where the attempt stands. */
  State placed(KeptLease lease, Place place, boolean hasJustJoined) {
    if (place.token() != 0) {
      return new Held(lease, place);
    }
    if (!place.waits()) {
      return beginAgainOrFail(
          new LeaseLostException(
              "lock '" + lock + "': its place in the queue has ended",
              lease.id(),
              LossReason.ENDED));
    }
    Duration atMost = longer(shorter(remainingWait(), LONGEST_WAIT), Duration.ZERO);
    return new Queued(lease, place, hasJustJoined, atMost);
  }

  /** A look at the place is worth a call, or the wait is over. */
  State look(KeptLease lease, Place place, boolean followsJoin) {
    Duration left = remainingWait();
    if (left.isNegative() || left.isZero()) {
      return new Failed(new LockBusyException(lock, WireResults.fenceState(place.holder())));
    }
    Duration atMost = shorter(left, LONGEST_WAIT);
    Duration timeout = atMost.plus(LockRequests.SPARE);
    if (options.waitLimit().isPresent()) {
      timeout = shorter(timeout, left.plus(LAST_ANSWER));
    }
    // The last look reads the whole state, so that the refusal names the current holder.
    Place known = left.compareTo(LONGEST_WAIT) < 0 ? place.outdated() : place;
    return new Looking(lease, new LockKind.Look(known, followsJoin, atMost, timeout));
  }

  /** The pause is over. */
  State resumed(Pausing pause) {
    if (pause.repeated() instanceof Joining joining) {
      return leased(joining.lease(), joining.wasReady());
    }
    if (pause.repeated() instanceof Looking looking) {
      return look(looking.lease(), looking.look().place(), false);
    }
    return begin();
  }

  /** The request of this state has failed. */
  State failed(State from, Throwable failure) {
    if (failure instanceof FencedException held && held.reason() == FencedException.Reason.HELD) {
      return new Failed(new LockBusyException(lock, held.state()));
    }
    if (usesSpare(from) && refusesSpare(failure)) {
      return begin();
    }
    boolean isTemporary = Refusals.isTemporary(failure);
    if (from instanceof Looking && isTemporary) {
      long leftMillis = Math.max(0, remainingWait().toMillis());
      return new Pausing(Math.min(pauseAfter(failure), leftMillis), from);
    }
    if (from instanceof Joining && isTemporary) {
      return repeatOrFail(from, failure);
    }
    if (from instanceof Joining || from instanceof Looking) {
      // If the outcome of a join is unknown, another one with this lease could queue twice.
      return beginAgainOrFail(failure);
    }
    return isTemporary || failure instanceof UnknownOutcomeException
        ? repeatOrFail(begin(), failure)
        : new Failed(failure);
  }

  private static boolean usesSpare(State state) {
    return state instanceof LeasingAndJoining
        || (state instanceof Joining joining && joining.wasReady());
  }

  /** Whether the id of a spare lease is no longer usable; then the lock was not asked. */
  static boolean refusesSpare(Throwable failure) {
    return failure instanceof LeaseLostException || failure instanceof ClusterChangedException;
  }

  /** The lease of the attempt is lost. */
  State lost(KeptLease lease, LossReason reason) {
    return beginAgainOrFail(
        new LeaseLostException(
            "lock '" + lock + "': the lease of its place in the queue is lost: " + reason,
            lease.id(),
            reason));
  }

  private State repeatOrFail(State repeated, Throwable failure) {
    long pauseMillis = pauseAfter(failure);
    boolean hasTime = options.waitLimit().isEmpty() || pauseMillis < timeToAnswer().toMillis();
    return hasTime && !options.waitsNot()
        ? new Pausing(pauseMillis, repeated)
        : new Failed(failure);
  }

  private State beginAgainOrFail(Throwable failure) {
    boolean mayHelp =
        hasLostOnlyItsPlace(failure)
            && remainingWait().toMillis() > PAUSE_MILLIS
            && isHealthy.getAsBoolean();
    return mayHelp ? new Pausing(PAUSE_MILLIS, begin()) : new Failed(failure);
  }

  private static boolean hasLostOnlyItsPlace(Throwable failure) {
    if (failure instanceof LeaseLostException lost) {
      return lost.reason() != LossReason.CLIENT_CLOSED && lost.reason() != LossReason.PROBE_FAILED;
    }
    return failure instanceof UnknownOutcomeException || failure instanceof ClusterChangedException;
  }

  private long pauseAfter(Throwable failure) {
    return Refusals.pauseMillis(failure, PAUSE_MILLIS, platform);
  }

  /** How much longer the store may take to answer with a place in the queue; at least 1 ms. */
  private Duration timeToAnswer() {
    Duration left =
        options
            .waitLimit()
            .map(wait -> leftOf(wait.isZero() ? callTimeout : longer(wait, LEAST_TIME_TO_ANSWER)))
            .orElse(longer(options.ttl(), callTimeout));
    return longer(shorter(left, MOST_TIME_TO_ANSWER), Duration.ofMillis(1));
  }

  private Duration remainingWait() {
    return options.waitLimit().map(this::leftOf).orElse(LONGEST_WAIT);
  }

  private Duration leftOf(Duration limit) {
    return limit.minusNanos(platform.nanoTime() - startNanos);
  }

  private static Duration longer(Duration one, Duration other) {
    return one.compareTo(other) > 0 ? one : other;
  }

  private static Duration shorter(Duration one, Duration other) {
    return one.compareTo(other) < 0 ? one : other;
  }
}
