package dev.palisade.client;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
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
 * <p>Unlike a lock in memory, it can be lost: give the token to every write. If its thread ends
 * without unlocking, the lock is released.
 */
public final class FencedLock implements Lock {
  private static final long OWNER_CHECK_MILLIS = 250;

  private final Locks locks;
  private final String name;
  private final AcquireOptions options;

  /** Threads of this process take turns, so that only one of them waits at the store. */
  private final Semaphore turn = new Semaphore(1, true);

  private volatile @Nullable Hold hold;

  FencedLock(Locks locks, String name, AcquireOptions options) {
    this.locks = locks;
    this.name = name;
    this.options = options;
  }

  /** One thread's hold. */
  private static final class Hold {
    private final Thread owner;
    private final LockHandle handle;

    /** Changed by the owner alone. */
    private int count = 1;

    Hold(Thread owner, LockHandle handle) {
      this.owner = owner;
      this.handle = handle;
    }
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
    if (takeAgain()) {
      return;
    }
    turn.acquireUninterruptibly();
    try {
      takeUninterruptibly(timed);
    } catch (CompletionException failure) {
      throw failed(failure);
    }
  }

  @Override
  public void lockInterruptibly() throws InterruptedException {
    requireNotInterrupted();
    if (!takeAgain()) {
      turn.acquire();
      take(options);
    }
  }

  /** Takes the lock if it is free now, also if this thread is interrupted. */
  @Override
  public boolean tryLock() {
    if (takeAgain()) {
      return true;
    }
    if (!turn.tryAcquire()) {
      return false;
    }
    try {
      takeUninterruptibly(options.wait(Duration.ZERO));
      return true;
    } catch (CompletionException failure) {
      if (failure.getCause() instanceof FencedException) {
        return false;
      }
      throw failed(failure);
    }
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
    if (takeAgain()) {
      return true;
    }
    long start = System.nanoTime();
    if (!turn.tryAcquire(wait.toNanos(), TimeUnit.NANOSECONDS)) {
      return false;
    }
    Duration left = wait.minusNanos(System.nanoTime() - start);
    return take(timed.wait(left.isNegative() ? Duration.ZERO : left));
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
   * Whether this thread holds the lock, and the store cannot have given it to another client yet.
   */
  public boolean isHeldByCurrentThread() {
    Hold current = hold;
    return current != null && current.owner == Thread.currentThread() && current.handle.isHeld();
  }

  /** Whether no thread of this process holds the lock through this object, or waits for it. */
  public boolean isIdle() {
    return turn.availablePermits() == 1 && !turn.hasQueuedThreads();
  }

  /** How often this thread must unlock; 0 if it does not hold the lock. */
  public int getHoldCount() {
    Hold current = hold;
    return current != null && current.owner == Thread.currentThread() ? current.count : 0;
  }

  /**
   * Releases the lock, or one of several holds.
   *
   * @throws IllegalMonitorStateException if this thread does not hold it
   * @throws LeaseLostException if the lock was lost before: what the thread did last was not
   *     protected, except for writes that carried the token. The lock is released in any case
   */
  @Override
  public void unlock() {
    Hold current = ownHold();
    if (--current.count > 0) {
      return;
    }
    try {
      current.handle.ensureHeld();
    } finally {
      hold = null;
      turn.release();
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

  private Hold ownHold() {
    Hold current = hold;
    if (current == null || current.owner != Thread.currentThread()) {
      throw new IllegalMonitorStateException(
          "lock '" + name + "' is not held by thread '" + Thread.currentThread().getName() + "'");
    }
    return current;
  }

  /** Begins every attempt. Returns true after one more hold of the thread that has the lock. */
  private boolean takeAgain() {
    locks.requireOtherThread(name);
    Hold current = hold;
    if (current == null || current.owner != Thread.currentThread()) {
      return false;
    }
    current.handle.ensureHeld();
    current.count++;
    return true;
  }

  /** Asks the store; this thread has the turn, and gives it back unless it gets the lock. */
  private boolean take(AcquireOptions options) throws InterruptedException {
    CompletableFuture<LockHandle> pending = start(options);
    try {
      own(pending.get());
      return true;
    } catch (ExecutionException failure) {
      if (failure.getCause() instanceof FencedException) {
        return false;
      }
      throw failed(failure);
    } finally {
      leaveUnlessHeld(pending);
    }
  }

  /** As {@link #take}, but an interrupt only stays set. */
  private void takeUninterruptibly(AcquireOptions options) {
    CompletableFuture<LockHandle> pending = start(options);
    try {
      own(pending.join());
    } finally {
      leaveUnlessHeld(pending);
    }
  }

  private void requireNotInterrupted() throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException("interrupted before asking for lock '" + name + "'");
    }
  }

  private CompletableFuture<LockHandle> start(AcquireOptions options) {
    try {
      return locks.start(name, options, true);
    } catch (RuntimeException refused) {
      turn.release();
      throw refused;
    }
  }

  private void own(LockHandle handle) {
    Thread owner = Thread.currentThread();
    Hold taken = new Hold(owner, handle);
    hold = taken;
    handle.renewWhile(
        () -> {
          if (!owner.isAlive()) {
            abandon(taken);
          }
          return owner.isAlive();
        });
    handle.onLost(reason -> watchOwnerOf(taken));
  }

  /** A lost lock is no longer renewed, so only this notices that its thread has ended. */
  private void watchOwnerOf(Hold lost) {
    if (!lost.owner.isAlive()) {
      abandon(lost);
    } else if (hold == lost) {
      // Not on the common pool, whose threads may all wait for this lock.
      CompletableFuture.delayedExecutor(OWNER_CHECK_MILLIS, TimeUnit.MILLISECONDS, Runnable::run)
          .execute(() -> watchOwnerOf(lost));
    }
  }

  /** The thread ended without unlocking, so nothing else would release the lock. */
  private synchronized void abandon(Hold dead) {
    if (hold == dead) {
      hold = null;
      turn.release();
      var unused = dead.handle.closeAsync();
    }
  }

  private void leaveUnlessHeld(CompletableFuture<LockHandle> pending) {
    Hold current = hold;
    if (current == null || current.owner != Thread.currentThread()) {
      Handover.abandon(pending, LockHandle::closeAsync);
      turn.release();
    }
  }

  private static RuntimeException failed(Exception failure) {
    return failure.getCause() instanceof PalisadeException
        ? ((PalisadeException) failure.getCause()).withStackOfCaller()
        : new IllegalStateException("the lock failed in the client itself", failure.getCause());
  }
}
