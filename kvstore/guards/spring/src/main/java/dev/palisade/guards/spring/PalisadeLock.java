package dev.palisade.guards.spring;

import dev.palisade.client.FenceToken;
import dev.palisade.client.FencedLock;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import org.jspecify.annotations.Nullable;
import org.springframework.integration.support.locks.DistributedLock;

/** A lock of the store as Spring Integration knows it, with its fencing token. */
public final class PalisadeLock implements DistributedLock {
  private final FencedLock lock;

  PalisadeLock(FencedLock lock) {
    this.lock = lock;
  }

  /** The token of this thread's hold, for every write that the lock protects. */
  public FenceToken getToken() {
    return lock.getToken();
  }

  boolean isHeldByCurrentThread() {
    return lock.isHeldByCurrentThread();
  }

  @Override
  public void lock() {
    lock.lock();
  }

  @Override
  public void lock(Duration ttl) {
    lock.lock(ttl);
  }

  @Override
  public void lockInterruptibly() throws InterruptedException {
    lock.lockInterruptibly();
  }

  @Override
  public boolean tryLock() {
    return lock.tryLock();
  }

  @Override
  public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
    return lock.tryLock(time, unit);
  }

  @Override
  public boolean tryLock(Duration waitTime, Duration ttl) throws InterruptedException {
    return lock.tryLock(waitTime, ttl);
  }

  @Override
  public void unlock() {
    lock.unlock();
  }

  @Override
  public Condition newCondition() {
    return lock.newCondition();
  }

  /** Equal objects are the same lock. */
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof PalisadeLock same && same.lock.equals(lock);
  }

  @Override
  public int hashCode() {
    return lock.hashCode();
  }
}
