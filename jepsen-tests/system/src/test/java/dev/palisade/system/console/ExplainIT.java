package dev.palisade.system.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.palisade.client.Bytes;
import dev.palisade.harness.cluster.Preloaded;
import dev.palisade.harness.cluster.Preloaded.Disk;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * A put is traced through all nodes. If it is slow, its result, its trace and the console explain
 * it: all name the same.
 */
@Tag("slow")
@Timeout(180)
class ExplainIT {
  private static final long STALL_MILLIS = 300;
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final String TRACE = "4bf92f3577b34da6a3ce929d0e0e4736";
  private static final String HEALTHY_TRACE = "0af7651916cd43dd8448eb211c80319c";
  private static final String CLIENT_SPAN = "00f067aa0ba902b7";

  /** Of one put only: on a busy machine, the others are slow too. */
  private static final String STALLED_KEY = "stalled";

  @Test
  void aPutThatWaitsForTheDiskOfAFollowerIsExplainedAlikeInThreePlaces(
      @TempDir(cleanup = CleanupMode.NEVER) Path profile, @TempDir Path folder) throws Exception {
    try (TraceCollector collector = new TraceCollector();
        Stage stage =
            Stage.open(
                folder,
                Map.of(
                    "election-timeout-millis",
                    "2000",
                    "trace-to",
                    collector.address(),
                    "trace-percent",
                    "100"))) {
      checkTraceOfThreeProcesses(collector, stage);
      assertThat(stage.palisade(Map.of(), "get", "a", "--explain"))
          .contains("leadership confirmed");
      assertThat(stage.palisade(Map.of(), "put", "a", "late", "--fence=job:1", "--explain"))
          .contains("durable at majority", "palisade: ");
      checkThatCallsShareASync(collector, stage);
      int leader = stage.leader();
      int slow = leader % 3 + 1;
      stage.cluster().kill(slow % 3 + 1); // Otherwise the faster follower completes the majority.

      assertThat(putWhileStalled(stage, slow, within(TRACE)))
          .containsPattern("\\d{3,}\\.\\d+ +durable at majority +" + slow);
      checkTop(stage, slow);
      checkTrace(collector, "n" + leader, slow);

      Optional<Path> program = Browser.program();
      assumeTrue(program.isPresent(), "no Chromium on the path, for the last of three checks");
      try (Browser browser = Browser.start(program.orElseThrow(), profile)) {
        browser.open(stage.palisade(Map.of(), "console", "--print").strip() + "#events");
        browser.await("#slow", STALLED_KEY);
        assertThat(browser.textOf("#slow"))
            .containsPattern(STALLED_KEY + "\\s*.* until durable at majority, by node " + slow);
      }
    }
  }

  private static Map<String, String> within(String trace) {
    return Map.of("TRACEPARENT", "00-" + trace + "-" + CLIENT_SPAN + "-01");
  }

  /** Client, admission, log, sync, majority, state and answer, in this order. */
  private static void checkTraceOfThreeProcesses(TraceCollector collector, Stage stage) {
    assertThat(stage.palisade(within(HEALTHY_TRACE), "put", "a", "0", "--timeout=60s"))
        .startsWith("revision");
    await("spans of the leader and of both followers")
        .atMost(PATIENCE)
        .until(
            () -> collector.of(HEALTHY_TRACE),
            spans ->
                spans.stream().map(TraceCollector.Received::process).distinct().count() == 3
                    && spans.stream().anyMatch(each -> each.name().equals("answered")));
    List<TraceCollector.Received> trace = collector.of(HEALTHY_TRACE);
    assertThat(named(trace, "palisade put").parent()).isEqualTo(CLIENT_SPAN);
    assertThat(
            List.of("admitted", "proposed", "appended", "durable here", "applied", "answered")
                .stream()
                .map(name -> named(trace, name).span().getEndTimeUnixNano()))
        .isSorted();
    assertThat(named(trace, "durable here").span().getLinksCount()).as("its sync").isEqualTo(1);
    assertThat(named(trace, "durable at majority").span().getEndTimeUnixNano())
        .isLessThanOrEqualTo(named(trace, "applied").span().getEndTimeUnixNano());
    assertThat(trace)
        .filteredOn(each -> each.name().equals("durable on follower"))
        .hasSize(2)
        .allMatch(each -> each.parent().equals(named(trace, "palisade put").id()));
  }

  /** These calls name no trace: {@code trace-percent} traces them. */
  private static void checkThatCallsShareASync(TraceCollector collector, Stage stage) {
    IntStream.range(0, 50)
        .mapToObj(i -> stage.client().putAsync(Bytes.of("many/" + i), Bytes.of("1")))
        .toList()
        .forEach(CompletableFuture::join);
    await("two calls that link to one span of a sync")
        .atMost(PATIENCE)
        .until(
            () ->
                collector.all().stream()
                    .flatMap(each -> each.span().getLinksList().stream())
                    .map(link -> link.getSpanId())
                    .toList(),
            syncs -> Set.copyOf(syncs).size() < syncs.size());
  }

  /** It shows only the newest events, and verdicts on the slow disk may have displaced the put. */
  private static void checkTop(Stage stage, int slow) {
    await("the put among the newest events")
        .atMost(PATIENCE)
        .pollInSameThread()
        .untilAsserted(
            () -> {
              putWhileStalled(stage, slow, Map.of());
              assertThat(stage.palisade(Map.of(), "top", "--times=1", "--interval=100ms"))
                  .containsPattern(
                      STALLED_KEY + " took .* until durable at majority, by node " + slow);
            });
  }

  private static String putWhileStalled(Stage stage, int slow, Map<String, String> variables) {
    Preloaded follower = stage.cluster().preloaded(slow);
    follower.setDisk(Disk.SLOWER);
    String explained =
        stage.palisade(variables, "put", STALLED_KEY, "1", "--explain", "--timeout=60s");
    follower.setDisk(Disk.FINE);
    return explained;
  }

  private static void checkTrace(TraceCollector collector, String leader, int slow) {
    await("the spans of the leader and of the follower")
        .atMost(PATIENCE)
        .until(
            () -> collector.of(TRACE).stream().map(TraceCollector.Received::name).toList(),
            names -> names.contains("answered") && names.contains("durable on follower"));
    List<TraceCollector.Received> trace = collector.of(TRACE);
    TraceCollector.Received put = named(trace, "palisade put");
    assertThat(put.parent()).isEqualTo(CLIENT_SPAN);
    assertThat(put.process()).isEqualTo(leader);
    assertThat(trace)
        .filteredOn(each -> each != put)
        .allSatisfy(each -> assertThat(each.parent()).isEqualTo(put.id()));

    TraceCollector.Received majority = named(trace, "durable at majority");
    assertThat(majority.node()).isEqualTo(slow);
    assertThat(majority.millis()).isGreaterThan(STALL_MILLIS / 2);
    assertThat(named(trace, "durable on follower").process()).isEqualTo("n" + slow);
    assertThat(named(trace, "durable here").span().getLinksList())
        .singleElement()
        .satisfies(
            link ->
                assertThat(collector.all())
                    .filteredOn(each -> each.name().equals("log sync"))
                    .anyMatch(each -> each.span().getSpanId().equals(link.getSpanId())));
  }

  private static TraceCollector.Received named(List<TraceCollector.Received> spans, String name) {
    return spans.stream()
        .filter(each -> each.name().equals(name))
        .findFirst()
        .orElseThrow(() -> new AssertionError("no span '" + name + "' in " + spans));
  }
}
