package dev.palisade.system.memory;

import static dev.palisade.cli.Run.ok;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.palisade.cli.Run;
import dev.palisade.cli.demo.Replicas;
import dev.palisade.cli.local.LocalCluster;
import dev.palisade.client.Bytes;
import dev.palisade.client.KeyRange;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.PutResult;
import dev.palisade.client.Txn;
import dev.palisade.client.WatchIterator;
import dev.palisade.client.WatchOptions;
import dev.palisade.client.WriteOptions;
import dev.palisade.proto.etcd.Compare;
import dev.palisade.proto.etcd.DeleteRangeRequest;
import dev.palisade.proto.etcd.KVGrpc;
import dev.palisade.proto.etcd.PutRequest;
import dev.palisade.proto.etcd.RangeRequest;
import dev.palisade.proto.etcd.TxnRequest;
import dev.palisade.proto.etcd.WatchGrpc;
import dev.palisade.proto.etcd.WatchRequest;
import dev.palisade.raft.FeatureLevel;
import dev.palisade.system.ProcessCluster;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Whatever the store accepted can be read, watched, deleted, backed up and moved out again. One of
 * three nodes of 640 MiB has raised its limits, and the others do most of the work.
 */
@Timeout(600)
@Tag("long")
class LargeRequestsIT {
  private static final int RAISED = 1;
  private static final int PLAIN = 2;
  private static final int LATE = 3;
  private static final int OPERATIONS = 4_096;
  private static final Duration PATIENCE = Duration.ofSeconds(90);
  private static final ByteString KEY = ByteString.copyFromUtf8("large");
  private static final RangeRequest GET = RangeRequest.newBuilder().setKey(KEY).build();

  /** Together, these keys exceed what a command may delete without room on the disk. */
  private static final String WIDE = "wide/".repeat(60);

  private final ByteString first = largeValue(1);
  private final ByteString second = largeValue(2);
  private final ProcessCluster temporary = ProcessCluster.create(3);
  private final LocalCluster cluster = temporary.cluster();
  private final PalisadeClient client = temporary.client();
  private final List<ManagedChannel> channels = new ArrayList<>();
  private final Path folder;

  LargeRequestsIT(@TempDir Path folder) throws IOException {
    this.folder = folder;
  }

  @AfterEach
  void stop() {
    channels.forEach(ManagedChannel::shutdownNow);
    client.close();
    temporary.close();
  }

  @Test
  void whatOneNodeAcceptsEveryNodeServes() throws Exception {
    start();
    cluster.kill(LATE);
    long revision = writeThroughTheRaisedFollower();
    cluster.start(LATE);
    awaitEqualStates();

    readAndWatch(revision);
    Files.writeString(folder.resolve("export"), ok(run("export")));
    deleteAndBeRefused(revision);
    writeAgainAtTheRaisedLeader(revision);

    cluster.kill(RAISED);
    cluster.start(RAISED);
    awaitEqualStates();
    assertThatThrownBy(() -> kv(RAISED).put(put(first))).hasMessageEndingWith("too large");
    assertSame(kv(RAISED).range(GET).getKvs(0).getValue(), first);
    restoreABackup();
  }

  private void start() throws Exception {
    String archive = "backup-to=" + Files.createDirectory(folder.resolve("archive"));
    temporary.keepLeader(archive, "max-request-bytes=10485760", "max-txn-ops=4096");
    cluster.start(RAISED);
    eventually(() -> client.status(endpoint(RAISED)));
    temporary.keepLeader(archive, "segment-bytes=1048576");
    temporary.start();
    lead(PLAIN);
    eventually(
        () ->
            assertThat(client.status(endpoint(RAISED)).featureLevel())
                .isEqualTo(FeatureLevel.newest()));
    eventually(() -> assertThat(run("health").out()).contains("backup: restorable up to"));
  }

  /** Returns the revision with the first value; the next has the second. */
  private long writeThroughTheRaisedFollower() throws Exception {
    assertThat(kv(RAISED).txn(wide(OPERATIONS)).getResponsesCount()).isEqualTo(OPERATIONS);
    long revision = kv(RAISED).put(put(first)).getHeader().getRevision();
    String json = "{'key':'%s','value':'%s','prev_kv':true}".formatted(base64(KEY), base64(second));
    assertThat(post(RAISED, "put", json).contains(base64(first))).as("the previous value").isTrue();
    Compare.Builder isSecond =
        Compare.newBuilder().setKey(KEY).setTarget(Compare.CompareTarget.VALUE).setValue(second);
    assertThat(kv(RAISED).txn(TxnRequest.newBuilder().addCompare(isSecond).build()).getSucceeded())
        .isTrue();
    return revision;
  }

