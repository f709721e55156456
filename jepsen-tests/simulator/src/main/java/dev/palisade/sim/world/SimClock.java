package dev.palisade.sim.world;

import dev.palisade.raft.clock.TimeSource;

/**
 * The clocks of one machine. Both drift, and the wall clock can jump. While the machine is
 * suspended, the monotonic clock stops. Not thread-safe.
 */
public final class SimClock implements TimeSource {
  /** 2026-01-01T00:00Z. */
  private static final long EPOCH_MILLIS = 1_767_225_600_000L;

  private static final long MILLION = 1_000_000;

  private final Scheduler scheduler;
  private long driftPpm;
  private long offsetMillis;
  private long suspendedNanos;

  /**
   * @param driftPpm how much too fast it runs, in millionths
   */
  public SimClock(Scheduler scheduler, long driftPpm, long offsetMillis) {
    this.scheduler = scheduler;
    this.driftPpm = driftPpm;
    this.offsetMillis = offsetMillis;
  }

  @Override
  public long monotonicNanos() {
    return drifted(scheduler.nowNanos());
  }

  @Override
  public long wallMillis() {
    return EPOCH_MILLIS + monotonicNanos() / MILLION + offsetMillis;
  }

  /** As {@link #wallMillis}, in nanoseconds since 1970. */
  public long wallNanos() {
    return (EPOCH_MILLIS + offsetMillis) * MILLION + monotonicNanos();
  }

  /** What a perfect clock shows. */
  public long trueMillis() {
    return EPOCH_MILLIS + scheduler.nowNanos() / MILLION;
  }

  /** How far the wall clock is ahead of the simulated time. */
  long aheadMillis() {
    return (monotonicNanos() - scheduler.nowNanos()) / MILLION + offsetMillis;
  }

  /** The wall clock jumps. */
  public void step(long millis) {
    offsetMillis += millis;
  }

  /** The clocks show the same time now, and run at another speed from now on. */
  void drift(long ppm) {
    long before = monotonicNanos();
    driftPpm = ppm;
    suspendedNanos += monotonicNanos() - before;
  }

  /** The machine was suspended when the monotonic clock showed this value, and resumes now. */
  public void resumeFrom(long monotonicNanos) {
    long asleep = monotonicNanos() - monotonicNanos;
    suspendedNanos += asleep;
    offsetMillis += asleep / MILLION;
  }

  /** The first simulated time at which the monotonic clock shows at least this value. */
  public long trueTimeOf(long monotonicNanos) {
    long unstoppedNanos = monotonicNanos + suspendedNanos;
    long guess = unstoppedNanos - driftOf(unstoppedNanos);
    while (drifted(guess) < monotonicNanos) {
      guess += 1 + (monotonicNanos - drifted(guess)) / 2;
    }
    return guess;
  }

  private long drifted(long trueNanos) {
    return trueNanos + driftOf(trueNanos) - suspendedNanos;
  }

  private long driftOf(long nanos) {
    return nanos / MILLION * driftPpm + nanos % MILLION * driftPpm / MILLION;
  }
}
