package dev.palisade.client;

import dev.palisade.client.internal.engine.ClockReading;
import dev.palisade.client.internal.engine.LeaseWindow;
import dev.palisade.client.internal.engine.Platform;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * When the request for a lease was first sent. Its time counts from then, because a later attempt
 * may get the answer to the first one. Thread-safe.
 */
final class FirstSend {
  private final Platform platform;
  private final AtomicReference<@Nullable ClockReading> first = new AtomicReference<>();

  FirstSend(Platform platform) {
    this.platform = platform;
  }

  /** An attempt is about to be sent. */
  void note() {
    if (first.get() == null) {
      first.compareAndSet(null, platform.clocks());
    }
  }

  LeaseWindow windowOf(long ttlMillis) {
    ClockReading sent = Objects.requireNonNullElseGet(first.get(), platform::clocks);
    return new LeaseWindow(sent, ttlMillis * 1_000_000);
  }
}
