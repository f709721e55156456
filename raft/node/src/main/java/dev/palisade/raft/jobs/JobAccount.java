package dev.palisade.raft.jobs;

import dev.palisade.raft.LogLimiter;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Counts the time and the failures of one job, on all of its threads. Thread-safe. */
final class JobAccount {
  /** A turn that succeeds proves little, because it may have had nothing to do. */
  private static final long RECENT_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final AtomicLong busyNanos = new AtomicLong();
  private final LogLimiter log = LogLimiter.perMinute(1);
  private long failures;
  private long failedNanos;
  private String failure = "";

  void worked(long nanos) {
    busyNanos.addAndGet(nanos);
  }

  long busyNanos() {
    return busyNanos.get();
  }

  /** Returns whether to log it. Only the log gets its message, which may contain a key. */
  synchronized boolean failed(Throwable cause, long nowNanos) {
    failures++;
    failedNanos = nowNanos;
    failure = cause.getClass().getName();
    return log.admit(TimeUnit.NANOSECONDS.toMillis(nowNanos)) != LogLimiter.LEFT_OUT;
  }

  synchronized JobFigures figures(String name, long nowNanos) {
    return new JobFigures(
        name, busyNanos(), failures, nowNanos - failedNanos < RECENT_NANOS ? failure : "");
  }
}