  private void readAndWatch(long revision) throws Exception {
    RangeRequest all = GET.toBuilder().setRangeEnd(ByteString.copyFromUtf8("z")).build();
    RangeRequest sorted =
        GET.toBuilder()
            .setRangeEnd(ByteString.copyFromUtf8("m"))
            .setSortTarget(RangeRequest.SortTarget.VALUE)
            .build();
    for (RangeRequest range : List.of(GET, all, sorted)) {
      assertSame(kv(LATE).range(range).getKvs(0).getValue(), second);
    }
    assertSame(
        kv(LATE).range(all.toBuilder().setRevision(revision).build()).getKvs(0).getValue(), first);
    assertThat(post(LATE, "range", "{'key':'%s'}".formatted(base64(KEY))).contains(base64(second)))
        .as("over JSON")
        .isTrue();
    assertSame(client.get("large").kv().orElseThrow().value(), second);
    assertThat(
            send(
                HttpRequest.newBuilder(
                    URI.create(client.nodes().console(endpoint(LATE)))
                        .resolve("/console/api/get?key=" + base64(KEY)))))
        .contains("modRevision")
        .hasSizeLessThan(1_000);

    TxnRequest.Builder touch = TxnRequest.newBuilder();
    touch
        .addCompareBuilder()
        .setKey(KEY)
        .setTarget(Compare.CompareTarget.VALUE)
        .setResult(Compare.CompareResult.GREATER);
    touch.addSuccessBuilder().getRequestPutBuilder().setKey(KEY).setIgnoreValue(true);
    touch.addSuccessBuilder().setRequestRange(GET);
    assertSame(
        kv(LATE).txn(touch.build()).getResponses(1).getResponseRange().getKvs(0).getValue(),
        second);

    try (WatchIterator watch =
        client
            .watch(KeyRange.all(), WatchOptions.fromRevision(revision - 1).withPrevious())
            .iterator()) {
      assertThat(watch.next().changes().size()).isEqualTo(OPERATIONS);
      assertSame(watch.next().changes().getFirst().now().orElseThrow().value(), first);
      assertSame(watch.next().changes().getFirst().previous().orElseThrow().value(), first);
    }
    WatchRequest.Builder create = WatchRequest.newBuilder();
    create.getCreateRequestBuilder().setKey(KEY).setStartRevision(revision + 1).setPrevKv(true);
    var watch = WatchGrpc.newBlockingV2Stub(channel(LATE)).withDeadlineAfter(PATIENCE).watch();
    watch.write(create.build());
    assertThat(watch.read().getCreated()).isTrue();
    var event = watch.read().getEvents(0);
    assertSame(event.getKv().getValue(), second);
    assertSame(event.getPrevKv().getValue(), first);
    watch.cancel("done", null);
  }

  private void deleteAndBeRefused(long revision) {
    assertSame(
        kv(LATE)
            .deleteRange(DeleteRangeRequest.newBuilder().setKey(KEY).setPrevKv(true).build())
            .getPrevKvs(0)
            .getValue(),
        second);
    TxnRequest.Builder deletions = TxnRequest.newBuilder();
    for (Compare each : wide(OPERATIONS).getCompareList()) {
      deletions.addSuccessBuilder().getRequestDeleteRangeBuilder().setKey(each.getKey());
    }
    kv(RAISED).txn(deletions.build());
    assertThat(client.range(KeyRange.all()).kvs()).isEmpty();

    lead(PLAIN);
    assertThatThrownBy(() -> kv(PLAIN).put(put(first)))
        .hasMessageEndingWith("etcdserver: request is too large");
    assertThatThrownBy(() -> kv(PLAIN).txn(wide(129))).hasMessageContaining("too many operations");
    assertThatThrownBy(() -> kv(RAISED).txn(wide(OPERATIONS + 1)))
        .hasMessageContaining("too many operations");
    assertThatThrownBy(() -> wideNative().commit()).hasMessageContaining("raise max-txn-ops");
    assertThat(run("import", "export").err())
        .contains("raise max-request-bytes", "nothing was written");
    assertThat(ok(run("rewind", "l", "--at-revision=" + revision)))
        .contains("--yes would fail", "raise max-request-bytes");
  }

