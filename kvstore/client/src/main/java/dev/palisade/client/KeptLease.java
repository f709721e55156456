package dev.palisade.client;

import dev.palisade.client.internal.engine.ClockReading;
import dev.palisade.client.internal.engine.LeaseKeeper;
import dev.palisade.client.internal.engine.LeaseLoss;
import dev.palisade.client.internal.engine.LeaseWindow;
import dev.palisade.proto.kv.Error;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A lease that this client renews until it is released or lost. Safe for many threads. */
final class KeptLease implements LeaseKeeper.Holder {
  private final KeptLeases leases;
  private final long id;
  private final long cluster;

  /** Completed when the lease is lost; never when it is released. */
  private final CompletableFuture<LossReason> loss = new CompletableFuture<>();

  /** Completed when the client no longer tracks the lease. */
  private final CompletableFuture<Void> forgotten = new CompletableFuture<>();

  private volatile LeaseWindow window;
  private volatile Probes probes = Probes.NONE;
  private volatile @Nullable TakenCheck check;
  private volatile @Nullable CompletableFuture<Boolean> revoked;

  /** Null unless the holder has sent its last write; says whether that has ended the lease. */
  private volatile @Nullable CompletableFuture<Boolean> commit;

  private volatile boolean wasLostAtCommit;

  /** The lock that it serves; null for a lease of the program. */
  private volatile @Nullable String lock;

  /** Completed when the listeners so far have heard of the loss, and returned. Guarded by this. */
  private CompletableFuture<?> told = CompletableFuture.completedFuture(null);

  /** Set and used on the keeper's thread. */
  private volatile LeaseKeeper.@Nullable Kept kept;

  private volatile boolean needsRenewals = true;

  KeptLease(KeptLeases leases, long id, long cluster, LeaseWindow window) {
    this.leases = leases;
    this.id = id;
    this.cluster = cluster;
    this.window = window;
  }

  long id() {
    return id;
  }

  /** The identity of the cluster that granted it. */
  long cluster() {
    return cluster;
  }

  void nameAs(String lock) {
    this.lock = lock;
  }

  /** What the program knows it as. */
  String describe() {
    String name = lock;
    return name == null ? "lease " + id : "lock '" + name + "'";
  }

  LeaseWindow window() {
    return window;
  }

  Duration ttl() {
    return Duration.ofNanos(window.ttlNanos());
  }

  /** The store has granted this {@linkplain KeptLeases#expect expected} lease. */
  void begin(LeaseWindow first) {
    window = first;
    leases.startRenewals(this);
  }

  /**
   * The store has refused to grant this expected lease, so it needs no release. Returns false if
   * one was sent already.
   */
  synchronized boolean neverBegan() {
    if (revoked != null) {
      return false;
    }
    revoked = CompletableFuture.completedFuture(false);
    leases.forget(this);
    return true;
  }

  /** Asks this probe, too, before each renewal, on the keeper's thread. */
  synchronized void renewWhile(LeaseProbe another) {
    probes = probes.and(another);
  }

  /** Runs this check with each renewal. */
  void checkBy(TakenCheck taken) {
    check = taken;
  }

  /** Calls a listener when the lease is lost, or at once if it already is. */
  void onLost(Consumer<LossReason> listener) {
    onLostUntil(
        reason -> {
          KeptLeases.callListener(() -> listener.accept(reason));
          return CompletableFuture.completedFuture(null);
        });
  }

  /** As {@link #onLost}, for a listener that has finished only when its future has. */
  synchronized void onLostUntil(Function<LossReason, CompletableFuture<Void>> listener) {
    told = CompletableFuture.allOf(told, loss.thenComposeAsync(listener, leases.callbacks()));
  }

  /** Tells the holder of a loss, unless it has let go. The future ends with the listeners. */
  synchronized CompletableFuture<?> tell(LossReason reason) {
    if (revoked != null) {
      return CompletableFuture.completedFuture(null);
    }
    loss.complete(reason);
    return told;
  }

  Duration remaining() {
    return lossNow() != null || revoked != null
        ? Duration.ZERO
        : Duration.ofNanos(window.remainingNanos(leases.platform().clocks()));
  }

  boolean isHeld() {
    return !remaining().isZero();
  }

  /** Why it is lost; null while it is held. Decided by the clocks, before any event says so. */
  @Nullable LossReason lossNow() {
    if (loss.isDone()) {
      return loss.join();
    }
    ClockReading now = leases.platform().clocks();
    LeaseLoss byTheClock = window.lossAt(now);
    return byTheClock == null ? null : LossReason.of(byTheClock);
  }

  /**
   * @throws LeaseLostException unless the lease is certainly held at this moment
   */
  void ensureHeld() {
    LossReason reason = lossNow();
    if (reason != null) {
      throw (LeaseLostException)
          new LeaseLostException(describe() + " is lost: " + reason, id, reason)
              .withStackOfCaller();
    }
    if (revoked != null) {
      throw new IllegalStateException(describe() + " was released by this client");
    }
  }

