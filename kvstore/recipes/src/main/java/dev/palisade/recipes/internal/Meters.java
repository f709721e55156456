package dev.palisade.recipes.internal;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.function.ToDoubleFunction;

/**
 * Registers the meters of one recipe.
 *
 * @param prefix of their names, such as "palisade.jobs."
 */
public record Meters<T>(MeterRegistry registry, String prefix, Tags tags, T recipe) {
  /** A figure that rises and falls. */
  public Meters<T> gauge(String name, String description, ToDoubleFunction<T> value) {
    Gauge.builder(prefix + name, recipe, value)
        .description(description)
        .tags(tags)
        .register(registry);
    return this;
  }

  /** A figure that only rises. */
  public Meters<T> counter(String name, String description, ToDoubleFunction<T> value) {
    FunctionCounter.builder(prefix + name, recipe, value)
        .description(description)
        .tags(tags)
        .register(registry);
    return this;
  }
}
