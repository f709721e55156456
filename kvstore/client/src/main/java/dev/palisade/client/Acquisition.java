package dev.palisade.client;

import dev.palisade.client.LockKind.Place;
import dev.palisade.client.internal.engine.Platform;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to get a lock: a lease, a place in the queue, and the wait for its turn.
 *
 * <p>The place and the lock end with the lease, and only this attempt uses the lease. So however
 * the attempt fails, ending the lease leaves nothing behind. A1: the lease is renewed from before
 * the wait. A2: when the attempt ends without a handle, the lease is ended. A3: a waiter holds
 * nothing, so when it loses its lease or its place, it ends that lease and queues with a new one,
 * for as long as its caller waits.
 *
 * <p>With one of the {@link SpareLeases}, a single request asks for the lease and the place. A2
 * holds even if the end of the lease overtakes that request, because the store then refuses it.
 */
final class Acquisition {
  /** The leader answers at the latest after this long, so that a dead one is noticed. */
  private static final Duration LONGEST_WAIT = Duration.ofSeconds(2);

  /** However short the wait is, a free lock is not refused while the cluster elects a leader. */
  private static final Duration LEAST_TIME_TO_ANSWER = Duration.ofSeconds(2);

  /** How long after the end of the wait the last answer of the leader may arrive. */
  private static final Duration LAST_ANSWER = Duration.ofMillis(500);

  private static final Duration MOST_TIME_TO_ANSWER = Duration.ofDays(1);
  private static final long PAUSE_MILLIS = 100;

  private final Calls calls;
  private final KeptLeases leases;
  private final String lock;
  private final AcquireOptions options;
  private final LockKind kind;
  private final boolean isBlocking;
  private final Platform platform;
  private final long startNanos;
  private final CompletableFuture<LockHandle> result = new CompletableFuture<>();

  /** The lease that waits. What is heard of an earlier one no longer counts. */
  private final AtomicReference<@Nullable KeptLease> waiting = new AtomicReference<>();

  /**
   * What the caller asks for.
   *
   * @param isBlocking whether a thread waits for the result
   */
  record Wish(String lock, AcquireOptions options, LockKind kind, boolean isBlocking) {}

  private Acquisition(Calls calls, KeptLeases leases, Wish wish) {
    this.calls = calls;
    this.leases = leases;
    lock = wish.lock();
    options = wish.options();
    kind = wish.kind();
    isBlocking = wish.isBlocking();
    platform = leases.platform();
    startNanos = platform.nanoTime();
  }

  /**
   * Begins an attempt. Cancelling the future gives up the place in the queue, or the lock if it was
   * granted in the meantime.
   */
  static CompletableFuture<LockHandle> start(Calls calls, KeptLeases leases, Wish wish) {
    Acquisition acquisition = new Acquisition(calls, leases, wish);
    acquisition.askForLease();
    return acquisition.result;
  }

  /** How much longer the store may take to answer with a place in the queue; at least 1 ms. */
  private Duration timeToAnswer() {
    Duration left = outageAfter();
    Duration wait = options.waitLimit().orElse(null);
    if (wait != null) {
      Duration most = wait.isZero() ? calls.defaultTimeout() : longer(wait, LEAST_TIME_TO_ANSWER);
      left = most.minusNanos(platform.nanoTime() - startNanos);
    }
    return longer(shorter(left, MOST_TIME_TO_ANSWER), Duration.ofMillis(1));
  }

  /** For a wait without a limit, this long without a place in the queue is an outage. */
  private Duration outageAfter() {
    return longer(options.ttl(), calls.defaultTimeout());
  }

  private boolean waitsForEver() {
    return options.waitLimit().isEmpty();
  }

  private static Duration longer(Duration one, Duration other) {
    return one.compareTo(other) > 0 ? one : other;
  }

  private static Duration shorter(Duration one, Duration other) {
    return one.compareTo(other) < 0 ? one : other;
  }

  private void askForLease() {
    if (result.isDone()) {
      return;
    }
    Duration atMost = shorter(timeToAnswer(), calls.defaultTimeout());
    if (kind instanceof LockOfFence ofFence) {
      KeptLease expected = leases.expect(options.ttl());
      if (expected != null) {
        askForBoth(ofFence, expected, atMost);
        return;
      }
    }
    leases
        .grant(LeaseRequests.grant(platform, options.ttl(), atMost).blocking(isBlocking))
        .whenComplete(this::onLease);
  }

