package dev.palisade.harness.fault;

import dev.palisade.harness.cluster.ClusterException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Runs an action once, and then repeatedly on a separate thread until it is stopped or fails. */
final class Repeating {
  /** One round; returns the milliseconds to wait before the next one. */
  interface Step {
    long run();
  }

  private static final long JOIN_MILLIS = 20_000;

  private final Step step;
  private final Thread thread;
  private boolean stopped;
  private @Nullable RuntimeException failure;

  private Repeating(String name, Step step, long firstMillis) {
    this.step = step;
    this.thread = Thread.ofPlatform().daemon().name(name).unstarted(() -> run(firstMillis));
  }

  /** Returns after the first round. */
  static Repeating start(String name, Step step) {
    Repeating repeating = new Repeating(name, step, step.run());
    repeating.thread.start();
    return repeating;
  }

  /** The same with two steps that take turns. */
  static Repeating inTurns(String name, Step first, Step second) {
    AtomicLong rounds = new AtomicLong();
    return start(name, () -> (rounds.getAndIncrement() % 2 == 0 ? first : second).run());
  }

  private void run(long firstMillis) {
    try {
      long millis = firstMillis;
      while (awaitNext(millis)) {
        millis = step.run();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException e) {
      fail(e);
    }
  }

  private synchronized void fail(RuntimeException reason) {
    failure = reason;
  }

  private synchronized boolean awaitNext(long millis) throws InterruptedException {
    long deadline = System.nanoTime() + millis * 1_000_000;
    while (!stopped) {
      long left = (deadline - System.nanoTime()) / 1_000_000;
      if (left <= 0) {
        return true;
      }
      wait(left);
    }
    return false;
  }

  /**
   * Stops after the current round.
   *
   * @throws ClusterException if a round failed, which ended the repetition
   */
  void stop() {
    synchronized (this) {
      stopped = true;
      notifyAll();
    }
    try {
      thread.join(JOIN_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    if (thread.isAlive()) {
      throw new ClusterException("the thread '" + thread.getName() + "' does not stop");
    }
    throwFailure();
  }

  /** Stops, and undoes the rounds even if one of them failed. */
  void stopAnd(Runnable undo) {
    try {
      stop();
    } finally {
      undo.run();
    }
  }

  private synchronized void throwFailure() {
    if (failure != null) {
      throw new ClusterException("the fault ended early: " + failure.getMessage(), failure);
    }
  }
}
