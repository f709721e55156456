package dev.palisade.guards.shedlock;

import dev.palisade.client.AcquireOptions;
import dev.palisade.client.FenceToken;
import dev.palisade.client.FencedException;
import dev.palisade.client.LockHandle;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.PalisadeException;
import java.time.Duration;
import java.util.Optional;
import net.javacrumbs.shedlock.core.LockConfiguration;
import org.jspecify.annotations.Nullable;

/**
 * The lock of one run of a job. The store keeps both of its times, so they outlive this process.
 *
 * <p>A lease cannot change its time to live, so the run holds up to three permits of its lock. The
 * job's permit has the token, and a lease of {@code lockAtMostFor}. The reservation has a lease of
 * {@code lockAtLeastFor}, and outlives the job. The extension covers a new {@code lockAtMostFor}
 * that is longer than the first. The store judges each request by its own limit: a job asks with a
 * limit of 1, so each permit keeps it out.
 *
 * <p>For one thread at a time.
 */
final class JobLock {
  /** A shorter lease could end before the store has answered; a timer ends the permit earlier. */
  private static final Duration SHORTEST_TTL = Duration.ofSeconds(2);

  /** The longest lease that the store grants. */
  private static final Duration LONGEST_TIME = Duration.ofDays(3_650);

  private final PalisadeClient client;
  private final FenceToken token;
  private final Permit job;
  private volatile @Nullable Permit reservation;
  private volatile @Nullable Permit extension;

  private JobLock(PalisadeClient client, FenceToken token, Permit job) {
    this.client = client;
    this.token = token;
    this.job = job;
  }

  /** Takes the lock; empty if another run has it. */
  static Optional<JobLock> tryAcquire(PalisadeClient client, String name, LockConfiguration times) {
    Duration ttl = between(SHORTEST_TTL, times.getLockAtMostFor(), LONGEST_TIME);
    LockHandle handle;
    try {
      handle = client.locks().acquire(name, permit(ttl, 1));
    } catch (FencedException heldByAnother) {
      return Optional.empty();
    }
    JobLock lock = new JobLock(client, handle.token(), new Permit(client, handle, ttl));
    try {
      lock.reservation = lock.reserve(null, times.getLockAtLeastFor(), handle::ensureHeld);
    } catch (FencedException takenMeanwhile) {
      handle.close();
      return Optional.empty();
    } catch (RuntimeException failure) {
      handle.close();
      throw failure;
    }
    lock.job.expireAt(after(times.getLockAtMostFor()));
    return Optional.of(lock);
  }

  FenceToken token() {
    return token;
  }

  /** Counts both times from now; an earlier least time stays if it ends later. */
  boolean extend(LockConfiguration times) {
    long untilNanos = after(times.getLockAtMostFor());
    if (job.isOver()) {
      job.endAndWait();
      return false;
    }
    try {
      reservation = reserve(reservation, times.getLockAtLeastFor(), job::confirm);
      if (times.getLockAtMostFor().compareTo(job.ttl()) > 0) {
        extension = reserve(extension, times.getLockAtMostFor(), job::confirm);
      }
    } catch (PalisadeException | Permit.Lost lostOrUnreachable) {
      return false;
    }
    Permit longer = extension;
    if (longer != null) {
      longer.shortenTo(untilNanos);
    }
    return job.renewUntil(untilNanos);
  }

  /** Ends the token. The lock is free when its least time is over. Never throws. */
  void release() {
    job.endAndWait();
    Permit extended = extension;
    if (extended != null) {
      extended.endAndWait();
    }
    Permit reserved = reservation;
    if (reserved != null && reserved.isOver()) {
      reserved.endAndWait();
    }
  }

  /**
   * Returns a permit that keeps the lock for this long: the one before, or one that replaces it.
   *
   * @param requireJob throws unless the job still has its permit; otherwise the reservation could
   *     prolong the lock of another run
   */
  private @Nullable Permit reserve(@Nullable Permit before, Duration atLeast, Runnable requireJob) {
    long untilNanos = after(atLeast);
    if (atLeast.compareTo(Duration.ofMillis(1)) < 0
        || (before != null && before.lastsUntil(untilNanos))) {
      requireJob.run();
      return before;
    }
    Duration ttl = between(SHORTEST_TTL, atLeast, LONGEST_TIME);
    LockHandle handle = client.locks().acquire(token.fence(), permit(ttl, Integer.MAX_VALUE));
    Permit next = new Permit(client, handle, ttl);
    next.expireAt(untilNanos);
    try {
      requireJob.run();
    } catch (RuntimeException failure) {
      next.endAndWait();
      throw failure;
    }
    if (before != null) {
      before.endAndWait();
    }
    return next;
  }

  private static AcquireOptions permit(Duration ttl, int limit) {
    return AcquireOptions.ttl(ttl).wait(Duration.ZERO).permits(1, limit);
  }

  private static long after(Duration time) {
    return System.nanoTime() + between(Duration.ZERO, time, LONGEST_TIME).toNanos();
  }

  private static Duration between(Duration least, Duration time, Duration most) {
    if (time.compareTo(least) < 0) {
      return least;
    }
    return time.compareTo(most) > 0 ? most : time;
  }
}
