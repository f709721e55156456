package dev.palisade.cli.watchdog;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A moment on both clocks of this machine, which its processes share. It has come when either clock
 * says so: the monotonic one stands still while the machine sleeps, and the other can be set back.
 */
record Deadline(long monotonicNanos, long wallMillis) {
  static Deadline now() {
    return new Deadline(System.nanoTime(), System.currentTimeMillis());
  }

  Deadline plus(Duration time) {
    return new Deadline(monotonicNanos + time.toNanos(), wallMillis + time.toMillis());
  }

  /** Negative once it has passed. */
  long leftMillis() {
    return Math.min(
        TimeUnit.NANOSECONDS.toMillis(monotonicNanos - System.nanoTime()),
        wallMillis - System.currentTimeMillis());
  }

  List<String> toMessage() {
    return List.of("deadline", "" + monotonicNanos, "" + wallMillis);
  }

  static Deadline of(List<String> message) {
    return new Deadline(Long.parseLong(message.get(1)), Long.parseLong(message.get(2)));
  }
}
