package dev.palisade.client;

import dev.palisade.client.Attempt.Failed;
import dev.palisade.client.Attempt.Held;
import dev.palisade.client.Attempt.Joining;
import dev.palisade.client.Attempt.Leasing;
import dev.palisade.client.Attempt.LeasingAndJoining;
import dev.palisade.client.Attempt.Looking;
import dev.palisade.client.Attempt.Pausing;
import dev.palisade.client.Attempt.Queued;
import dev.palisade.client.Attempt.State;
import dev.palisade.client.LockKind.Place;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Carries out an {@link Attempt}: sends the request of each state, and gives the answer to the
 * rules. Events come on many threads. Each names the state that it answers, and counts only while
 * the attempt is in that state.
 *
 * <p>The place and the lock end with the lease, and only this attempt uses the lease. So ending the
 * lease leaves nothing behind, even if that overtakes the request for it, which the store then
 * refuses.
 *
 * <p>A1: a lease is released as soon as the state no longer names it, before the caller hears of
 * anything. A2: the attempt ends when its future does, and when one of its steps throws.
 */
final class Acquisition {
  private final Calls calls;
  private final KeptLeases leases;
  private final Wish wish;
  private final Probes probes;
  private final Attempt rules;
  private final AtomicReference<State> state;
  private final CompletableFuture<LockHandle> result = new CompletableFuture<>();

  /** Those of the newest lease. */
  private volatile @Nullable GrantValues values;

  /**
   * What the caller asks for.
   *
   * @param isBlocking whether a thread waits for the result
   */
  record Wish(String lock, AcquireOptions options, LockKind kind, boolean isBlocking) {}

  private Acquisition(Calls calls, KeptLeases leases, Wish wish) {
    this.calls = calls;
    this.leases = leases;
    this.wish = wish;
    probes = wish.options().probes();
    rules =
        new Attempt(
            wish.lock(),
            wish.options(),
            calls.defaultTimeout(),
            leases.platform(),
            probes::isHealthyWhileWaiting);
    state = new AtomicReference<>(rules.begin());
  }

  /**
   * Begins an attempt. If the caller ends the future in any way, that gives up the place in the
   * queue, or the lock if it was granted in the meantime.
   */
  static CompletableFuture<LockHandle> start(Calls calls, KeptLeases leases, Wish wish) {
    return new Acquisition(calls, leases, wish).start();
  }

  private CompletableFuture<LockHandle> start() {
    var unused = result.whenComplete((handle, failure) -> giveUp(CancellationException::new));
    step(() -> enter(state.get()));
    return result;
  }

  /** Returns false if another event has ended that state. */
  private boolean move(State from, State to) {
    if (!state.compareAndSet(from, to)) {
      return false;
    }
    KeptLease before = from.lease();
    if (before != null && before != to.lease()) {
      before.release(); // Keeps A1.
    }
    enter(to);
    return true;
  }

  /** Every event runs here. Keeps A2. */
  private void step(Runnable event) {
    try {
      event.run();
    } catch (Throwable thrown) {
      giveUp(() -> thrown);
      result.completeExceptionally(thrown);
    }
  }

  private void giveUp(Supplier<Throwable> cause) {
    for (State now = state.get(); !isFinal(now); now = state.get()) {
      move(now, new Failed(cause.get()));
    }
  }

  private static boolean isFinal(State state) {
    return state instanceof Held || state instanceof Failed;
  }

  private void enter(State now) {
    if (now instanceof Leasing leasing) {
      askForLease(leasing);
    } else if (now instanceof LeasingAndJoining both) {
      askForBoth(both);
    } else if (now instanceof Joining joining) {
      KeptLease lease = joining.lease();
      ask(now, lease, wish.kind().join(lease.id(), leases.clusterOf(lease), joining.timeout()));
    } else if (now instanceof Queued queued) {
      awaitChange(queued);
    } else if (now instanceof Looking looking) {
      KeptLease lease = looking.lease();
      ask(now, lease, wish.kind().look(lease.id(), leases.clusterOf(lease), looking.look()));
    } else if (now instanceof Pausing pause) {
      leases.platform().after(pause.millis(), () -> step(() -> move(now, rules.resumed(pause))));
    } else if (now instanceof Held held) {
      handOver(held);
    } else {
      result.completeExceptionally(((Failed) now).cause());
    }
  }

  private <T> void whenAnswered(
      CompletableFuture<T> call, BiConsumer<T, @Nullable Throwable> event) {
    var unused = call.whenComplete((answer, failure) -> step(() -> event.accept(answer, failure)));
  }

