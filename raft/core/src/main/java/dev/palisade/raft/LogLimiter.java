package dev.palisade.raft;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

/**
 * Limits log messages that others can cause as often as they like. It logs the first event, the
 * second, the fourth, the eighth, and so on, so that the log shows the problem but stays short.
 * Thread-safe.
 */
public final class LogLimiter {
  private final AtomicLong times = new AtomicLong();

  /**
   * Counts an event; if a log message is due, runs it with the number of events and returns true.
   */
  public boolean note(LongConsumer note) {
    long now = times.incrementAndGet();
    boolean isDue = Long.bitCount(now) == 1;
    if (isDue) {
      note.accept(now);
    }
    return isDue;
  }
}