  private void askForBoth(LockOfFence ofFence, KeptLease lease, Duration atMost) {
    releaseOnFailure(lease);
    FirstSend sent = new FirstSend(platform);
    calls
        .start(ofFence.leaseAndJoin(lease, sent, atMost).blocking(isBlocking))
        .whenComplete(
            (place, failure) -> {
              if (failure != null) {
                onNeither(lease, failure);
                return;
              }
              lease.begin(sent.windowOf(options.ttl().toMillis()));
              if (beginsToWait(lease)) {
                proceed(lease, place, true);
              }
            });
  }

  private void onNeither(KeptLease lease, Throwable failure) {
    if (failure instanceof LeaseLostException || failure instanceof ClusterChangedException) {
      lease.neverBegan(); // Its id is no longer usable, and the lock was not asked.
      leases.spares().clear();
      askForLease();
      return;
    }
    if (!(failure instanceof RefusedException)) {
      lease.release(); // Keeps A2.
    } else if (lease.neverBegan()) {
      leases.spares().add(lease.id(), lease.cluster());
    }
    onNoLease(failure);
  }

  private void onLease(KeptLease lease, @Nullable Throwable failure) {
    if (failure != null) {
      onNoLease(failure); // If a lease was granted after all, it ends by itself.
      return;
    }
    releaseOnFailure(lease);
    if (beginsToWait(lease)) {
      askForPlace(lease);
    }
  }

  private void onNoLease(Throwable failure) {
    boolean mayHelp = Refusals.isTemporary(failure) || failure instanceof UnknownOutcomeException;
    failOrRepeat(failure, mayHelp, this::askForLease);
  }

  /** Keeps A2, also when the caller cancels. */
  private void releaseOnFailure(KeptLease lease) {
    result.whenComplete(
        (handle, why) -> {
          if (why != null) {
            lease.release();
          }
        });
  }

  /** Returns false if this new lease has come too late. */
  private boolean beginsToWait(KeptLease lease) {
    LossReason late = lease.lossNow();
    if (late != null) {
      lease.release();
      failOrRepeat(lossOf(lease, late), true, this::askForLease);
      return false;
    }
    waiting.set(lease);
    Probes probes = options.probes();
    lease.renewWhile(() -> result.isDone() ? probes.isHealthy() : probes.isHealthyWhileWaiting());
    lease.onLost(reason -> lost(lease, reason));
    return true;
  }

  /** Fails, or asks again after a pause if that may help and the caller waits for that long. */
  private void failOrRepeat(Throwable failure, boolean mayHelp, Runnable request) {
    long pauseMillis = Refusals.pauseMillis(failure, PAUSE_MILLIS, platform);
    boolean hasTime = waitsForEver() || pauseMillis < timeToAnswer().toMillis();
    if (mayHelp && !options.waitsNot() && hasTime) {
      platform.after(pauseMillis, request);
    } else {
      fail(waiting.get(), failure);
    }
  }

  /** Keeps A2 first, because a callback of the caller may block. */
  private void fail(@Nullable KeptLease lease, Throwable failure) {
    if (lease != null) {
      lease.release();
    }
    result.completeExceptionally(failure);
  }

  /** If the outcome of this request is unknown, another one could queue twice. */
  private void askForPlace(KeptLease lease) {
    if (waitsWith(lease)) {
      calls
          .start(
              kind.join(lease.id(), leases.clusterOf(lease), timeToAnswer()).blocking(isBlocking))
          .whenComplete((answer, why) -> onPlace(lease, answer, why));
    }
  }

  private void lost(KeptLease lease, LossReason reason) {
    queueAgainOrFail(lease, lossOf(lease, reason));
  }

  private boolean waitsWith(KeptLease lease) {
    return !result.isDone() && waiting.get() == lease;
  }

  /** Keeps A3. */
  private void queueAgainOrFail(KeptLease lease, Throwable failure) {
    if (!waiting.compareAndSet(lease, null) || result.isDone()) {
      return;
    }
    if (hasLostOnlyItsPlace(failure)
        && remainingWait().compareTo(Duration.ofMillis(PAUSE_MILLIS)) > 0
        && options.probes().isHealthyWhileWaiting()) {
      lease.release();
      platform.after(PAUSE_MILLIS, this::askForLease);
    } else {
      fail(lease, failure);
    }
  }

  private static boolean hasLostOnlyItsPlace(Throwable failure) {
    if (failure instanceof LeaseLostException lost) {
      return lost.reason() != LossReason.CLIENT_CLOSED && lost.reason() != LossReason.PROBE_FAILED;
    }
    return failure instanceof UnknownOutcomeException || failure instanceof ClusterChangedException;
  }

