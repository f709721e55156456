package dev.palisade.raft.replica.bootstrap;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Measures for how long a condition has held without a break. Not thread-safe. */
final class Streak {
  private @Nullable Long sinceNanos;

  void observe(boolean holds, long nowNanos) {
    sinceNanos = holds ? Objects.requireNonNullElse(sinceNanos, nowNanos) : null;
  }

  boolean holds() {
    return sinceNanos != null;
  }

  boolean hasLasted(long nanos, long nowNanos) {
    return sinceNanos != null && nowNanos - sinceNanos >= nanos;
  }
}
