package dev.palisade.client.internal.engine;

/**
 * The clocks, timers and randomness with which leases, locks and elections work: those of the JVM,
 * or of a simulated machine. Every thread of a client uses it.
 */
public interface Platform {
  /** Monotonic nanoseconds since an arbitrary moment. */
  long nanoTime();

  /** The monotonic clock and the wall clock at one instant. */
  ClockReading clocks();

  /** A random number in {@code [from, toExclusive)}. */
  long between(long from, long toExclusive);

  /** Runs a short task after a delay, even if the client is closed by then. */
  void after(long millis, Runnable task);

  /** Runs code of the application, which may block: soon, but never within this call. */
  void callBack(Runnable listener);
}
