package dev.palisade.client;

import com.google.common.util.concurrent.Uninterruptibles;
import dev.palisade.client.ThreadHolds.Hold;
import dev.palisade.client.ThreadHolds.TurnWait;
import dev.palisade.client.ThreadHolds.Use;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A lock of the store as a {@link Lock}: it belongs to a thread, and is reentrant.
 *
 * <pre>{@code
 * FenceToken token = lock.lockAndGetToken();
 * try {
 *   client.put("report/today", text, WriteOptions.fencedBy(token));
 * } finally {
 *   lock.unlock();
 * }
 * }</pre>
 *
 * <p>Unlike a lock in memory, it can be lost: give the token to every write. A lost lock keeps no
 * thread out. Its thread learns of the loss from {@link #isHeldByCurrentThread}, or else from a
 * {@link LeaseLostException} of its next attempt to lock; after that, it can take the lock again.
 * If a thread ends without unlocking, the lock is released.
 *
 * <p>All objects of one client with the same name are one lock. With {@link AcquireOptions#shared}
 * or {@link AcquireOptions#permits(long, long)}, each thread is a holder of its own.
 */
public final class FencedLock implements Lock {
  private final Locks locks;
  private final ThreadHolds holds;
  private final String name;
  private final AcquireOptions options;

  FencedLock(Locks locks, ThreadHolds holds, String name, AcquireOptions options) {
    this.locks = locks;
    this.holds = holds;
    this.name = name;
    this.options = options;
  }

  /** Waits for the store's answer. */
  private interface StoreWait<E extends Exception> {
    LockHandle await(CompletableFuture<LockHandle> pending) throws E, ExecutionException;
  }

  /** Takes the lock; an interrupt does not end the wait. */
  @Override
  public void lock() {
    lock(options.ttl());
  }

  /**
   * Takes the lock; neither an interrupt nor an outage of the store ends the wait.
   *
   * @param ttl how long the lock stays with a process that has died; does not apply if this thread
   *     holds the lock already
   */
  public void lock(Duration ttl) {
    AcquireOptions timed = options.withTtl(ttl);
    take(
        turn -> {
          turn.acquireUninterruptibly();
          return true;
        },
        () -> timed,
        Uninterruptibles::getUninterruptibly);
  }

  @Override
  public void lockInterruptibly() throws InterruptedException {
    requireNotInterrupted();
    take(
        turn -> {
          turn.acquire();
          return true;
        },
        () -> options,
        CompletableFuture::get);
  }

  /** Takes the lock if it is free now, also if this thread is interrupted. */
  @Override
  public boolean tryLock() {
    return take(
        Semaphore::tryAcquire,
        () -> options.wait(Duration.ZERO),
        Uninterruptibles::getUninterruptibly);
  }

  @Override
  public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
    return tryLock(Duration.ofNanos(unit.toNanos(time)), options.ttl());
  }

  /**
   * Takes the lock if it becomes free in time.
   *
   * @param wait gives up after this long
   * @param ttl as in {@link #lock(Duration)}
   */
  public boolean tryLock(Duration wait, Duration ttl) throws InterruptedException {
    AcquireOptions timed = options.withTtl(ttl);
    requireNotInterrupted();
    long waitNanos = Math.max(0, TimeUnit.NANOSECONDS.convert(wait));
    long start = System.nanoTime();
    return take(
        turn -> turn.tryAcquire(waitNanos, TimeUnit.NANOSECONDS),
        () -> timed.wait(Duration.ofNanos(Math.max(0, waitNanos - (System.nanoTime() - start)))),
        CompletableFuture::get);
  }

  /** Takes the lock, and returns the token to give to every write. */
  public FenceToken lockAndGetToken() {
    lock();
    return getToken();
  }

  /**
   * Takes the lock if it becomes free in time, and returns the token to give to every write.
   *
   * @param wait gives up after this long
   * @param ttl as in {@link #lock(Duration)}
   */
  public Optional<FenceToken> tryLockAndGetToken(Duration wait, Duration ttl)
      throws InterruptedException {
    return tryLock(wait, ttl) ? Optional.of(getToken()) : Optional.empty();
  }

  /**
   * The token of the hold of this thread.
   *
   * @throws IllegalMonitorStateException if this thread does not hold the lock
   */
  public FenceToken getToken() {
    return ownHold().handle.token();
  }

  /**
   * As {@link LockHandle#read(String)}.
   *
   * @throws IllegalMonitorStateException if this thread does not hold the lock
   */
  public GetResult read(String key) {
    return read(Bytes.of(key));
  }

  /** As {@link #read(String)}. */
  public GetResult read(Bytes key) {
    return ownHold().handle.read(key);
  }

  /**
   * As {@link LockHandle#commit}. Call {@link #unlock} afterwards as always; it then releases
   * nothing.
   *
   * @throws IllegalMonitorStateException if this thread does not hold the lock
   * @throws IllegalStateException if it holds the lock more than once, because the outer code still
   *     relies on it
   */
  public TxnResult commit(Txn txn) {
    Hold last = lastHold();
    return last.handle.commit(txn, last.use::end);
  }

  /** As {@link #commit}, without waiting; but {@link #unlock} waits for the transaction. */
  public CompletableFuture<TxnResult> commitAsync(Txn txn) {
    Hold last = lastHold();
    return last.handle.commitAsync(txn, last.use::end);
  }

  private Hold lastHold() {
    Hold own = ownHold();
    if (own.count > 1) {
      throw new IllegalStateException(
          "this thread holds lock '%s' %d times, and a commit would release all; write with its token"
              .formatted(name, own.count));
    }
    return own;
  }

  /**
   * Whether this thread holds the lock, and the store cannot have given it to another client yet.
   */
  public boolean isHeldByCurrentThread() {
    return getHoldCount() > 0;
  }

  /** Whether no thread of this client holds the lock, or waits for it. */
  public boolean isIdle() {
    return holds.isIdle(name);
  }

  /** How often this thread must unlock; 0 if it does not hold the lock, or has lost it. */
  public int getHoldCount() {
    Hold own = holds.own(name);
    if (own == null) {
      return 0;
    }
    own.knowsLoss = !own.handle.isHeld();
    return own.knowsLoss ? 0 : own.count;
  }

  /**
   * Releases the lock, or one of several holds.
   *
   * @throws IllegalMonitorStateException if this thread does not hold it
   * @throws LeaseLostException at the last hold, if the client has learnt of a loss: what the
   *     thread did last was not protected, except for writes that carried the token. The lock is
   *     released in any case
   */
  @Override
  public void unlock() {
    Hold current = ownHold();
    if (--current.count > 0) {
      return;
    }
    try {
      current.handle.kept().ensureNotLost();
    } finally {
      holds.remove(name);
      current.use.end();
      current.handle.close();
    }
  }

  /** Not supported: a thread that waits for a condition would need a signal from other machines. */
  @Override
  public Condition newCondition() {
    throw new UnsupportedOperationException(
        "a lock in the store has no conditions; watch a key, or use an election, to wait for"
            + " another process");
  }

  /** Equal objects are the same lock. */
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof FencedLock lock && lock.locks == locks && lock.name.equals(name);
  }

  @Override
  public int hashCode() {
    return name.hashCode();
  }

  private Hold ownHold() {
    Hold own = holds.own(name);
    if (own == null) {
      throw new IllegalMonitorStateException(
          "lock '" + name + "' is not held by thread '" + Thread.currentThread().getName() + "'");
    }
    return own;
  }

  /**
   * Every attempt to lock. Returns false if the lock is busy.
   *
   * @param atStore the options, once this thread has the turn
   */
  private <E extends Exception> boolean take(
      TurnWait<E> turn, Supplier<AcquireOptions> atStore, StoreWait<E> store) throws E {
    locks.requireOtherThread(name);
    if (takeAgain()) {
      return true;
    }
    Use use = holds.beginUse(name);
    CompletableFuture<LockHandle> pending = null;
    boolean isTaken = false;
    try {
      if (!options.isExclusive() || use.takeTurn(turn)) {
        pending = locks.start(name, atStore.get(), true);
        own(new Hold(store.await(pending), options, use));
        isTaken = true;
      }
    } catch (ExecutionException failure) {
      // Without a limit, only a defect could end the wait so.
      if (!(failure.getCause() instanceof LockBusyException)
          || atStore.get().waitLimit().isEmpty()) {
        throw failed(failure);
      }
    } finally {
      if (!isTaken) {
        if (pending != null) {
          Handover.abandon(pending, LockHandle::closeAsync);
        }
        use.end();
      }
    }
    return isTaken;
  }

  /** Returns true after one more hold of a thread that has the lock. */
  private boolean takeAgain() {
    Hold own = holds.own(name);
    if (own == null) {
      return false;
    }
    if (!own.handle.isHeld()) {
      own.abandon();
      if (!own.knowsLoss) {
        own.knowsLoss = true;
        own.handle.kept().ensureNotLost();
      }
      return false;
    }
    if (!own.options.covers(options)) {
      throw new IllegalStateException(
          "this thread holds lock '%s' with other options, and would wait for itself; unlock first"
              .formatted(name));
    }
    own.count++;
    return true;
  }

  private void own(Hold hold) {
    Thread owner = Thread.currentThread();
    holds.add(name, hold);
    hold.handle.renewWhile(
        () -> {
          if (!owner.isAlive()) {
            hold.abandon();
          }
          return owner.isAlive();
        });
    hold.handle.onLost(reason -> hold.abandon());
  }

  private void requireNotInterrupted() throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException("interrupted before asking for lock '" + name + "'");
    }
  }

  private static RuntimeException failed(ExecutionException failure) {
    return failure.getCause() instanceof PalisadeException known
        ? known.withStackOfCaller()
        : new IllegalStateException("the lock failed in the client itself", failure.getCause());
  }
}