  /** As {@link #ensureHeld}, but the program may have let it go. */
  void ensureNotLost() {
    CompletableFuture<Boolean> last = commit;
    if (last == null ? revoked == null || loss.isDone() : wasLostAtCommit && !last.getNow(false)) {
      ensureHeld();
    }
  }

  /**
   * The holder lets go with a last write. The lease is renewed until that has ended, and is then
   * revoked unless the write has ended it. A lease that is lost may be revoked already.
   *
   * @throws IllegalStateException if the program has let go before
   */
  synchronized void releaseBy(CompletableFuture<Boolean> hasEndedLease) {
    if (commit != null || (revoked != null && !loss.isDone())) {
      throw new IllegalStateException(describe() + " was released by this client");
    }
    wasLostAtCommit = lossNow() != null;
    commit = hasEndedLease;
    if (revoked == null) {
      revoked = hasEndedLease.thenCompose(this::afterCommit);
    }
  }

  private CompletableFuture<Boolean> afterCommit(boolean hasEnded) {
    stopRenewals();
    if (!hasEnded) {
      return leases.revoke(this);
    }
    leases.forget(this);
    return CompletableFuture.completedFuture(true);
  }

  /** The holder's last write; null if it has sent none. */
  @Nullable CompletableFuture<Boolean> commit() {
    return commit;
  }

  void whenForgotten(Runnable task) {
    var unused = forgotten.thenRun(task);
  }

  void forgotten() {
    forgotten.complete(null);
  }

  /** Ends renewals and the lease. The same future each time. */
  CompletableFuture<Boolean> release() {
    return release(() -> leases.revoke(this));
  }

  private synchronized CompletableFuture<Boolean> release(
      Supplier<CompletableFuture<Boolean>> revoke) {
    CompletableFuture<Boolean> before = revoked;
    if (before != null) {
      return before;
    }
    CompletableFuture<Boolean> now = revoke.get();
    revoked = now;
    stopRenewals();
    return now;
  }

  /** As {@link #release}; the future completes on a thread for callbacks, which may block. */
  CompletableFuture<Void> releaseAsync() {
    // Unlike thenAcceptAsync, this leaves the keeper's thread also after a failure.
    return release()
        .whenCompleteAsync((existed, failure) -> {}, leases.callbacks())
        .thenRun(() -> {});
  }

  /** As {@link #releaseAsync}; the future ends within the client's timeout, and never fails. */
  CompletableFuture<Void> releaseSoon() {
    CompletableFuture<Void> over = new CompletableFuture<>();
    releaseAsync().whenComplete((done, failure) -> over.complete(null));
    leases.platform().after(leases.callTimeout().toMillis(), () -> over.complete(null));
    return over;
  }

  /** As {@link #release}; waits for the store, but not for long, and never fails. */
  void releaseAndWait(Calls calls) {
    CompletableFuture<Boolean> mine = new CompletableFuture<>();
    if (!leases.mayWait()) {
      release();
    } else if (release(() -> mine) == mine) {
      leases.revokeAndWait(this, mine);
    } else {
      Waiting.quietly(release(), calls.defaultTimeout());
    }
  }

  /** Ends renewals, and leaves the end of the lease to the store, even if the client is closed. */
  synchronized void letExpire() {
    if (revoked == null) {
      revoked = CompletableFuture.completedFuture(true);
      leases.forget(this);
      stopRenewals();
    }
  }

  /** Ends the lease for a reason that the keeper does not know, and tells the holder. */
  void end(LossReason reason) {
    var unused = tell(reason);
    release();
  }

  private void stopRenewals() {
    needsRenewals = false;
    LeaseKeeper.Kept renewed = kept;
    if (renewed != null) {
      leases.onKeepersThread(renewed::forget, () -> {});
    }
  }

  // On the keeper's thread.

  void keepBy(LeaseKeeper keeper) {
    LeaseKeeper.Kept renewed = keeper.keep(id, leases.clusterOf(this), window, this);
    kept = renewed;
    if (!needsRenewals) {
      renewed.forget();
    }
  }

  @Override
  public boolean wantsRenewal() {
    AtomicBoolean isHealthy = new AtomicBoolean();
    leases.renewals().watch().run(() -> isHealthy.set(probes.isHealthy()));
    TakenCheck taken = check;
    if (isHealthy.get() && taken != null) {
      taken.renewing();
    }
    return isHealthy.get();
  }

  @Override
  public void renewed(LeaseWindow next) {
    window = next;
    TakenCheck taken = check;
    if (taken != null) {
      taken.renewed();
    }
  }

  @Override
  public long ticket() {
    TakenCheck taken = check;
    return taken == null ? 0 : taken.ticket();
  }

  @Override
  public void ticketInDoubt() {
    TakenCheck taken = check;
    if (taken != null) {
      taken.ask();
    }
  }

  @Override
  public void refused(Error why) {
    Refusals.warnIfPermanent("renew a lease", Refusals.refused(describe(), why));
  }

  @Override
  public void lost(LeaseLoss reason) {
    if (revoked == null) {
      leases.forget(this);
      loss.complete(LossReason.of(reason));
    }
  }
}
