package dev.palisade.client;

import dev.palisade.client.internal.engine.Call;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Locks with a queue and fencing tokens. A lock and the {@linkplain Fences fence} of the same name
 * are one thing. Safe for many threads.
 */
public final class Locks {
  private final Calls calls;
  private final KeptLeases leases;
  private final LockOfKeys.Deletions deletions;
  private final ThreadHolds holds = new ThreadHolds();

  Locks(Calls calls, KeptLeases leases, LockOfKeys.Deletions deletions) {
    this.deletions = deletions;
    this.calls = calls;
    this.leases = leases;
  }

  /**
   * Takes a lock as {@link #acquire} does, runs the work, and releases the lock however the work
   * ends.
   *
   * @throws LeaseLostException also if the work has returned, but the client has learnt of a loss
   *     meanwhile. Only the writes that carried the token were protected then
   */
  public <E extends Exception> void run(String name, AcquireOptions options, LockedWork<E> work)
      throws E {
    boolean unused =
        call(
            name,
            options,
            held -> {
              work.run(held);
              return true;
            });
  }

  /** As {@link #run}, for work with a result. */
  public <T extends @Nullable Object, E extends Exception> T call(
      String name, AcquireOptions options, LockedCall<T, E> work) throws E {
    try (LockHandle held = acquire(name, options)) {
      T result = work.call(held);
      held.kept().ensureNotLost();
      return result;
    }
  }

  /**
   * As {@link #call}, for work that ends when its stage does. The work begins on a thread that may
   * block. The future ends after the release.
   *
   * <p>If you end the future during the wait, for example by a timeout, the work never begins. Work
   * that has begun keeps the lock until its stage ends.
   */
  public <T extends @Nullable Object> CompletableFuture<T> callAsync(
      String name,
      AcquireOptions options,
      Function<LockHandle, ? extends CompletionStage<T>> work) {
    return AsyncWork.start(acquireAsync(name, options), work, leases.callbacks());
  }

  /**
   * Waits for a lock and takes it. The queue is in the store: first come, first served.
   *
   * <p>If this ends without a handle, by an exception or an interrupt, it leaves no place in the
   * queue. A waiter that loses its place, for example in an outage, queues again.
   *
   * @param name 1 to 256 bytes of UTF-8
   * @throws LockBusyException with the holder, when the time to wait is over
   * @throws LeaseLostException if the place in the queue is lost and there is no time left to take
   *     a new one, or a probe of the options fails
   * @throws PalisadeException if the store answers nothing for as long as {@link
   *     AcquireOptions#wait} says
   * @throws RefusedException if the thread is interrupted; it stays interrupted
   */
  public LockHandle acquire(String name, AcquireOptions options) {
    CompletableFuture<LockHandle> handle = start(name, options, true);
    try {
      return calls.await(handle, "lock '" + name + "'", Call.Kind.REPEATABLE);
    } catch (RuntimeException failure) {
      Handover.abandon(handle, LockHandle::closeAsync);
      throw failure;
    }
  }

  /**
   * As {@link #acquire}. If you cancel or complete this future, the place in the queue is given up.
   * The client cannot see what happens to a later stage: if that drops the handle, the lock stays
   * held. So prefer {@link #callAsync}.
   */
  public CompletableFuture<LockHandle> acquireAsync(String name, AcquireOptions options) {
    return start(name, options, false);
  }

  /**
   * @param isBlocking whether a thread waits for the future, so that it needs no executor
   */
  CompletableFuture<LockHandle> start(String name, AcquireOptions options, boolean isBlocking) {
    Utf8.checked("lock name", name);
    if (options.isEtcd() && name.isEmpty()) {
      throw new IllegalArgumentException("the name of the lock is empty; give at least 1 byte");
    }
    LockKind kind =
        options.isEtcd()
            ? new LockOfKeys(name, options, deletions, leases.platform())
            : new LockOfFence(name, options, leases.spares());
    return Acquisition.start(calls, leases, new Acquisition.Wish(name, options, kind, isBlocking));
  }

  /** Refuses to wait for a lock on the thread that would receive it. */
  void requireOtherThread(String name) {
    calls.requireOtherThread("lock '" + name + "'");
  }

  /** The lock as a {@link java.util.concurrent.locks.Lock} that belongs to threads. */
  public FencedLock get(String name) {
    return get(name, AcquireOptions.standard());
  }

  /**
   * The lock as a {@link java.util.concurrent.locks.Lock} that belongs to threads. All objects of
   * this client with the same name are one lock.
   *
   * @param options its time to wait does not apply
   */
  public FencedLock get(String name, AcquireOptions options) {
    Utf8.checked("lock name", name);
    return new FencedLock(this, holds, name, options.patiently());
  }

  /**
   * The holders of a native lock and its queue. Reads them page by page, so it may miss concurrent
   * changes.
   */
  public LockQueue queue(String name) {
    return calls.await(queueAsync(name), "lock '" + name + "'", Call.Kind.REPEATABLE);
  }

  /** As {@link #queue}. */
  public CompletableFuture<LockQueue> queueAsync(String name) {
    return queueFrom(name, new LockQueue(List.of(), 0, true));
  }

  private CompletableFuture<LockQueue> queueFrom(String name, LockQueue before) {
    List<LockQueue.Place> all = new ArrayList<>(before.places());
    long after = all.isEmpty() ? 0 : all.get(all.size() - 1).ticket();
    return calls
        .start(LockRequests.places(name, after))
        .thenCompose(
            page -> {
              all.addAll(page.places());
              LockQueue now = new LockQueue(all, page.waiting(), page.more());
              return page.more() ? queueFrom(name, now) : CompletableFuture.completedFuture(now);
            });
  }
}