  private void writeAgainAtTheRaisedLeader(long revision) {
    lead(RAISED);
    assertThat(ok(run("import", "export"))).isEqualTo("wrote 4,097 keys\n");
    assertThat(wideNative().commit().results().size()).isEqualTo(OPERATIONS);
    PutResult replaced =
        client.put(
            Bytes.of("large"),
            Bytes.wrap(new byte[10 << 20]),
            WriteOptions.none().returningPrevious());
    assertSame(replaced.previous().orElseThrow().value(), second);

    client.compact(replaced.revision());
    eventually(
        () -> ok(run("rewind", "l", "--at-revision=" + revision, "--archive=archive", "--yes")));
  }

  private void restoreABackup() throws Exception {
    ok(run("snapshot", "save", "saved"));
    cluster.killAll();
    try (ProcessCluster restored = ProcessCluster.create(1)) {
      restored.restore(Run.in(folder), "saved");
      try (PalisadeClient other = restored.start().client()) {
        assertSame(other.get("large").kv().orElseThrow().value(), first);
      }
    }
  }

  private void lead(int node) {
    eventually(() -> client.nodes().transferLeadership(endpoint(node), node));
  }

  private void awaitEqualStates() {
    eventually(
        () -> assertThat(Replicas.compare(cluster.file().clientEndpoints()).agree()).isTrue());
  }

  private static void eventually(ThrowingRunnable step) {
    await()
        .atMost(PATIENCE)
        .pollInterval(Duration.ofMillis(300))
        .ignoreExceptions()
        .untilAsserted(step);
  }

  private Txn wideNative() {
    Txn txn = client.txn();
    IntStream.range(0, OPERATIONS).forEach(i -> txn.thenPut(WIDE + i, "native"));
    return txn;
  }

  /** Each of its three lists has this length. */
  private static TxnRequest wide(int operations) {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    for (int i = 0; i < operations; i++) {
      ByteString key = ByteString.copyFromUtf8(WIDE + i);
      txn.addCompareBuilder().setKey(key).setVersion(0);
      txn.addSuccessBuilder().getRequestPutBuilder().setKey(key).setValue(KEY);
      txn.addFailureBuilder().getRequestRangeBuilder().setKey(key).setRangeEnd(key.concat(KEY));
    }
    return txn.build();
  }

  private static PutRequest put(ByteString value) {
    return PutRequest.newBuilder().setKey(KEY).setValue(value).build();
  }

  /** With its key, it fills a request of 10 MiB. */
  private static ByteString largeValue(long seed) {
    byte[] value = new byte[(10 << 20) - 32];
    new Random(seed).nextBytes(value);
    return ByteString.copyFrom(value);
  }

  private static void assertSame(Bytes found, ByteString expected) {
    assertSame(ByteString.copyFrom(found.toByteArray()), expected);
  }

  private static void assertSame(ByteString found, ByteString expected) {
    assertThat((Object) found).isEqualTo(expected);
  }

  private static String base64(ByteString bytes) {
    return Base64.getEncoder().encodeToString(bytes.toByteArray());
  }

  private String post(int node, String call, String json) throws Exception {
    return send(
        HttpRequest.newBuilder(URI.create("http://" + etcdEndpoint(node) + "/v3/kv/" + call))
            .header("Grpc-Timeout", PATIENCE.toSeconds() + "S")
            .POST(HttpRequest.BodyPublishers.ofString(json.replace('\'', '"'))));
  }

  private static String send(HttpRequest.Builder request) throws Exception {
    try (HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      HttpResponse<String> response =
          http.send(request.build(), HttpResponse.BodyHandlers.ofString());
      assertThat(response.statusCode()).as(response::body).isEqualTo(200);
      return response.body();
    }
  }

  private KVGrpc.KVBlockingStub kv(int node) {
    return KVGrpc.newBlockingStub(channel(node)).withDeadlineAfter(PATIENCE);
  }

  private ManagedChannel channel(int node) {
    channels.add(
        Grpc.newChannelBuilder(etcdEndpoint(node), InsecureChannelCredentials.create())
            .maxInboundMessageSize(Integer.MAX_VALUE)
            .build());
    return channels.getLast();
  }

  private String endpoint(int node) {
    return cluster.file().node(node).clientEndpoint();
  }

  private String etcdEndpoint(int node) {
    return cluster.file().node(node).etcdEndpoint().orElseThrow();
  }

  private Run run(String... words) {
    return temporary.run(Run.in(folder), words);
  }
}
