package dev.palisade.client.internal.engine;

/**
 * One instant on both clocks of a machine. The monotonic clock never jumps, but stands still while
 * the machine sleeps; the wall clock continues, but may be set.
 *
 * @param monotonicNanos as {@link System#nanoTime}
 * @param wallNanos since 1970
 */
public record ClockReading(long monotonicNanos, long wallNanos) {
  /** How far the wall clock went beyond the monotonic one since an earlier reading. */
  long jumpNanosSince(ClockReading earlier) {
    return (wallNanos - earlier.wallNanos) - (monotonicNanos - earlier.monotonicNanos);
  }
}
