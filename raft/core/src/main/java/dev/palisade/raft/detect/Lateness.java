package dev.palisade.raft.detect;

import java.util.Arrays;

/** How late the ticks of this process were. Not thread-safe. */
final class Lateness {
  /** A tick that is later than this shows that this process stood still. */
  static final long STANDSTILL_NANOS = 20_000_000;

  /** Ten seconds. */
  private static final int TICKS = 100;

  /** Two windows, since work counts in the one in which it ends. */
  private static final int RECENT_TICKS = 10;

  /** Fewer late ticks are single pauses, which say nothing about the next seconds. */
  private static final int RECURRING = 6;

  /** The timers of an idle machine are this inexact. */
  private static final long NOISE_NANOS = 2_000_000;

  /** A single pause is over when it shows, so it must not make a process slow by itself. */
  private static final long MOST_OF_ONE_PAUSE_NANOS = 500_000_000;

  private final long[] nanos = new long[TICKS];
  private int next;

  void add(long lateNanos) {
    nanos[next] = lateNanos;
    next = (next + 1) % TICKS;
  }

  /** The share of the last ten seconds for which this process stood still again and again. */
  int permille() {
    long[] sorted = Arrays.stream(nanos).sorted().toArray();
    sorted[TICKS - 1] =
        Math.min(sorted[TICKS - 1], Math.max(MOST_OF_ONE_PAUSE_NANOS, sorted[TICKS - 2]));
    long late = Arrays.stream(sorted).filter(each -> each > STANDSTILL_NANOS).sum();
    return (int) Math.min(1_000, 1_000 * late / (TICKS * Detectors.TICK_NANOS));
  }

  /** The duration of recent work, without the longest standstill that it may contain. */
  Report.Duration discount(Report.Duration work) {
    long longest = 0;
    for (int ago = 1; ago <= RECENT_TICKS; ago++) {
      longest = Math.max(longest, nanos[Math.floorMod(next - ago, TICKS)]);
    }
    long least = Math.min(work.micros(), Math.max(1, work.usualMicros()));
    return longest <= STANDSTILL_NANOS
        ? work
        : new Report.Duration(Math.max(least, work.micros() - longest / 1_000), work.usualMicros());
  }

  /** See {@link Report.Vitals#waitMicros}. */
  long waitMicros() {
    long[] late = Arrays.stream(nanos).filter(each -> each > NOISE_NANOS).sorted().toArray();
    return late.length < RECURRING ? 0 : (late[late.length - RECURRING] - NOISE_NANOS) / 1_000;
  }
}
