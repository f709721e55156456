package dev.palisade.client.internal.engine;

/** The clock and the timers of the engine. */
public interface Timers {
  /** Monotonic nanoseconds since an arbitrary moment. */
  long nanoTime();

  /** Runs a task after a delay, on the engine's thread and never within this call. */
  void schedule(Runnable task, long delayNanos);
}
