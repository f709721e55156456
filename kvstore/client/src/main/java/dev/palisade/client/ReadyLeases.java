package dev.palisade.client;

import dev.palisade.client.internal.engine.Platform;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Leases that the store has granted ahead, for a program that takes etcd locks in quick succession.
 * Such a lock is a plain key, so its request cannot begin one of the {@link SpareLeases}. A ready
 * lease is not renewed, and is revoked unless an attempt takes it soon. Thread-safe.
 */
final class ReadyLeases {
  private static final Duration SOON = Duration.ofSeconds(1);

  private final KeptLeases leases;
  private final Platform platform;

  /** The newest is the last. */
  private final ArrayDeque<KeptLease> ready = new ArrayDeque<>();

  private final AtomicBoolean isGrowing = new AtomicBoolean();

  // Of the last attempt.
  private Duration lastTtl = Duration.ZERO;
  private long lastNanos;

  ReadyLeases(KeptLeases leases, Platform platform) {
    this.leases = leases;
    this.platform = platform;
  }

  /** One with this time to live; null if there is none. */
  synchronized @Nullable KeptLease take(Duration ttl) {
    for (Iterator<KeptLease> each = ready.descendingIterator(); each.hasNext(); ) {
      KeptLease lease = each.next();
      if (lease.ttl().toMillis() == ttl.toMillis()
          && lease.remaining().compareTo(ttl.dividedBy(2)) > 0) {
        each.remove();
        return lease;
      }
    }
    return null;
  }

  /**
   * An attempt has begun. This replaces the lease that it took. If it found none, although it
   * follows a like attempt closely, there will be one more; but a burst of attempts gets only one.
   */
  void refill(Duration ttl, boolean hasTakenOne) {
    boolean grows = followsClosely(ttl) && !hasTakenOne && isGrowing.compareAndSet(false, true);
    if (hasTakenOne || grows) {
      CompletableFuture<Void> added = leases.grantAhead(ttl).thenAccept(this::add);
      if (grows) {
        var unused = added.whenComplete((done, failure) -> isGrowing.set(false));
      }
    }
  }

  private synchronized boolean followsClosely(Duration ttl) {
    long nowNanos = platform.nanoTime();
    boolean isClose = ttl.equals(lastTtl) && nowNanos - lastNanos < SOON.toNanos() / 2;
    lastTtl = ttl;
    lastNanos = nowNanos;
    return isClose && ttl.compareTo(SOON.multipliedBy(2)) > 0;
  }

  private void add(KeptLease lease) {
    synchronized (this) {
      ready.addLast(lease);
    }
    platform.after(
        SOON.toMillis(),
        () -> {
          if (remove(lease)) {
            lease.release();
          }
        });
  }

  private synchronized boolean remove(KeptLease lease) {
    return ready.remove(lease);
  }
}