  private LeaseLostException lossOf(KeptLease lease, LossReason reason) {
    return new LeaseLostException(
        "lock '" + lock + "': the lease of its place in the queue is lost: " + reason,
        lease.id(),
        reason);
  }

  private void onPlace(KeptLease lease, Place place, @Nullable Throwable failure) {
    if (failure != null) {
      Place refused = kind.placeAfter(failure);
      if (refused != null) {
        proceed(lease, refused, false);
      } else if (Refusals.isTemporary(failure) && waitsWith(lease)) {
        failOrRepeat(failure, true, () -> askForPlace(lease));
      } else {
        queueAgainOrFail(lease, failure);
      }
    } else {
      proceed(lease, place, true);
    }
  }

  private void proceed(KeptLease lease, Place place, boolean hasJustJoined) {
    if (place.token() != 0) {
      succeed(lease, place.ticket(), place.token());
    } else if (place.waits()) {
      Duration atMost = longer(shorter(remainingWait(), LONGEST_WAIT), Duration.ZERO);
      kind.beforeLook(
          place, leases.clusterOf(lease), atMost, () -> await(lease, place, hasJustJoined));
    } else {
      queueAgainOrFail(
          lease,
          new LeaseLostException(
              "lock '" + lock + "': its place in the queue has ended",
              lease.id(),
              LossReason.ENDED));
    }
  }

  private void await(KeptLease lease, Place place, boolean hasJustJoined) {
    if (!waitsWith(lease)) {
      return;
    }
    Duration left = remainingWait();
    if (left.isNegative() || left.isZero()) {
      fail(lease, Refusals.held("lock '" + lock + "'", place.holder()));
      return;
    }
    Duration atMost = left.compareTo(LONGEST_WAIT) < 0 ? left : LONGEST_WAIT;
    Duration timeout = atMost.plus(LockRequests.SPARE);
    if (options.waitLimit().isPresent()) {
      timeout = shorter(timeout, shorter(left, timeout).plus(LAST_ANSWER));
    }
    calls
        .start(look(lease, place.ticket(), atMost, timeout, hasJustJoined).blocking(isBlocking))
        .whenComplete((answer, why) -> onTurn(lease, place, answer, why));
  }

  private Request<Place> look(
      KeptLease lease, long ticket, Duration atMost, Duration timeout, boolean followsJoin) {
    return kind.look(lease.id(), leases.clusterOf(lease), ticket, atMost, timeout, followsJoin);
  }

  private Duration remainingWait() {
    return options
        .waitLimit()
        .map(limit -> limit.minusNanos(platform.nanoTime() - startNanos))
        .orElse(LONGEST_WAIT);
  }

  private void onTurn(KeptLease lease, Place before, Place now, @Nullable Throwable failure) {
    if (failure != null) {
      Place refused = kind.placeAfter(failure);
      if (refused != null) {
        proceed(lease, refused, false);
      } else if (Refusals.isTemporary(failure)) {
        long pauseMillis =
            Math.min(
                Refusals.pauseMillis(failure, PAUSE_MILLIS, platform),
                Math.max(0, remainingWait().toMillis()));
        platform.after(pauseMillis, () -> await(lease, before, false));
      } else {
        queueAgainOrFail(lease, failure);
      }
    } else {
      proceed(lease, now, false);
    }
  }

  private void succeed(KeptLease lease, long ticket, long token) {
    LossReason reason = lease.lossNow();
    if (reason != null) {
      lost(lease, reason); // This process was paused, and hears of the lock too late.
      return;
    }
    if (!waiting.compareAndSet(lease, null)) {
      return;
    }
    options.probes().granted();
    lease.afterRenewal(() -> checkNotTaken(lease, ticket));
    FenceToken proof = kind.tokenOf(lease.id(), leases.clusterOf(lease), token);
    if (!result.complete(new LockHandle(proof, lease, calls))) {
      lease.release();
    }
  }

  /**
   * A grant of the fence ends the place, but not the lease; so do a restore, and the deletion of
   * its key.
   */
  private void checkNotTaken(KeptLease lease, long ticket) {
    var unused =
        leases
            .renewals()
            .start(look(lease, ticket, Duration.ZERO, LockRequests.SPARE, false))
            .whenComplete(
                (answer, failure) -> {
                  if (failure instanceof LeaseLostException lost) {
                    lease.end(lost.reason());
                  } else if (failure instanceof ClusterChangedException) {
                    lease.end(LossReason.CLUSTER_CHANGED);
                  } else if (failure == null && answer.token() == 0) {
                    lease.end(LossReason.TAKEN);
                  }
                });
  }
}
