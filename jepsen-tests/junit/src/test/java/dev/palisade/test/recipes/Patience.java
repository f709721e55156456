package dev.palisade.test.recipes;

import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** What the tests of all recipes share. */
final class Patience {
  static final Duration LONG = Duration.ofMinutes(2);

  private Patience() {}

  static ConditionFactory eventually() {
    return Awaitility.await()
        .dontCatchUncaughtExceptions()
        .pollInterval(Duration.ofMillis(20))
        .atMost(LONG);
  }

  static double meter(MeterBinder meters, String name) {
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    meters.bindTo(registry);
    return registry.get(name).meter().measure().iterator().next().getValue();
  }
}
