package dev.palisade.client;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Calls code of the application where no caller could get its exception. That code may throw
 * anything: an {@link Error}, or a checked exception, as Kotlin does. Thread-safe.
 */
final class Callbacks {
  private static final long REPEAT_NANOS = Duration.ofMinutes(1).toNanos();

  /** When each warning was last logged. Its text names only code, so there are few. */
  private static final Map<String, Long> WARNED = new ConcurrentHashMap<>();

  private Callbacks() {}

  /** Runs a call of this callback, and logs what it throws. */
  static void run(Object callback, Runnable call) {
    try {
      call.run();
    } catch (Throwable thrown) {
      report(callback, thrown);
    }
  }

  /** As {@link #run}, for a callback with a result. */
  static <T> T get(Object callback, Supplier<T> call, T ifItThrows) {
    try {
      return call.get();
    } catch (Throwable thrown) {
      report(callback, thrown);
      return ifItThrows;
    }
  }

  static void report(Object callback, Throwable thrown) {
    warn(
        "the callback %s threw %s"
            .formatted(callback.getClass().getName(), thrown.getClass().getName()),
        thrown);
  }

  /** Logs this text at most once a minute: a listener may fail at every call. */
  static void warn(String text, @Nullable Throwable evidence) {
    long now = System.nanoTime();
    Long last = WARNED.get(text);
    if (last == null || now - last >= REPEAT_NANOS) {
      WARNED.put(text, now);
      log().log(Level.WARNING, text, evidence);
    }
  }

  /** The client's log. */
  static System.Logger log() {
    return System.getLogger(PalisadeClient.class.getName());
  }
}
