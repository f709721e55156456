package dev.palisade.kv.etcd.call;

import java.util.concurrent.TimeUnit;

/**
 * The thread that serves clients, and its clock; a port. It never runs a task before the method
 * that got it has returned.
 */
public interface Scheduler {
  /** A task that runs later. */
  @FunctionalInterface
  interface Timer {
    /** Does nothing if the task has run. */
    void cancel();
  }

  /** The monotonic clock that the edge uses too. */
  long nowNanos();

  /** Runs this after the current task. Any thread. */
  void execute(Runnable task);

  Timer schedule(Runnable task, long delay, TimeUnit unit);
}
