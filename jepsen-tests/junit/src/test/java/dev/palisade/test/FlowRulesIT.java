package dev.palisade.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.palisade.client.Changes;
import dev.palisade.client.KeyRange;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.Watch;
import dev.palisade.client.WatchIterator;
import dev.palisade.client.WatchOptions;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.reactivestreams.FlowAdapters;
import org.reactivestreams.tck.TestEnvironment;
import org.reactivestreams.tck.TestEnvironment.ManualSubscriber;

/** Watches and observers keep the rules of Flow, as its TCK tests them. */
@Palisade(nodes = 1)
@Tag("long")
class FlowRulesIT {

  @TestFactory
  Stream<DynamicTest> watchesPassTheFlowTck(PalisadeClient client) {
    return FlowTckSubjects.watches(client);
  }

  @TestFactory
  Stream<DynamicTest> watchesWithACallbackExecutorPassTheFlowTck(TestCluster cluster) {
    ExecutorService callbacks = Executors.newFixedThreadPool(4);
    PalisadeClient client = cluster.newClient(settings -> settings.callbackExecutor(callbacks));
    return FlowTckSubjects.watches(client).onClose(client::close).onClose(callbacks::shutdown);
  }

  @TestFactory
  Stream<DynamicTest> observersPassTheFlowTck(PalisadeClient client) {
    return FlowTckSubjects.observers(client);
  }

  /** In the TCK, it is left to chance whether changes arrive before the request. */
  @Test
  void anInvalidRequestFailsAWatchWhoseChangesWait(PalisadeClient client) throws Exception {
    long revision = client.put("waits", "yes").revision();
    Watch watch = client.watch(KeyRange.key("waits"), WatchOptions.fromRevision(revision));
    TestEnvironment tck = new TestEnvironment(30_000, 100, 20);
    ManualSubscriber<Changes> idle = tck.newManualSubscriber(FlowAdapters.toPublisher(watch));
    try (WatchIterator later = watch.iterator()) {
      assertThat(later.poll(Duration.ofSeconds(30))).isPresent();
    }
    idle.request(0);
    // The TCK looks only once, after its interval for polling, whatever its timeout is.
    await()
        .atMost(Duration.ofSeconds(30))
        .until(tck::dropAsyncError, IllegalArgumentException.class::isInstance);
    tck.verifyNoAsyncErrorsNoDelay();
  }
}
