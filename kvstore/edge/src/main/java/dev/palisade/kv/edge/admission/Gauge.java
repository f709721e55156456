package dev.palisade.kv.edge.admission;

import dev.palisade.raft.Invariant;
import java.util.concurrent.atomic.AtomicLong;

/** How much of something is in use. Nobody gives back more than was taken. Thread-safe. */
final class Gauge {
  private final AtomicLong used = new AtomicLong();
  private final String what;

  /**
   * @param what it counts
   */
  Gauge(String what) {
    this.what = what;
  }

  /** Takes this much, or gives it back if it is negative; returns how much is in use now. */
  long add(long change) {
    long now = used.addAndGet(change);
    if (now < 0) { // Each connection has a dozen gauges, so none keeps a sentence of its own.
      Invariant.check(false, what + " must not be negative: left, released", now, -change);
    }
    return now;
  }

  long get() {
    return used.get();
  }
}