  private void askForLease(Leasing from) {
    Duration ttl = wish.options().ttl();
    boolean isNative = wish.kind() instanceof LockOfFence;
    KeptLease spare = isNative ? leases.expect(ttl) : leases.takeReady(ttl);
    if (spare == null) {
      askForGrant(from);
    } else if (isNative) {
      begin(from, spare, new LeasingAndJoining(spare, from.timeout()));
    } else {
      begin(from, spare, rules.leased(spare, true));
    }
    if (!isNative) {
      leases.ready().refill(ttl, spare != null);
    }
  }

  private void askForGrant(Leasing from) {
    Request<LeaseRequests.Granted> grant =
        LeaseRequests.grantForLock(
            leases.platform(), wish.options().ttl(), from.timeout(), leases.isUnused());
    whenAnswered(
        leases.grant(grant.blocking(wish.isBlocking())),
        (lease, failure) -> {
          if (failure == null) {
            begin(from, lease, rules.leased(lease, false));
          } else { // If a lease was granted after all, it ends by itself.
            move(from, rules.failed(from, failure));
          }
        });
  }

  /** Goes on with a new lease. */
  private void begin(Leasing from, KeptLease lease, State next) {
    lease.nameAs(wish.lock());
    values = new GrantValues(wish.options().readKeys(), calls.ownWrites(), lease);
    // A callback of the caller may block before this attempt hears that its future has ended.
    lease.renewWhile(
        () ->
            state.get() instanceof Held
                ? probes.isHealthy()
                : !result.isDone() && probes.isHealthyWhileWaiting());
    if (move(from, next)) {
      lease.onLost(reason -> step(() -> lose(lease, reason)));
    } else {
      lease.release();
    }
  }

  private void lose(KeptLease lease, LossReason reason) {
    for (State now = state.get(); now.lease() == lease && !isFinal(now); now = state.get()) {
      move(now, rules.lost(lease, reason));
    }
  }

  private void askForBoth(LeasingAndJoining from) {
    KeptLease lease = from.lease();
    FirstSend sent = new FirstSend(leases.platform());
    Request<Place> both = ((LockOfFence) wish.kind()).leaseAndJoin(lease, sent, from.timeout());
    whenAnswered(
        calls.start(both.blocking(wish.isBlocking())),
        (place, failure) -> {
          if (failure == null) {
            lease.begin(sent.windowOf(wish.options().ttl().toMillis()));
            moveTo(from, lease, place, true);
            return;
          }
          if (Attempt.refusesSpare(failure)) {
            lease.neverBegan();
            leases.spares().clear();
          } else if (failure instanceof RefusedException && lease.neverBegan()) {
            leases.spares().add(lease.id(), lease.cluster());
          }
          move(from, rules.failed(from, failure));
        });
  }

  private void ask(State from, KeptLease lease, Request<Place> request) {
    whenAnswered(
        calls.start(request.blocking(wish.isBlocking())),
        (answer, failure) -> {
          Place place = failure == null ? answer : wish.kind().placeAfter(failure);
          if (place != null) {
            moveTo(from, lease, place, failure == null && from instanceof Joining);
          } else if (failure != null) {
            move(from, rules.failed(from, failure));
          }
        });
  }

  /** After a pause of this process, the answer may come when the lease is over. */
  private void moveTo(State from, KeptLease lease, Place place, boolean hasJustJoined) {
    LossReason late = lease.lossNow();
    move(from, late == null ? rules.placed(lease, place, hasJustJoined) : rules.lost(lease, late));
  }

  private void awaitChange(Queued from) {
    wish.kind()
        .beforeLook(
            from.place(),
            leases.clusterOf(from.lease()),
            from.atMost(),
            known -> step(() -> move(from, rules.look(from.lease(), known, from.hasJustJoined()))));
  }

  private void handOver(Held held) {
    KeptLease lease = held.lease();
    boolean isTaken = false;
    try {
      probes.granted();
      lease.checkBy(new TakenCheck(leases, wish.kind(), lease, held.place()));
      FenceToken token =
          wish.kind().tokenOf(lease.id(), leases.clusterOf(lease), held.place().token());
      GrantValues granted = Objects.requireNonNull(values);
      granted.granted(held.place().reads());
      isTaken = result.complete(new LockHandle(token, lease, granted, calls));
    } finally {
      if (!isTaken) {
        lease.release();
      }
    }
  }
}
