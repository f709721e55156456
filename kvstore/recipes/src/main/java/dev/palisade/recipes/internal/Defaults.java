package dev.palisade.recipes.internal;

import java.time.Duration;
import java.util.Objects;

/** What the options of all recipes share. */
public final class Defaults {
  /** How long a failed process keeps what it has. */
  public static final Duration TTL = Duration.ofSeconds(10);

  /** How long a handler may take to stop. */
  public static final Duration STOP_LIMIT = Duration.ofSeconds(30);

  private static final Duration LONGEST = Duration.ofDays(3_650);

  private Defaults() {}

  /** The host, if the environment names it, and the process id. */
  public static String processName() {
    String host = Objects.requireNonNullElse(System.getenv("HOSTNAME"), "pid");
    return host + "-" + ProcessHandle.current().pid();
  }

  /** Checks the value of an option. */
  public static Duration checkTime(String option, Duration value, Duration least) {
    if (value.compareTo(least) < 0 || value.compareTo(LONGEST) > 0) {
      throw new IllegalArgumentException(
          "invalid %s %s; expected %d ms to ten years".formatted(option, value, least.toMillis()));
    }
    return value;
  }
}
