package dev.palisade.raft;

import java.util.function.LongConsumer;
import java.util.function.LongPredicate;

/**
 * Limits a log message that may repeat without end, so that the log shows the problem but stays
 * short. It numbers the events of a period, and admits those with certain numbers. Thread-safe.
 */
public final class LogLimiter {
  /** What {@link #admit} returns for an event that is left out. */
  public static final long LEFT_OUT = -1;

  private static final long MINUTE_MILLIS = 60_000;

  private final long periodMillis;
  private final LongPredicate isDue;
  private long beganMillis;
  private long times;
  private long leftOut;

  /**
   * For messages that others can cause as often as they like: admits the first event, the second,
   * the fourth, the eighth, and so on.
   */
  public LogLimiter() {
    this(Long.MAX_VALUE, number -> Long.bitCount(number) == 1);
  }

  private LogLimiter(long periodMillis, LongPredicate isDue) {
    this.periodMillis = periodMillis;
    this.isDue = isDue;
  }

  /** Admits the first few events of each minute. Its caller gives the time to {@link #admit}. */
  public static LogLimiter perMinute(int most) {
    return new LogLimiter(MINUTE_MILLIS, number -> number <= most);
  }

  /**
   * Counts an event; if a log message is due, runs it with the number of events and returns true.
   */
  public boolean note(LongConsumer note) {
    long number;
    synchronized (this) {
      if (admit(beganMillis) == LEFT_OUT) {
        return false;
      }
      number = times;
    }
    note.accept(number);
    return true;
  }

  /** Counts an event. Returns how many were left out just before it, or {@link #LEFT_OUT}. */
  public synchronized long admit(long nowMillis) {
    if (times == 0 || nowMillis < beganMillis || nowMillis - beganMillis >= periodMillis) {
      beganMillis = nowMillis;
      times = 0;
    }
    if (!isDue.test(++times)) {
      leftOut++;
      return LEFT_OUT;
    }
    long before = leftOut;
    leftOut = 0;
    return before;
  }
}
