package dev.palisade.client;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;

/**
 * Whether the waits for locks of one client outlast an outage. Programs of 0.1.0 may rely on their
 * failure, so a wait without a limit warns where it would have failed. Thread-safe.
 */
final class OutagePolicy {
  private static final String PROPERTY = "palisade.locks.fail-in-outage";
  private static final long WARNING_INTERVAL_NANOS = Duration.ofMinutes(1).toNanos();

  private final boolean fails;
  private final boolean warns;
  private boolean hasWarned;
  private long warnedNanos;

  private OutagePolicy(boolean fails, boolean warns) {
    this.fails = fails;
    this.warns = warns;
  }

  static OutagePolicy waitSilently() {
    return new OutagePolicy(false, false);
  }

  static OutagePolicy ofSystemProperty() {
    return new OutagePolicy(
        Boolean.getBoolean(PROPERTY), !"false".equals(System.getProperty(PROPERTY)));
  }

  boolean fails() {
    return fails;
  }

  /** A wait without a limit goes on after this failure. */
  synchronized void outlasted(String lock, Throwable failure, long nowNanos) {
    if (!warns || (hasWarned && nowNanos - warnedNanos < WARNING_INTERVAL_NANOS)) {
      return;
    }
    hasWarned = true;
    warnedNanos = nowNanos;
    Logger log = System.getLogger(Locks.class.getName());
    log.log(
        Level.WARNING,
        ("still waiting for lock '%s' after a failure (%s). Palisade 0.1.0 gave up here; if you"
                + " rely on that, limit the wait or start Java with -D%s=true")
            .formatted(lock, failure.getMessage(), PROPERTY));
  }
}
