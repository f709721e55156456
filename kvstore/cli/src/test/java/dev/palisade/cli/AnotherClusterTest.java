package dev.palisade.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.client.AcquireOptions;
import dev.palisade.client.Changes;
import dev.palisade.client.ClusterChangedException;
import dev.palisade.client.CompactedException;
import dev.palisade.client.ElectionListener;
import dev.palisade.client.FenceToken;
import dev.palisade.client.FencedException;
import dev.palisade.client.KeyRange;
import dev.palisade.client.KeyValue;
import dev.palisade.client.Leader;
import dev.palisade.client.Leadership;
import dev.palisade.client.Lease;
import dev.palisade.client.LeaseLostException;
import dev.palisade.client.LossReason;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.RangeQuery;
import dev.palisade.client.ReadOptions;
import dev.palisade.client.TimedOutException;
import dev.palisade.client.View;
import dev.palisade.client.WatchOptions;
import dev.palisade.client.WriteOptions;
import dev.palisade.proto.kv.GetRequest;
import dev.palisade.proto.kv.KvGrpc;
import dev.palisade.proto.kv.NodeGrpc;
import dev.palisade.proto.kv.StatusRequest;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A client lives on while its cluster is replaced by one with the very same settings. */
class AnotherClusterTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  /** The first renewal comes after a third of it, and has the rest to reach the next cluster. */
  private static final Duration TTL = Duration.ofSeconds(30);

  private static final int VIEW_BYTES = 1_000;

  private final ReplaceableNode node;
  private final PalisadeClient client;
  private final Path folder;

  AnotherClusterTest(@TempDir Path folder) throws IOException {
    this.folder = folder;
    node = new ReplaceableNode(folder);
    client = node.newClient();
  }

  @BeforeEach
  void startTheFirst() throws IOException {
    node.replaceBy("first");
  }

  @AfterEach
  void stopAll() throws IOException {
    client.close();
    node.stop();
  }

  @Test
  @Tag("long")
  void aTokenIsRefusedWhereTheSameNumberIsLive() throws IOException {
    FenceToken first = client.fences().grant("job", "old");
    node.replaceBy("second");
    FenceToken old;
    try (PalisadeClient other = node.newClient()) {
      long live = other.fences().grant("job", "new").token();
      assertThat(live).isGreaterThan(first.token());
      old = new FenceToken("job", live, first.cluster()); // As with a clock that is wrong.

      assertOfOtherCluster(() -> client.put("k", "late", WriteOptions.fencedBy(old)));
      assertOfOtherCluster(() -> other.put("k", "late", WriteOptions.fencedBy(old)));
      assertOfOtherCluster(() -> other.fences().check(old));
      assertOfOtherCluster(() -> client.fences().release(new FenceToken("job", first.token())));
    }
    String fence = "job:" + old.token();
    Run underTheLock =
        Run.in(folder)
            .with("PALISADE_FENCE", fence)
            .with("PALISADE_CLUSTER", Long.toString(old.cluster()))
            .palisade("put", "k", "late", "--fence", fence, "--endpoints", node.endpoint);

    assertThat(underTheLock.exitCode()).isEqualTo(ExitCode.FENCED);
    assertThat(underTheLock.err()).contains("belongs to cluster " + old.cluster());
    assertThat(client.get("k").kv()).isEmpty();
    client.put("k", "new", WriteOptions.fencedBy(client.fences().grant("job", "again")));
  }

  @Test
  @Tag("long")
  void aViewAnswersOnlyFromTheClusterOfTheRevision() throws IOException {
    client.put("config/host", "former");
    client.put("config/host", "former");
    try (View view = client.view(KeyRange.prefix("config/"))) {
      node.replaceBy("second");
      long first = client.get("config/host").revision();
      assertThat(view.awaitRevision(first).text("config/host")).isEmpty();
      long written = client.put("config/host", "new").revision();

      assertThat(view.awaitRevision(written).text("config/host")).contains("new");
    }
  }

  @Test
  @Tag("long")
  void aViewThatCannotListItsNewClusterWaits() throws IOException {
    holdUpListings();
    node.replaceBy("second");
    try (View view = viewAtAHighRevision()) {
      node.replaceBy("first");
      client.put("config/host", "new");

      assertWaitsForANewListing(view, client.get("unrelated").kv().orElseThrow().modRevision());
    }
  }

  /** Makes this cluster's keys too large for the view, so that it keeps its former snapshot. */
  private void holdUpListings() {
    try (PalisadeClient other = node.newClient()) {
      other.put("unrelated", "takes the first revision");
      other.put("config/large", "x".repeat(VIEW_BYTES));
    }
  }

  private View viewAtAHighRevision() {
    for (int i = 0; i < 20; i++) {
      client.put("config/host", "former");
    }
    return client.view(KeyRange.prefix("config/"), VIEW_BYTES);
  }

  private void assertWaitsForANewListing(View view, long written) {
    assertThat(written).isLessThan(view.snapshot().revision());
    assertThatThrownBy(() -> view.awaitRevision(written, Duration.ofMillis(100)))
        .isInstanceOf(TimedOutException.class);

    client.delete("config/large");
    assertThat(view.awaitRevision(written).text("config/host")).contains("new");
  }

  @Test
  @Tag("long")
  void aViewOfARestoredClusterRefusesOnlyTheRevisionsThatWereLost() throws IOException {
    long kept = client.put("config/host", "kept").revision();
    node.backUp();
    long lost = client.put("config/host", "lost").revision();
    node.restore();

    try (View view = client.view(KeyRange.prefix("config/"))) {
      assertThat(view.awaitRevision(kept).text("config/host")).contains("kept");
      assertThatThrownBy(() -> view.awaitRevision(lost))
          .isInstanceOf(ClusterChangedException.class);
    }
  }

  @Test
  @Tag("long")
  void revisionsEndAndWhatIsReadAgainWorks() throws Exception {
    long old = client.put("a", "old").revision();
    client.put("b", "old");
    long first = client.cluster();
    Iterator<KeyValue> pages =
        client.rangePages(RangeQuery.over(KeyRange.all()).limit(1)).iterator();
    pages.next();
    QueueingSubscriber<Changes> watch = watch(WatchOptions.fromRevision(1));
    watch.next();
    watch.subscription.join().request(Long.MAX_VALUE);
    node.replaceBy("second");
    try (PalisadeClient other = node.newClient()) {
      assertThat(other.put("a", "new").revision()).isEqualTo(old);
      other.put("b", "new");
      assertCompacted(
          () ->
              other
                  .watch(KeyRange.all(), WatchOptions.after(old).ofCluster(first))
                  .iterator()
                  .next());
    }

    assertThat(endOf(watch)).isInstanceOf(CompactedException.class).hasMessageContaining("cluster");
    assertCompacted(() -> client.get("a", ReadOptions.linearizable().atRevision(old)));
    long now = client.get("unrelated").revision();
    assertCompacted(pages::next);
    assertThatExceptionOfType(ClusterChangedException.class).isThrownBy(() -> swap("a", old));

    assertThat(swap("a", client.get("a").kv().orElseThrow().modRevision())).isTrue();
    assertThat(watch(WatchOptions.after(now)).next().revision()).isEqualTo(now + 1);
    assertThat(client.cluster()).isNotIn(0L, first);
  }

  @Test
  @Tag("long")
  void aLeaseIsLostAndLeavesTheOneWithItsIdAlone() throws Exception {
    Lease old = client.leases().grant(TTL);
    CompletableFuture<LossReason> loss = new CompletableFuture<>();
    old.onLost(loss::complete);
    node.replaceBy("second");
    long fresh = client.leases().grantUnrenewed(old.id(), Duration.ofHours(1));
    assertThat(fresh).isEqualTo(old.id());
    WriteOptions attached = WriteOptions.none().attachedTo(old);

    assertThatExceptionOfType(LeaseLostException.class)
        .isThrownBy(() -> client.put("k", "v", attached));
    assertThatExceptionOfType(LeaseLostException.class)
        .isThrownBy(() -> client.txn().thenPut("k", "v", attached).commit());
    assertThat(loss).succeedsWithin(PATIENCE).isEqualTo(LossReason.CLUSTER_CHANGED);
    old.close();

    assertThat(client.leases().state(fresh)).isPresent();
  }

  @Test
  @Tag("long")
  void aLeaderIsToldAndIsElectedAgainWithAHigherToken() throws Exception {
    List<Object> heard = new CopyOnWriteArrayList<>();
    Leadership candidate =
        client.elections().join("boss", AcquireOptions.standard().ttl(TTL), recordingTo(heard));
    await().atMost(PATIENCE).until(() -> heard.size() == 1);
    candidate.resign();
    await().atMost(PATIENCE).until(() -> heard.size() == 2);
    QueueingSubscriber<Optional<Leader>> observer = QueueingSubscriber.of(candidate.observe());
    observer.next();
    observer.subscription.join().request(Long.MAX_VALUE);

    node.replaceBy("second");

    await().atMost(PATIENCE).until(() -> heard.size() == 4);
    assertThat(heard.get(2)).isEqualTo(LossReason.CLUSTER_CHANGED);
    assertThat(((FenceToken) heard.get(3)).token())
        .isGreaterThan(((FenceToken) heard.get(1)).token());
    assertThat(endOf(observer)).isInstanceOf(ClusterChangedException.class);
  }

  @Test
  @Tag("long")
  void aRestoreKeepsOnlyTheRevisionsAndLeasesOfItsBackup() throws Exception {
    long inBackup = client.put("a", "before").revision();
    Lease lease = client.leases().grant(TTL);
    CompletableFuture<LossReason> loss = new CompletableFuture<>();
    client.locks().acquire("job", AcquireOptions.standard().ttl(TTL)).onLost(loss::complete);
    node.backUp();
    long afterBackup = client.put("b", "after").revision();

    node.restore();

    assertThat(client.get("a", ReadOptions.linearizable().atRevision(inBackup)).kv()).isPresent();
    assertThat(swap("a", inBackup)).isTrue();
    assertThatExceptionOfType(ClusterChangedException.class)
        .isThrownBy(() -> swap("b", afterBackup))
        .matches(ClusterChangedException::restored);
    assertThat(loss).succeedsWithin(PATIENCE).isEqualTo(LossReason.CLUSTER_CHANGED);
    client.put("c", "attached", WriteOptions.none().attachedTo(lease));
    assertThat(lease.isHeld()).isTrue();
  }

  @Test
  void aRestartKeepsEverything() throws Exception {
    FenceToken token = client.fences().grant("job", "holder");
    QueueingSubscriber<Changes> watch = watch(WatchOptions.after(token.token()));

    node.replaceBy("first");

    long revision = client.put("k", "v", WriteOptions.fencedBy(token)).revision();
    assertThat(watch.next().revision()).isEqualTo(revision);
    assertThat(client.counts().sessions()).isEqualTo(1);
  }

  @Test
  void aUnaryCallNamesItsClusterInTheMetadata() throws IOException {
    ManagedChannel channel =
        Grpc.newChannelBuilder(node.endpoint, InsecureChannelCredentials.create()).build();
    try {
      long identity =
          NodeGrpc.newBlockingStub(channel).status(StatusRequest.getDefaultInstance()).getCluster();

      assertThat(getIn(channel, Long.toString(identity))).isEqualTo(Status.Code.OK);
      assertThat(getIn(channel, Long.toString(identity + 1)))
          .isEqualTo(Status.Code.FAILED_PRECONDITION);
      assertThat(getIn(channel, "prod")).isEqualTo(Status.Code.INVALID_ARGUMENT);
    } finally {
      channel.shutdownNow();
    }
  }

  private static Status.Code getIn(ManagedChannel channel, String cluster) {
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of("palisade-cluster", Metadata.ASCII_STRING_MARSHALLER), cluster);
    try {
      var unused =
          KvGrpc.newBlockingStub(channel)
              .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
              .get(GetRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build());
      return Status.Code.OK;
    } catch (StatusRuntimeException refused) {
      return refused.getStatus().getCode();
    }
  }

  private static ElectionListener recordingTo(List<Object> heard) {
    return new ElectionListener() {
      @Override
      public void onElected(FenceToken token) {
        heard.add(token);
      }

      @Override
      public void onRevoked(LossReason reason) {
        heard.add(reason);
      }
    };
  }

  private static void assertOfOtherCluster(ThrowingCallable call) {
    assertThatExceptionOfType(FencedException.class)
        .isThrownBy(call)
        .extracting(FencedException::reason)
        .isEqualTo(FencedException.Reason.OTHER_CLUSTER);
  }

  private static void assertCompacted(ThrowingCallable call) {
    assertThatExceptionOfType(CompactedException.class)
        .isThrownBy(call)
        .withMessageContaining("answers at this address now");
  }

  private static Throwable endOf(QueueingSubscriber<?> subscriber) throws Exception {
    return subscriber.failure.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
  }

  private QueueingSubscriber<Changes> watch(WatchOptions options) {
    return QueueingSubscriber.of(client.watch(KeyRange.all(), options));
  }

  private boolean swap(String key, long revision) {
    return client.txn().ifModRevisionEquals(key, revision).thenPut(key, "x").commit().succeeded();
  }
}
