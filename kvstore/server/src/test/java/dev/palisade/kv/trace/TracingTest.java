package dev.palisade.kv.trace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.management.ThreadMXBean;
import com.sun.net.httpserver.HttpServer;
import dev.palisade.proto.kv.Stage;
import dev.palisade.proto.kv.StageTime;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.jobs.Jobs;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Which calls are traced, and what the others cost. */
class TracingTest {
  private static final String CLIENT = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-";
  private static final int CALLS = 100_000;

  /** Practically no call is among them, but each one is a candidate. */
  private static final double HARDLY_ANY = Double.MIN_VALUE;

  private final Jobs ofTracing = Jobs.withoutNode();
  private final Tracing tracing =
      new Tracing(
          ofTracing, new NodeId(1), Collector.at("http://127.0.0.1:9"), HARDLY_ANY, _ -> {});

  @AfterEach
  void close() {
    ofTracing.close();
  }

  @Test
  void theSpanOfANodeBelongsToTheTraceOfItsClient() {
    assertThat(tracing.begin(CLIENT + "01"))
        .startsWith(CLIENT.substring(0, 36))
        .doesNotContain("00f067aa0ba902b7");
    assertThat(tracing.begin(CLIENT + "00")).as("the client does not trace this call").isEmpty();
  }

  @Test
  void aShareOfTheOtherCallsIsTraced() {
    try (Jobs jobs = Jobs.withoutNode()) {
      Tracing half =
          new Tracing(jobs, new NodeId(1), Collector.at("http://127.0.0.1:9"), 0.5, _ -> {});
      int traced = 0;
      for (int i = 0; i < 1_000; i++) {
        traced += half.begin("").isEmpty() ? 0 : 1;
      }
      assertThat(traced).isBetween(300, 700);
    }
  }

  @Test
  @Tag("long")
  void stagesKeepTheirLengthHoweverShortTheyAre() {
    CompletableFuture<EndedSpan> made = new CompletableFuture<>();
    EndedSpan.Ids ids = new EndedSpan.Ids(TraceParent.parse(CLIENT + "01"), TraceParent.parse(""));
    try (Jobs jobs = Jobs.withoutNode()) {
      Spans spans = new Spans(jobs, Collector.at("http://127.0.0.1:9"), "n1", _ -> {});
      spans.later(() -> made.complete(spans.add("applied", ids, 5, 20_005)));
      assertThat(made.join().getEndEpochNanos() - made.join().getStartEpochNanos())
          .isEqualTo(20_000);
    }
  }

  @Test
  void tracesBeyondTheLimitAndThoseThatTheCollectorRefusesAreCounted() throws IOException {
    HttpServer collector = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    collector.start(); // It has no pages, so it refuses everything.
    String address = "http://127.0.0.1:" + collector.getAddress().getPort();
    EndedSpan.Ids ids = new EndedSpan.Ids(TraceParent.parse(CLIENT + "01"), TraceParent.parse(""));
    AtomicLong dropped = new AtomicLong();
    try (Jobs jobs = Jobs.withoutNode()) {
      Spans spans = new Spans(jobs, Collector.at(address), "n1", dropped::addAndGet);
      for (int i = 0; i < 5_000; i++) {
        spans.later(() -> spans.add("applied", ids, 0, 1));
      }
      await().atMost(Duration.ofSeconds(60)).until(() -> dropped.get() == 5_000);
    } finally {
      collector.stop(0);
    }
  }

  @Test
  void theSpanOfTheLeadersDiskIsWholeEvenIfTheFollowersAreFaster() {
    List<StageTime> stages =
        List.of(
            at(Stage.PROPOSED, 1),
            at(Stage.APPENDED, 2),
            at(Stage.DURABLE_AT_MAJORITY, 250),
            at(Stage.DURABLE_HERE, 300),
            at(Stage.APPLIED, 301));
    assertThat(stages)
        .map(stage -> Tracing.beginOf(stage, stages))
        .containsExactly(0L, 1L, 1L, 2L, 300L);
  }

  private static StageTime at(Stage stage, long nanos) {
    return StageTime.newBuilder().setStage(stage).setAfterNanos(nanos).build();
  }

  @Test
  void aCallThatIsNotTracedAllocatesNothing() {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    String unsampled = CLIENT + "00";
    int traced = tracing.begin("").length() + tracing.begin(unsampled).length();
    long before = threads.getCurrentThreadAllocatedBytes();
    for (int i = 0; i < CALLS; i++) {
      traced += tracing.begin("").length() + tracing.begin(unsampled).length();
    }
    long allocated = threads.getCurrentThreadAllocatedBytes() - before;
    assertThat(traced).isZero();
    assertThat(allocated).as("bytes for %d calls", 2 * CALLS).isLessThan(CALLS);
  }
}
