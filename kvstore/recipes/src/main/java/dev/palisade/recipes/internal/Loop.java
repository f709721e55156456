package dev.palisade.recipes.internal;

import dev.palisade.client.ClientClosedException;
import dev.palisade.client.FencedException;
import dev.palisade.client.PalisadeException;
import dev.palisade.client.UnknownOutcomeException;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * The thread of a recipe. It repeats a step, also after that has failed, until the step is done or
 * the client is closed. Thread-safe.
 */
public final class Loop {
  private static final Duration SHORT_PAUSE = Duration.ofMillis(250);
  private static final Duration LONG_PAUSE = Duration.ofSeconds(2);

  private final Problem errors;
  private final Thread thread;
  private final Semaphore news = new Semaphore(0);
  private volatile boolean isStopping;

  /**
   * Prepares the thread.
   *
   * @param subject such as "job 'report'"
   * @param step returns false when it is done; it paces itself with {@link #await}
   */
  public Loop(String subject, BooleanSupplier step) {
    errors = new Problem(subject);
    thread = daemon(subject, () -> repeat(step));
  }

  /** A thread that, like the client's, does not keep the JVM running. */
  public static Thread daemon(String subject, Runnable task) {
    Thread thread = new Thread(task, "palisade " + subject);
    thread.setDaemon(true);
    return thread;
  }

  /** Whether the store was busy or out of reach, so that nobody has to change anything. */
  public static boolean isOutage(Throwable failure) {
    return failure instanceof UnknownOutcomeException
        || (failure instanceof PalisadeException refusal
            && refusal.isRetryable()
            && !(refusal instanceof FencedException));
  }

  /** Runs the first step. */
  public void start() {
    thread.start();
  }

  private void repeat(BooleanSupplier step) {
    while (!Thread.currentThread().isInterrupted()) {
      try {
        if (!step.getAsBoolean()) {
          return;
        }
      } catch (RuntimeException failure) {
        await(report(failure));
      }
    }
  }

  /** Reports a failed call, and returns the pause before the next attempt. */
  public Duration report(Throwable failure) {
    if (failure instanceof ClientClosedException) {
      isStopping = true; // The step still has to end what it has begun.
      return Duration.ofMillis(10);
    }
    if (!isStopping) {
      errors.report("tries again after: " + failure, isOutage(failure) ? null : failure);
    }
    return isOutage(failure) ? SHORT_PAUSE : LONG_PAUSE;
  }

  /** How many calls have failed. */
  public long errors() {
    return errors.count();
  }

  /** On this thread: waits for {@link #wake}, at most so long. */
  public void await(Duration limit) {
    try {
      if (news.tryAcquire(limit.toNanos(), TimeUnit.NANOSECONDS)) {
        news.drainPermits();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Ends the current or the next wait. */
  public void wake() {
    news.release();
  }

  /** Whether the step should finish. */
  public boolean isStopping() {
    return isStopping;
  }

  /**
   * Asks the step to finish, and waits up to a limit. On the loop's own thread, it only asks.
   *
   * @param cleanUp runs after the wait, and before a thread that is still busy is interrupted
   */
  public void stop(Duration limit, Runnable cleanUp) {
    isStopping = true;
    wake();
    if (Thread.currentThread().equals(thread)) {
      return;
    }
    boolean wasInterrupted = false;
    long deadline = System.nanoTime() + limit.toNanos();
    while (thread.isAlive() && deadline - System.nanoTime() > 0) {
      try {
        TimeUnit.NANOSECONDS.timedJoin(thread, deadline - System.nanoTime());
      } catch (InterruptedException e) {
        wasInterrupted = true; // As in the client, an interrupt stops no close.
      }
    }
    cleanUp.run();
    thread.interrupt();
    if (wasInterrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
