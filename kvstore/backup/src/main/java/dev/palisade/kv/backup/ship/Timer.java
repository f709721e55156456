package dev.palisade.kv.backup.ship;

import dev.palisade.raft.clock.TimeSource;
import java.util.concurrent.TimeUnit;

/** Says when some work is due; at first, it is. Only {@link #ring} is for any thread. */
final class Timer {
  private final TimeSource time;
  private long dueNanos;
  private volatile boolean hasRung = true;

  Timer(TimeSource time) {
    this.time = time;
  }

  boolean isDue() {
    return hasRung || time.monotonicNanos() - dueNanos >= 0;
  }

  /** Makes it due after this time. */
  void set(long millis) {
    hasRung = false;
    postpone(millis);
  }

  /** The same, unless it has rung. */
  void postpone(long millis) {
    dueNanos = time.monotonicNanos() + TimeUnit.MILLISECONDS.toNanos(millis);
  }

  /** Makes it due now. */
  void ring() {
    hasRung = true;
  }
}
