package dev.palisade.client;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/** Limits the calls in flight, in number and in bytes. Thread-safe. */
final class Capacity {
  /**
   * The low bits count bytes, the high bits operations, so that one compare-and-set changes both.
   */
  private static final int BYTE_BITS = 40;

  private static final long BYTE_MASK = (1L << BYTE_BITS) - 1;
  private static final long ONE_OPERATION = 1L << BYTE_BITS;
  static final int MAX_OPERATIONS = 1 << 20;
  static final long MAX_BYTES = BYTE_MASK >>> 1;

  private final int maxOperations;
  private final long maxBytes;
  private final AtomicLong used = new AtomicLong();
  private final AtomicInteger waiters = new AtomicInteger();
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition freed = lock.newCondition();

  Capacity(int maxOperations, long maxBytes) {
    this.maxOperations = maxOperations;
    this.maxBytes = maxBytes;
  }

  /**
   * Admits a call if there is room. A call larger than the limit is admitted when no other call is
   * in flight.
   */
  boolean tryAcquire(int bytes) {
    while (true) {
      long before = used.get();
      long operations = before >>> BYTE_BITS;
      long usedBytes = before & BYTE_MASK;
      if (operations >= maxOperations || (usedBytes > 0 && usedBytes + bytes > maxBytes)) {
        return false;
      }
      if (used.compareAndSet(before, before + ONE_OPERATION + bytes)) {
        return true;
      }
    }
  }

  /** Waits for room until the deadline, a value of {@link System#nanoTime}. */
  boolean acquire(int bytes, long deadlineNanos) throws InterruptedException {
    if (tryAcquire(bytes)) {
      return true;
    }
    lock.lockInterruptibly();
    try {
      waiters.incrementAndGet();
      while (!tryAcquire(bytes)) {
        long remainingNanos = deadlineNanos - System.nanoTime();
        if (remainingNanos <= 0) {
          return false;
        }
        boolean unused = freed.await(remainingNanos, TimeUnit.NANOSECONDS);
      }
      return true;
    } finally {
      waiters.decrementAndGet();
      lock.unlock();
    }
  }

  long usedBytes() {
    return used.get() & BYTE_MASK;
  }

  void release(int bytes) {
    used.addAndGet(-ONE_OPERATION - bytes);
    if (waiters.get() > 0) {
      lock.lock();
      try {
        freed.signalAll();
      } finally {
        lock.unlock();
      }
    }
  }

  @Override
  public String toString() {
    long now = used.get();
    return (now >>> BYTE_BITS)
        + " of "
        + maxOperations
        + " operations and "
        + (now & BYTE_MASK)
        + " of "
        + maxBytes
        + " bytes";
  }
}
