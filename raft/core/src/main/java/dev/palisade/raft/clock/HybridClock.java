package dev.palisade.raft.clock;

import dev.palisade.raft.Invariant;
import java.util.OptionalLong;

/**
 * A hybrid logical clock: its timestamps follow the wall clock, and rise strictly even if the wall
 * clock steps back. Source: Kulkarni et al. 2014, "Logical Physical Clocks", figure 5; the counter
 * overflows into the milliseconds, because a packed timestamp is just counted up.
 *
 * <p>Example: at wall time 1000 ms, {@code now()} gives (1000, 0) and then (1000, 1). The wall
 * clock steps back to 400 ms: (1000, 2). It reaches 1001 ms again: (1001, 0).
 *
 * <p>Once the clock knows the time on which a majority of the nodes {@linkplain #agree agrees}, it
 * quarantines a wall clock that differs from it by more than half of the maximum offset. It then
 * counts on from that time with the monotonic clock. So a wall clock that jumps by an hour changes
 * no timestamp, even before any peer has noticed the jump.
 *
 * <p>Invariants: each new timestamp is higher than every one issued or merged before (C1), and
 * higher than the floor (C2); a merged timestamp was at most {@code maxOffsetMillis} ahead of the
 * wall clock (C3). Thread-safe.
 */
public final class HybridClock {

  /** Timestamps that are further ahead of the clock no longer tell the time. */
  public static final long TOLERANCE_MILLIS = 5_000;

  private final TimeSource time;
  private final long maxOffsetMillis;
  // The highest timestamp issued or merged.
  private long last;

  /** What the majority's clocks showed when the monotonic clock showed 0; empty while unknown. */
  private OptionalLong agreedOriginMillis = OptionalLong.empty();

  /** The result of merging a remote timestamp. */
  public sealed interface Observed {
    /** Every later timestamp of this clock is higher. */
    record Merged() implements Observed {}

    /**
     * Not merged; the clock is unchanged.
     *
     * @param aheadMillis how far the remote timestamp was ahead of the wall clock here
     */
    record Refused(long aheadMillis) implements Observed {}
  }

  private static final Observed MERGED = new Observed.Merged();

  /**
   * @param floor the highest timestamp that this replica may have issued or seen before it
   *     restarted; 0 if none
   */
  public HybridClock(TimeSource time, long maxOffsetMillis, long floor) {
    if (maxOffsetMillis < 0 || floor < 0) {
      throw new IllegalArgumentException(
          "negative maximum offset " + maxOffsetMillis + " ms or floor " + floor);
    }
    this.time = time;
    this.maxOffsetMillis = maxOffsetMillis;
    this.last = floor;
  }

  /** The next timestamp. */
  public long now() {
    return next(1);
  }

  /**
   * Takes {@code count} consecutive timestamps and returns the first; the others are the numbers
   * after it.
   *
   * @param count at least 1
   */
  public synchronized long next(int count) {
    if (count < 1) {
      throw new IllegalArgumentException("cannot take " + count + " timestamps");
    }
    // Keeps C1 and C2.
    long first = Math.max(last + 1, Hlc.of(wallMillis(), 0));
    Invariant.check(first > last, "C1: timestamps rise: %d follows %d", first, last);
    last = first + count - 1;
    return first;
  }

  /** Makes every later timestamp higher than {@code remote}, unless that is too far ahead. */
  public synchronized Observed observe(long remote) {
    // Keeps C3. A negative number is not a timestamp and counts as far ahead.
    long aheadMillis = Hlc.millis(remote) - wallMillis();
    if (aheadMillis > maxOffsetMillis) {
      return new Observed.Refused(aheadMillis);
    }
    last = Math.max(last, remote);
    return MERGED;
  }

  /**
   * Makes every later timestamp higher than {@code floor}, however far ahead that is. This is for
   * timestamps in this replica's own log: new entries must have higher ones.
   */
  public synchronized void raise(long floor) {
    last = Math.max(last, floor);
  }

  /**
   * Skips some timestamps, depending on the wall clock, if they are far ahead of it. Two copies of
   * a log would otherwise count on with the same ones, and they identify terms and clusters.
   */
  public synchronized void skipIfFarAhead() {
    if (isFarAhead(last)) {
      last += wallMillis() % Hlc.MAX_COUNTER;
    }
  }

  /**
   * Whether a timestamp is further ahead than the allowed offsets explain, so some clock was wrong.
   */
  public synchronized boolean isFarAhead(long hlc) {
    return Hlc.millis(hlc) - wallMillis() > Math.max(TOLERANCE_MILLIS, 2 * maxOffsetMillis);
  }

  /**
   * How far the next timestamp will be ahead of the wall clock, in milliseconds. It is high after
   * the wall clock stepped back. Other replicas refuse timestamps beyond the maximum offset.
   */
  public synchronized long aheadMillis() {
    return Math.max(0, Hlc.millis(last + 1) - wallMillis());
  }

  /**
   * Sets the time on which a majority agrees; it counts until the next call.
   *
   * @param originMillis what their wall clocks showed when this node's monotonic clock showed 0
   */
  public synchronized void agree(long originMillis) {
    agreedOriginMillis = OptionalLong.of(originMillis);
  }

  /** Whether {@link #agree} was called. */
  public synchronized boolean knowsMajorityTime() {
    return agreedOriginMillis.isPresent();
  }

  /** The wall clock, or the majority's time while the wall clock is quarantined. */
  public synchronized long wallMillis() {
    long millis = time.wallMillis();
    if (agreedOriginMillis.isPresent()) {
      long agreed =
          agreedOriginMillis.getAsLong() + Math.floorDiv(time.monotonicNanos(), 1_000_000);
      millis = Math.abs(millis - agreed) > maxOffsetMillis / 2 ? agreed : millis;
    }
    return Math.clamp(millis, 0, Hlc.MAX_MILLIS);
  }
}
