package dev.palisade.client.internal.engine;

import org.jspecify.annotations.Nullable;

/**
 * How long a holder may be sure of its lease without asking the store.
 *
 * <p>The store counts the TTL from the arrival of the last renewal that it answered, which is later
 * than the moment the holder sent it. So the store gives nothing to another holder before {@code
 * sent + TTL}. W1: a window ends a hundredth of the TTL before that, because two clocks never run
 * at quite the same rate. W2: while the machine sleeps, the monotonic clock stands still and the
 * store's does not, so the window counts the time of whichever clock went further.
 *
 * @param sent when the last answered renewal, or the grant, was sent
 * @param ttlNanos as the store confirmed it
 */
public record LeaseWindow(ClockReading sent, long ttlNanos) {
  /** A difference between the clocks that no adjustment explains. */
  private static final long NOTICEABLE_JUMP_NANOS = 1_000_000_000;

  /**
   * Clocks that are adjusted gradually drift apart by one part in 2,000; up to twice that does not
   * count as a jump.
   */
  private static final long DRIFT = 1_000;

  /** The end of the window on the monotonic clock, if the machine does not sleep. */
  public long safeUntilNanos() {
    // Keeps W1.
    return sent.monotonicNanos() + ttlNanos - ttlNanos / 100;
  }

  /** When to send the next renewal: two more attempts fit before the end. */
  public long renewalNanos() {
    return sent.monotonicNanos() + ttlNanos / 3;
  }

  /** How long the lease is certainly held from now on; 0 when it may be lost. */
  public long remainingNanos(ClockReading now) {
    if (hasJumped(now)) {
      return 0;
    }
    // Keeps W2.
    long slept = Math.max(0, now.jumpNanosSince(sent));
    return Math.max(0, safeUntilNanos() - now.monotonicNanos() - slept);
  }

  /** Why the lease may be lost by now; null while it is certainly held. */
  public @Nullable LeaseLoss lossAt(ClockReading now) {
    if (hasJumped(now)) {
      return LeaseLoss.CLOCK_JUMPED;
    }
    return remainingNanos(now) == 0 ? LeaseLoss.NOT_RENEWED : null;
  }

  /** The machine slept, or its clock was set: it is unknown how much time has passed. */
  private boolean hasJumped(ClockReading now) {
    long elapsed = now.monotonicNanos() - sent.monotonicNanos();
    return now.jumpNanosSince(sent) > NOTICEABLE_JUMP_NANOS + elapsed / DRIFT;
  }
}
