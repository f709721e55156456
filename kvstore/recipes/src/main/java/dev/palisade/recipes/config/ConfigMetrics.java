package dev.palisade.recipes.config;

import dev.palisade.recipes.internal.Meters;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;

/** The figures of live values and registrations, for Micrometer. They have the tag {@code key}. */
public final class ConfigMetrics {
  private ConfigMetrics() {}

  /** Those of a live value. */
  public static MeterBinder of(LiveValue<?> value) {
    return registry ->
        new Meters<LiveValue<?>>(registry, "palisade.config.", Tags.of("key", value.key()), value)
            .gauge(
                "invalid",
                "1 while the stored value does not parse",
                each -> each.problem().isPresent() ? 1 : 0)
            .gauge("stale", "1 while it may be out of date", each -> each.isInTouch() ? 0 : 1);
  }

  /** Those of a registration. */
  public static MeterBinder of(Registration registration) {
    Tags tags = Tags.of("key", registration.key());
    return registry ->
        new Meters<>(registry, "palisade.registration.", tags, registration)
            .gauge(
                "active", "1 while this process has the key", each -> each.isRegistered() ? 1 : 0)
            .counter("writes", "Puts of the key", Registration::writes)
            .counter("errors", "Calls to the store that failed", Registration::errors);
  }
}
