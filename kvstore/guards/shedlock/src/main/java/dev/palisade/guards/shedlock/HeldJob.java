package dev.palisade.guards.shedlock;

import dev.palisade.client.LeaseState;
import dev.palisade.client.LockHandle;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.PalisadeException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import net.javacrumbs.shedlock.core.SimpleLock;

/** One run of a job that holds its lock, between its shortest and its longest time. */
final class HeldJob implements SimpleLock {
  private final PalisadeClient client;
  private final LockHandle handle;
  private final Runnable atEnd;
  private final long atLeastUntilNanos;
  private final AtomicBoolean over = new AtomicBoolean();

  HeldJob(
      PalisadeClient client,
      LockHandle handle,
      Duration atMost,
      long atLeastUntilNanos,
      Runnable atEnd) {
    this.client = client;
    this.handle = handle;
    this.atLeastUntilNanos = atLeastUntilNanos;
    this.atEnd = atEnd;
    after(atMost)
        .execute(
            () -> {
              if (!over.get()) {
                var unused = handle.closeAsync();
              }
            });
  }

  /** For tasks that do not block. Jobs could keep all threads of the common pool busy. */
  private static Executor after(Duration delay) {
    return CompletableFuture.delayedExecutor(delay.toNanos(), TimeUnit.NANOSECONDS, Runnable::run);
  }

  private void end() {
    if (!over.compareAndSet(false, true)) {
      throw new IllegalStateException(
          "lock '" + handle.name() + "' was unlocked or extended before");
    }
  }

  @Override
  public void unlock() {
    end();
    atEnd.run();
    long left = atLeastUntilNanos - System.nanoTime();
    if (left <= 0) {
      handle.close();
      return;
    }
    // The lock stays held even if this node shuts down: its time to live is long enough.
    handle.letExpire();
    after(Duration.ofNanos(left))
        .execute(
            () -> {
              var unused = client.leases().revokeAsync(handle.lease());
            });
  }

  /**
   * Works while the lock is held, if {@code lockAtLeastFor} is at most the time to live of the
   * lock: for a longer time, the store would not keep the lock of a node that shuts down.
   */
  @Override
  public Optional<SimpleLock> extend(Duration lockAtMostFor, Duration lockAtLeastFor) {
    end();
    long until = System.nanoTime() + lockAtLeastFor.toNanos();
    if (!handle.isHeld() || !lastsFor(lockAtLeastFor)) {
      over.set(false);
      return Optional.empty();
    }
    long later = until - atLeastUntilNanos > 0 ? until : atLeastUntilNanos;
    return Optional.of(new HeldJob(client, handle, lockAtMostFor, later, atEnd));
  }

  /** Whether the store keeps the lock for this long, even without another renewal. */
  private boolean lastsFor(Duration time) {
    if (time.compareTo(handle.remaining()) <= 0) {
      return true;
    }
    try {
      return client.leases().renew(handle.lease())
          && client.leases().state(handle.lease()).filter(it -> isAtLeast(it, time)).isPresent();
    } catch (PalisadeException unreachable) {
      return false;
    }
  }

  private static boolean isAtLeast(LeaseState lease, Duration time) {
    return lease.ttl().compareTo(time) >= 0;
  }
}
