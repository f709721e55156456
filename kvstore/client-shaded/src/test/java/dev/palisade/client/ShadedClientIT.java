package dev.palisade.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.palisade.test.Palisade;
import dev.palisade.test.TestCluster;
import dev.palisade.tls.Tls;
import dev.palisade.tls.issue.CertificateFolder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.reactivestreams.FlowAdapters;
import org.reactivestreams.tck.TestEnvironment;
import org.reactivestreams.tck.TestEnvironment.ManualSubscriber;

/** The TCK shares this node; shading does not change watches and observers. */
@Palisade(nodes = 1)
@Tag("long")
class ShadedClientIT {
  @Test
  void itLocksWritesAndReadsWithoutNettyOnTheClassPath(PalisadeClient client) {
    assertThatThrownBy(() -> Class.forName("io.netty.channel.Channel"))
        .isInstanceOf(ClassNotFoundException.class);
    try (LockHandle held = client.locks().acquire("report", AcquireOptions.standard())) {
      client.put("report/today", "42 rows", WriteOptions.fencedBy(held));
    }
    assertThat(client.get("report/today").text()).contains("42 rows");
  }

  @Test
  void aViewFollowsTheStore(PalisadeClient client) {
    try (View view = client.view(KeyRange.prefix("config/"))) {
      long written = client.put("config/mode", "on").revision();
      assertThat(view.awaitRevision(written).text("config/mode")).contains("on");
    }
  }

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

  /** By reflection, because this test is compiled against the original classes. */
  @Test
  void itsTlsUsesTheShadedNettyToo(@TempDir Path folder) throws Exception {
    CertificateFolder certificates = new CertificateFolder(folder, Duration.ofDays(1));
    certificates.create(1);
    try (Tls tls = Tls.open(certificates.issueClient("billing"))) {
      Object context = Tls.class.getMethod("toServers").invoke(tls);
      assertThat(context.getClass().getName()).startsWith("io.grpc.netty.shaded.");
    }
  }
}
