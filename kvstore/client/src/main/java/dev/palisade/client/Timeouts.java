package dev.palisade.client;

import java.time.Duration;

/** Checks that a timeout is within the allowed range. */
final class Timeouts {
  private static final Duration LONGEST = Duration.ofDays(1);

  private Timeouts() {}

  static Duration requirePositive(Duration timeout) {
    if (timeout.compareTo(Duration.ofMillis(1)) < 0 || timeout.compareTo(LONGEST) > 0) {
      throw new IllegalArgumentException(
          "timeout must be 1 ms to " + LONGEST.toHours() + " h, was " + timeout);
    }
    return timeout;
  }
}
