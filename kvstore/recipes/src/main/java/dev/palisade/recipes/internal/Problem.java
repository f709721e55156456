package dev.palisade.recipes.internal;

import java.lang.System.Logger.Level;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Counts one kind of problem, and logs it at most once in ten seconds. Thread-safe. */
public final class Problem {
  private static final System.Logger LOG = System.getLogger("dev.palisade.recipes");
  private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final String subject;
  private long count;
  private long logged;
  private long loggedNanos;

  /**
   * Begins to count.
   *
   * @param subject begins each message, such as "job 'report'"
   */
  public Problem(String subject) {
    this.subject = subject;
  }

  /** It has happened once more. */
  public void report(String message, @Nullable Throwable cause) {
    long leftOut;
    synchronized (this) {
      count++;
      long now = System.nanoTime();
      if (logged > 0 && now - loggedNanos < QUIET_NANOS) {
        return;
      }
      leftOut = count - logged - 1;
      logged = count;
      loggedNanos = now;
    }
    String more = leftOut == 0 ? "" : " (and " + leftOut + " more since the last message)";
    LOG.log(Level.WARNING, subject + ": " + message + more, cause);
  }

  /** How often it has happened. */
  public synchronized long count() {
    return count;
  }
}
