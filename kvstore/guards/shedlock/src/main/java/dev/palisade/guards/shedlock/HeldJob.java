package dev.palisade.guards.shedlock;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;

/** A job's lock as ShedLock knows it: it can be unlocked or extended once. */
final class HeldJob implements SimpleLock {
  private final JobLock lock;
  private final Runnable atEnd;
  private final AtomicBoolean over = new AtomicBoolean();

  HeldJob(JobLock lock, Runnable atEnd) {
    this.lock = lock;
    this.atEnd = atEnd;
  }

  private void end() {
    if (!over.compareAndSet(false, true)) {
      throw new IllegalStateException(
          "lock '" + lock.token().fence() + "' was unlocked or extended before");
    }
  }

  @Override
  public void unlock() {
    end();
    atEnd.run();
    lock.release();
  }

  /**
   * Both times count from now, and the token stays. If it fails, this can still be unlocked. If the
   * store does not answer, the lock ends at its last {@code lockAtMostFor}.
   */
  @Override
  public Optional<SimpleLock> extend(Duration lockAtMostFor, Duration lockAtLeastFor) {
    LockConfiguration times =
        new LockConfiguration(Instant.now(), lock.token().fence(), lockAtMostFor, lockAtLeastFor);
    end();
    if (!lock.extend(times)) {
      over.set(false);
      return Optional.empty();
    }
    return Optional.of(new HeldJob(lock, atEnd));
  }
}
