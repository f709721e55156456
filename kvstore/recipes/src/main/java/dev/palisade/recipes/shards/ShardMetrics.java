package dev.palisade.recipes.shards;

import dev.palisade.recipes.internal.Meters;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;

/** The figures of one member in a Micrometer registry. */
public final class ShardMetrics implements MeterBinder {
  private final ShardGroup group;

  /** The meters have the tag {@code group}. */
  public ShardMetrics(ShardGroup group) {
    this.group = group;
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    new Meters<>(registry, "palisade.shards.", Tags.of("group", group.name()), group)
        .gauge("planned", "Shards that it should own", each -> each.counts().planned)
        .gauge("owned", "Shards that it owns", each -> each.owned().size())
        .counter("taken", "Shards that it took", each -> each.counts().taken.sum())
        .counter("lost", "Shards that it lost", each -> each.counts().losses.count())
        .counter("failures", "Handlers that threw", each -> each.counts().failures.count())
        .counter("hangs", "Handlers that hung", each -> each.counts().hangs.count())
        .counter("errors", "Calls to the store that failed", ShardGroup::errors);
  }
}
