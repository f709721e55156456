package dev.palisade.sim.client;

import dev.palisade.client.AcquireOptions;
import dev.palisade.client.GetResult;
import dev.palisade.client.KeyValue;
import dev.palisade.client.LockHandle;
import dev.palisade.client.PalisadeException;
import dev.palisade.client.Txn;
import dev.palisade.sim.oracle.Claims;
import dev.palisade.sim.oracle.Oracle;
import dev.palisade.sim.oracle.Violation;
import dev.palisade.sim.world.Rng;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;

/**
 * A part of an application that takes one lock after the other: as a writer, as a reader, or for
 * permits of a semaphore; or else always an etcd lock. It waits for a limited time, and sometimes
 * cancels. Not thread-safe.
 *
 * <p>A sole holder raises a counter with its release. The log refuses to see a value twice, so it
 * shows if a holder has read an old count.
 */
final class SimWorker {
  private static final int PERMITS = 3;

  /** {@link AcquireOptions#wait} allows an attempt this long if the store does not answer. */
  private static final long LEAST_WAIT_MILLIS = 2_000;

  private static final long LATE_MILLIS = 1_000;

  private final SimApplication application;
  private final Rng rng;
  private final boolean takesEtcdLock;
  private boolean isIdle;

  SimWorker(SimApplication application, boolean takesEtcdLock) {
    this.takesEtcdLock = takesEtcdLock;
    this.application = application;
    rng = application.rng();
    nextAttempt();
  }

  /** Whether it has stopped, and has released everything. */
  boolean isIdle() {
    return isIdle;
  }

  /** Its last attempt is one that began without faults, and succeeded. */
  private void nextAttempt() {
    application.after(rng.around(300), () -> new Attempt().begin());
  }

  /** It lies behind every range that other clients delete. */
  private static String counterOf(String lock) {
    return "zz-count/" + lock;
  }

  private final class Attempt {
    private final Duration ttl = application.anyTtl();
    private final long waitMillis = rng.pick(List.of(0L, 100L, 1_500L, 5_000L));
    private final boolean mayBeLast = application.isStopping();
    private boolean isOver;

    void begin() {
      AcquireOptions options =
          AcquireOptions.ttl(ttl).wait(Duration.ofMillis(waitMillis)).holder(application.name());
      if (takesEtcdLock) {
        acquire(Claims.ETCD_LOCK, options.etcd(), Claims.WHOLE);
        return;
      }
      int permits = 1 + rng.below(2);
      switch (rng.below(3)) {
        case 0 -> acquire("report", options.reading(counterOf("report")), Claims.WHOLE);
        case 1 -> acquire("report", options.shared(), 1);
        default ->
            acquire("pool", options.permits(permits, PERMITS), Claims.WHOLE * permits / PERMITS);
      }
    }

    private void acquire(String lock, AcquireOptions options, int share) {
      application.note("waits for " + lock + " for " + waitMillis + " ms");
      CompletableFuture<LockHandle> attempt =
          application.client().locks().acquireAsync(lock, options);
      var unused =
          attempt.whenComplete(
              (handle, failure) ->
                  application.callBack(
                      failure == null ? () -> hold(handle, share) : () -> failed(failure)));
      if (rng.chance(0.15)) {
        application.after(rng.around(rng.pick(List.of(5L, 500L))), () -> attempt.cancel(false));
      }
      requireEndInTime(attempt);
    }

    private void requireEndInTime(CompletableFuture<LockHandle> attempt) {
      long startNanos = application.nanoTime();
      long mostMillis = Math.max(waitMillis, LEAST_WAIT_MILLIS) + LATE_MILLIS;
      application.after(
          mostMillis,
          () -> {
            if (!attempt.isDone() && application.ranSince(startNanos)) {
              throw new Violation(
                  Oracle.PROGRESS,
                  "%s wanted to wait for a lock for %d ms, and still waits after %d ms"
                      .formatted(application.name(), waitMillis, mostMillis));
            }
          });
    }

    private void failed(Throwable failure) {
      if (!(failure instanceof PalisadeException || failure instanceof CancellationException)) {
        application.violated(Oracle.INVARIANTS, "cannot lock because of " + failure);
      }
      nextAttempt();
    }

    private void hold(LockHandle handle, int share) {
      CompletableFuture<GetResult> count =
          share == Claims.WHOLE
              ? handle.readAsync(counterOf(handle.name()))
              : new CompletableFuture<>();
      application.note("holds " + handle.token());
      handle.onLost(_ -> isOver = true);
      Claims.Holder holder = application.holder(handle::isHeld, () -> isOver);
      application
          .claims()
          .add(application.name(), handle.name(), handle.token().token(), share, holder);
      application.after(rng.around(600), () -> release(handle, count));
    }

    private void release(LockHandle handle, CompletableFuture<GetResult> count) {
      isOver = true;
      if (count.state() == Future.State.SUCCESS) {
        raise(handle, count.resultNow());
      }
      long startNanos = application.nanoTime();
      var unused =
          handle
              .closeAsync()
              .exceptionally(
                  _ -> {
                    application.callBack(() -> requireLongEffort(handle, startNanos));
                    return null;
                  });
      finishOrGoOn();
    }

    /** It does so also after a loss, which the store must refuse. */
    private void raise(LockHandle handle, GetResult count) {
      long next = count.kv().map(KeyValue::version).orElse(0L) + 1;
      Txn txn = application.client().txn().thenPut(counterOf(handle.name()), handle.name() + next);
      var unused = handle.commitAsync(txn);
    }

    private void finishOrGoOn() {
      isIdle = mayBeLast;
      if (!isIdle) {
        nextAttempt();
      }
    }

    private void requireLongEffort(LockHandle handle, long startNanos) {
      Duration tried = Duration.ofNanos(application.nanoTime() - startNanos);
      if (tried.compareTo(ttl) < 0) {
        throw new Violation(
            Oracle.NO_LEFTOVERS,
            "%s stops trying to release %s after %d ms, although it lives for %d ms"
                .formatted(application.name(), handle.token(), tried.toMillis(), ttl.toMillis()));
      }
    }
  }
}
