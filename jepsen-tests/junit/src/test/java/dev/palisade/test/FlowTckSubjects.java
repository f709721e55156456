package dev.palisade.test;

import dev.palisade.client.KeyRange;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.WatchOptions;
import java.lang.reflect.Method;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;

/** The client's publishers under {@link FlowTck}, with enough to publish. */
final class FlowTckSubjects {
  /** More than any test of the TCK waits for. */
  private static final int REVISIONS = 30;

  /**
   * Each observer gets the newest state, so two need not see the same sequence. And the TCK expects
   * a failure without a request, before which an observer does not ask the store.
   */
  private static final String NOT_FOR_OBSERVERS = ".*_(multicast|spec104|spec109_mayReject).*";

  private FlowTckSubjects() {}

  static Stream<DynamicTest> watches(PalisadeClient client) {
    long compacted = client.put("flow/old", "1").revision();
    client.put("flow/old", "2");
    long first = client.compact(client.put("flow/old", "3").revision()) + 1;
    for (int i = 0; i < REVISIONS; i++) {
      client.put("flow/" + i, "value");
    }
    KeyRange keys = KeyRange.prefix("flow/");
    return FlowTck.run(
        FlowTck.tests(),
        client.watch(keys, WatchOptions.fromRevision(first)),
        client.watch(keys, WatchOptions.fromRevision(compacted)));
  }

  /** The leader changes until the stream is closed. */
  static Stream<DynamicTest> observers(PalisadeClient client) {
    ScheduledExecutorService changes = Executors.newSingleThreadScheduledExecutor();
    var unused =
        changes.scheduleWithFixedDelay(
            () -> client.fences().grant("flow", "next"), 0, 20, TimeUnit.MILLISECONDS);
    Stream<Method> tests =
        FlowTck.tests().filter(test -> !test.getName().matches(NOT_FOR_OBSERVERS));
    return FlowTck.run(tests, client.elections().observe("flow"), null).onClose(changes::shutdown);
  }
}
