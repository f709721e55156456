package dev.palisade.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.local.ClusterFile;
import dev.palisade.cli.local.Lifetime;
import dev.palisade.cli.local.LocalCluster;
import dev.palisade.cli.nodes.LocalClusterStart;
import dev.palisade.client.Bytes;
import dev.palisade.client.CallStage;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.PutResult;
import dev.palisade.proto.kv.DiagnosticsGrpc;
import dev.palisade.proto.kv.EndedCall;
import dev.palisade.proto.kv.FollowRequest;
import dev.palisade.proto.kv.FollowResponse;
import dev.palisade.proto.kv.NodeEvent;
import dev.palisade.proto.kv.Stage;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A put is traced through all nodes. If it is slow, its result, its trace and the console explain
 * it: all name the same.
 */
@Timeout(180)
class ExplainIT {
  private static final long STALL_MILLIS = 600;
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final String TRACE = "4bf92f3577b34da6a3ce929d0e0e4736";
  private static final String HEALTHY_TRACE = "0af7651916cd43dd8448eb211c80319c";
  private static final String CLIENT_SPAN = "00f067aa0ba902b7";

  /** Of one put only: on a busy machine, the others are slow too. */
  private static final String STALLED_KEY = "stalled";

  @TempDir private Path folder = Path.of("");

  @AfterEach
  void endWhatIsLeft() throws Exception {
    Optional<LocalCluster> cluster = LocalCluster.find(data(), Lifetime.DETACHED);
    if (cluster.isPresent()) {
      cluster.get().killAll();
    }
  }

  @Test
  void aPutIsTracedThroughAllNodesAndASlowOneNamesTheStageAndTheFollower() throws Exception {
    try (TraceCollector collector = new TraceCollector()) {
      LocalCluster cluster = start(collector);
      int leader = LocalClusterStart.awaitLeader(cluster, PATIENCE);
      List<Integer> followers =
          cluster.file().nodes().stream()
              .map(ClusterFile.Node::number)
              .filter(node -> node != leader)
              .toList();
      int slow = followers.getLast();
      String endpoint = cluster.file().node(leader).clientEndpoint();
      checkTraceOfThreeProcesses(collector, endpoint);
      cluster.kill(followers.getFirst());

      CallStage majority = stage(putWhileStalled(cluster, endpoint, slow), "durable at majority");
      assertThat(majority.node()).isEqualTo(slow);
      assertThat(majority.after()).isGreaterThan(Duration.ofMillis(STALL_MILLIS / 2));
      assertThat(remembered(endpoint).getStagesList())
          .as("what the console shows")
          .anyMatch(each -> each.getStage() == Stage.DURABLE_AT_MAJORITY && each.getNode() == slow);
      checkTrace(collector, "n" + leader, slow);
    }
  }

  private LocalCluster start(TraceCollector collector) throws Exception {
    Files.createDirectories(data());
    Files.writeString(
        data().resolve("server.properties"),
        "election-timeout-millis=3000\ntrace-to=" + collector.address() + "\n");
    Run up = Run.in(folder).palisade("cluster", "up", "--nodes", "3", "--timeout=60s");
    assertThat(up.exitCode()).as(up.err()).isEqualTo(ExitCode.OK);
    return LocalCluster.find(data(), Lifetime.DETACHED).orElseThrow();
  }

  /** Client, admission, log, sync, majority, state and answer, in this order. */
  private static void checkTraceOfThreeProcesses(TraceCollector collector, String endpoint) {
    try (PalisadeClient client =
        PalisadeClient.builder()
            .endpoints(endpoint)
            .timeout(PATIENCE)
            .traceParent(() -> "00-" + HEALTHY_TRACE + "-" + CLIENT_SPAN + "-01")
            .build()) {
      client.put("a", "0");
    }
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
            List.of("admitted", "proposed", "durable at majority", "applied", "answered").stream()
                .map(name -> named(trace, name).span().getEndTimeUnixNano()))
        .isSorted();
    assertThat(named(trace, "durable here").span().getLinksCount()).as("its sync").isEqualTo(1);
  }

  private static List<CallStage> putWhileStalled(LocalCluster cluster, String endpoint, int slow)
      throws Exception {
    AtomicReference<List<CallStage>> stages = new AtomicReference<>(List.of());
    AtomicReference<String> span = new AtomicReference<>("");
    try (PalisadeClient client =
        PalisadeClient.builder()
            .endpoints(endpoint)
            .timeout(PATIENCE)
            .onStages(stages::set)
            .traceParent(span::get)
            .build()) {
      client.put("a", "1");
      span.set("00-" + TRACE + "-" + CLIENT_SPAN + "-01");
      cluster.pause(slow);
      CompletableFuture<PutResult> put = client.putAsync(Bytes.of(STALLED_KEY), Bytes.of("2"));
      Thread.sleep(STALL_MILLIS); // This is how slow the follower is.
      cluster.resume(slow);
      put.get(60, TimeUnit.SECONDS);
    }
    return stages.get();
  }

  private static CallStage stage(List<CallStage> stages, String name) {
    return stages.stream()
        .filter(stage -> stage.name().equals(name))
        .findFirst()
        .orElseThrow(() -> new AssertionError("no stage '" + name + "' in " + stages));
  }

  /** The slow call, as the leader tells the console. */
  private static EndedCall remembered(String endpoint) {
    ManagedChannel channel =
        Grpc.newChannelBuilder(endpoint, InsecureChannelCredentials.create()).build();
    try {
      Iterator<FollowResponse> answers =
          DiagnosticsGrpc.newBlockingStub(channel)
              .withDeadlineAfter(60, TimeUnit.SECONDS)
              .follow(FollowRequest.getDefaultInstance());
      while (true) {
        for (NodeEvent event : answers.next().getEventsList()) {
          if (event.hasCall() && event.getCall().getSubject().toStringUtf8().equals(STALLED_KEY)) {
            return event.getCall();
          }
        }
      }
    } finally {
      channel.shutdownNow();
    }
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

  private Path data() {
    return folder.resolve(".palisade");
  }
}
