package dev.palisade.kv.etcd.watch;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.palisade.kv.edge.TestClient;
import dev.palisade.kv.edge.admission.ClientLimits;
import dev.palisade.kv.etcd.EtcdAnswers;
import dev.palisade.kv.etcd.OneEtcdNode;
import dev.palisade.proto.etcd.Event;
import dev.palisade.proto.etcd.KeyValue;
import dev.palisade.proto.etcd.WatchCancelRequest;
import dev.palisade.proto.etcd.WatchCreateRequest;
import dev.palisade.proto.etcd.WatchCreateRequest.FilterType;
import dev.palisade.proto.etcd.WatchGrpc;
import dev.palisade.proto.etcd.WatchProgressRequest;
import dev.palisade.proto.etcd.WatchRequest;
import dev.palisade.proto.etcd.WatchResponse;
import dev.palisade.proto.kv.CompactRequest;
import dev.palisade.proto.kv.DeleteRequest;
import dev.palisade.proto.kv.GrantRequest;
import dev.palisade.proto.kv.Operation;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.stub.MetadataUtils;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a client of etcd sees on a stream of watches. */
class EtcdWatchesTest {
  private static final WatchRequest PROGRESS =
      WatchRequest.newBuilder().setProgressRequest(WatchProgressRequest.newBuilder()).build();

  private final OneEtcdNode node = new OneEtcdNode();

  private final EtcdAnswers<WatchRequest, WatchResponse> stream =
      open(WatchGrpc.newStub(node.channel()));

  @Test
  void creationsAreAnsweredInOrderAndOnlyThoseThatSucceedTakeAnId() {
    stream.send(create(key("ids")));
    stream.send(create(key("ids").setWatchId(2)));
    stream.send(create(key("b").setRangeEnd(copyFromUtf8("b"))));
    stream.send(create(key("ids")));
    stream.send(create(key("ids").setWatchId(2)));
    stream.send(create(key("ids").setStartRevision(-1)));
    stream.send(create(key("")));
    stream.send(cancel(9));
    stream.send(cancel(0));
    stream.send(create(key("ids").setStartRevision(Long.MAX_VALUE)));

    assertThat(show(9))
        .containsExactly(
            "0 created",
            "2 created",
            "-1 created canceled mvcc: watcher range is empty",
            "1 created",
            "-1 created canceled mvcc: duplicate watch ID provided on the WatchStream",
            "-1 created canceled etcdserver: mvcc: required revision has been compacted",
            "3 created",
            "0 canceled",
            "4 created");
  }

  @Test
  void aGapEndsOnlyTheWatchesOfALostHistory() {
    long before = put("gap", "1");
    stream.send(create(key("gap")));
    stream.send(create(key("gap").setStartRevision(before + 5)));
    assertThat(show(2)).containsExactly("0 created", "1 created");

    long gap = node.leaveGap();

    assertThat(gap).isGreaterThan(1L << 40);
    WatchResponse ended = stream.next();
    assertThat(show(ended)).isEqualTo("1 canceled");
    assertThat(ended.getCompactRevision()).isGreaterThanOrEqualTo(gap);
    for (long start : List.of(before + 1, gap, gap + 1)) {
      stream.send(create(key("gap").setStartRevision(start)));
      assertThat(show(stream.next())).endsWith(" created");
    }
    put("gap", "2");
    assertThat(show(4)).containsExactlyInAnyOrder("0 gap=2", "2 gap=2", "3 gap=2", "4 gap=2");
  }

  @Test
  void aWatchThatExceedsALimitIsRefusedAndTheStreamGoesOn() {
    stream.send(create(key("k".repeat(5_000))));
    stream.send(create(key("limit")));

    assertThat(show(stream.next())).startsWith("-1 created canceled palisade: ").contains("4096");
    assertThat(show(stream.next())).isEqualTo("0 created");
  }

  @Test
  void aMistakeEndsOnlyItsOwnRequest() {
    stream.send(create(key("bystander").setWatchId(7)));
    assertThat(show(stream.next())).isEqualTo("7 created");

    for (var mistake :
        List.of(
            key("other").setWatchId(7),
            key("z").setRangeEnd(copyFromUtf8("a")),
            key("a").setRangeEnd(copyFromUtf8("b".repeat(100_000))),
            key("a").setStartRevision(Long.MIN_VALUE),
            key("palisade/fences/job"))) {
      stream.send(create(mistake));
      assertThat(show(stream.next())).startsWith("-1 created canceled");
    }
    stream.send(cancel(-1));
    stream.send(WatchRequest.getDefaultInstance());
    stream.send(create(key("unknown filter").addFiltersValue(9)));
    assertThat(show(stream.next())).isEqualTo("0 created");

    put("bystander", "1");
    assertThat(show(stream.next())).isEqualTo("7 bystander=1");
  }

  @Test
  void aWatchFromNowGetsWhatFollowsTheRevisionOfItsHeader() {
    long before = put("now", "1");
    stream.send(create(key("now").setPrevKv(true)));
    assertThat(stream.next().getHeader().getRevision()).isEqualTo(before);

    long second = put("now", "2");
    WatchResponse answer = stream.next();
    assertThat(show(answer)).isEqualTo("0 now=2 was 1");
    assertThat(answer.getHeader().getRevision()).isEqualTo(second);

    long deleted = deletePrefix("now");
    Event deletion = stream.next().getEvents(0);
    assertThat(deletion.getType()).isEqualTo(Event.EventType.DELETE);
    assertThat(deletion.getKv())
        .isEqualTo(
            KeyValue.newBuilder().setKey(copyFromUtf8("now")).setModRevision(deleted).build());
    assertThat(deletion.getPrevKv().getModRevision()).isEqualTo(second);
  }

  @Test
  void theHistoryComesInOneAnswerAndFiltersApply() {
    long first = put("past/a", "1");
    put("past/b", "2");
    deletePrefix("past/");

    stream.send(create(prefix("past/").setStartRevision(first).addFilters(FilterType.NOPUT)));
    assertThat(show(2)).containsExactly("0 created", "0 -past/a -past/b");
    stream.send(create(prefix("past/").setStartRevision(first).addFilters(FilterType.NODELETE)));
    assertThat(show(2)).containsExactly("1 created", "1 past/a=1 past/b=2");
  }

  @Test
  void aWatchMayStartAtTheCompactedRevisionButNotBefore() {
    put("old", "1");
    long compacted = put("old", "2");
    put("old", "3");
    node.run(
        Operation.newBuilder().setCompact(CompactRequest.newBuilder().setRevision(compacted - 1)));

    stream.send(create(key("old").setStartRevision(compacted - 1)));
    assertThat(show(stream.next())).isEqualTo("0 created");
    WatchResponse end = stream.next();
    assertThat(show(end)).isEqualTo("0 canceled");
    assertThat(end.getCompactRevision()).isEqualTo(compacted);

    stream.send(cancel(0));
    stream.send(create(key("old").setStartRevision(compacted).setPrevKv(true)));
    assertThat(show(3)).containsExactly("0 canceled", "1 created", "1 old=2 old=3 was 2");
  }

  /** With another watch, the node knows that the revision is wide, and measures it at once. */
  @Test
  void aWatchMayStartAtAWideRevisionThatIsTheCompactedOne() {
    var tiny = new OneEtcdNode(ClientLimits.STANDARD.with(new ClientLimits.LongAnswers(64, 47)));
    EtcdAnswers<WatchRequest, WatchResponse> watches = tiny.answers();
    var _ = WatchGrpc.newStub(tiny.channel()).watch(watches);
    watches.send(create(key("other")));
    watches.next();
    tiny.run(TestClient.put(0, "w1", "1"));
    tiny.run(TestClient.put(0, "w2", "2"));
    var delete = DeleteRequest.newBuilder().setKey(copyFromUtf8("w")).setRangeEnd(endOf("w"));
    long wide = tiny.run(Operation.newBuilder().setDelete(delete)).getDelete().getRevision();
    tiny.run(Operation.newBuilder().setCompact(CompactRequest.newBuilder().setRevision(wide - 1)));

    watches.send(create(prefix("w").setStartRevision(wide)));

    assertThat(show(watches.next())).isEqualTo("1 created");
    assertThat(show(watches.next())).isEqualTo("1 -w1 -w2");
  }

  @Test
  void progressFollowsTheEventsAndPassesRevisionsWithoutAny() {
    long first = put("progress", "1");
    node.run(Operation.newBuilder().setGrant(GrantRequest.newBuilder().setFence("job")));

    stream.send(PROGRESS);
    assertThat(show(stream.next())).as("without a watch").isEqualTo("-1 at " + (first + 1));
    stream.send(create(key("progress").setStartRevision(first)));
    stream.send(PROGRESS);
    assertThat(show(3)).containsExactly("0 created", "0 progress=1", "-1 at " + (first + 1));

    stream.send(create(key("progress").setStartRevision(first + 100)));
    stream.send(PROGRESS);
    assertThat(show(2)).containsExactly("1 created", "0 at " + (first + 1));
  }

  @Test
  void aStreamThatRequiresALeaderWaitsForOneAsLongAsInEtcd() {
    var strict = openRequiringALeader();
    strict.send(create(key("a")));
    strict.next();
    long lostNanos = node.nowNanos();

    node.loseLeader();

    assertThat(strict.end().getDescription()).isEqualTo("etcdserver: no leader");
    assertThat((node.nowNanos() - lostNanos) / 1_000_000).isBetween(3_000L, 4_100L);
    assertThat(openRequiringALeader().end().getDescription()).isEqualTo("etcdserver: no leader");
  }

  /** The clients of a leader that stops or dies arrive at the other nodes during the election. */
  @Test
  void aStreamThatRequiresALeaderOpensDuringAnElection() {
    node.loseLeader();

    var strict = openRequiringALeader();
    strict.send(create(key("a")));

    assertThat(show(strict.next())).isEqualTo("0 created");
  }

  private EtcdAnswers<WatchRequest, WatchResponse> openRequiringALeader() {
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");
    return open(
        WatchGrpc.newStub(node.channel())
            .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers)));
  }

  @Test
  void aHalfClosedStreamGoesOnUntilItHasNoWatch() {
    stream.send(create(key("half")));
    stream.sendNoMore();
    assertThat(show(stream.next())).isEqualTo("0 created");
    put("half", "1");
    assertThat(show(stream.next())).isEqualTo("0 half=1");

    try (var empty = open(WatchGrpc.newStub(node.channel()))) {
      empty.sendNoMore();
      assertThat(empty.end()).isEqualTo(Status.OK);
    }
  }

  @Test
  void onlyAWatchThatAsksForItIsToldItsProgressAlsoWhenNothingChanges() {
    long newest = put("elsewhere", "1");
    stream.send(create(key("quiet")));
    stream.send(create(key("quiet").setProgressNotify(true)));

    assertThat(show(4))
        .containsExactly("0 created", "1 created", "1 at " + newest, "1 at " + newest);
  }

  @Test
  void aLongRevisionIsSplitOnlyOnRequestAndHasEveryPreviousValue() {
    for (int i = 0; i < 5; i++) {
      put("long/" + i, "x".repeat(600_000));
    }
    long deleted = deletePrefix("long/");
    WatchCreateRequest.Builder watch = prefix("long/").setStartRevision(deleted).setPrevKv(true);

    stream.send(create(watch));
    stream.next();
    WatchResponse whole = stream.next();
    stream.send(create(watch.setFragment(true)));
    stream.next();
    List<WatchResponse> parts = List.of(stream.next(), stream.next(), stream.next());

    assertThat(whole.getFragment()).isFalse();
    assertThat(whole.getEventsList())
        .hasSize(5)
        .allMatch(event -> event.getPrevKv().getValue().size() == 600_000);
    assertThat(parts).extracting(WatchResponse::getFragment).containsExactly(true, true, false);
    assertThat(parts).flatExtracting(WatchResponse::getEventsList).isEqualTo(whole.getEventsList());
  }

  @Test
  void aRevisionBeyondTheMemoryOfAConnectionArrivesWholeOrInFragments() {
    for (int i = 0; i < 20; i++) {
      put("huge/" + i, "x".repeat(1_000_000));
    }
    stream.send(create(prefix("huge/").setPrevKv(true)));
    stream.next();
    long deleted = deletePrefix("huge/");

    WatchResponse whole = stream.next();
    assertThat(whole.getHeader().getRevision()).isEqualTo(deleted);
    assertThat(whole.getEventsList())
        .extracting(event -> event.getPrevKv().getValue().size())
        .hasSize(20)
        .containsOnly(1_000_000);

    stream.send(
        create(prefix("huge/").setPrevKv(true).setStartRevision(deleted).setFragment(true)));
    stream.next();
    for (int i = 0; i < 20; i++) {
      WatchResponse fragment = stream.next();
      assertThat(fragment.getEventsList().equals(List.of(whole.getEvents(i)))).isTrue();
      assertThat(fragment.getFragment()).isEqualTo(i < 19);
      if (i == 0) {
        node.run(
            Operation.newBuilder().setCompact(CompactRequest.newBuilder().setRevision(deleted)));
        stream.send(cancel(0));
      }
    }
    assertThat(show(stream.next())).isEqualTo("0 canceled");
  }

  @Test
  void aClientThatReadsLateGetsMoreThanItsConnectionMayHold() {
    int watches = 20;
    for (int i = 0; i < watches; i++) {
      stream.send(create(key("late").setPrevKv(true)));
      stream.next();
    }
    for (int i = 0; i < 12; i++) {
      put("late", "x".repeat(50_000));
    }
    stream.send(PROGRESS);

    long[] versions = new long[watches];
    for (var answer = stream.next(); answer.getWatchId() != -1; answer = stream.next()) {
      for (Event event : answer.getEventsList()) {
        int id = (int) answer.getWatchId();
        assertThat(event.getPrevKv().getVersion()).isEqualTo(versions[id]);
        assertThat(event.getKv().getVersion()).isEqualTo(++versions[id]);
      }
    }
    assertThat(versions).containsOnly(12);
  }

  private EtcdAnswers<WatchRequest, WatchResponse> open(WatchGrpc.WatchStub stub) {
    EtcdAnswers<WatchRequest, WatchResponse> answers = node.answers();
    var _ = stub.watch(answers);
    return answers;
  }

  private long put(String key, String value) {
    return node.run(TestClient.put(0, key, value)).getPut().getRevision();
  }

  private long deletePrefix(String prefix) {
    var delete = DeleteRequest.newBuilder().setKey(copyFromUtf8(prefix)).setRangeEnd(endOf(prefix));
    return node.run(Operation.newBuilder().setDelete(delete)).getDelete().getRevision();
  }

  private static WatchCreateRequest.Builder key(String key) {
    return WatchCreateRequest.newBuilder().setKey(copyFromUtf8(key));
  }

  private static WatchCreateRequest.Builder prefix(String prefix) {
    return key(prefix).setRangeEnd(endOf(prefix));
  }

  private static ByteString endOf(String prefix) {
    return copyFromUtf8(prefix + "~");
  }

  private static WatchRequest create(WatchCreateRequest.Builder request) {
    return WatchRequest.newBuilder().setCreateRequest(request).build();
  }

  private static WatchRequest cancel(long id) {
    return WatchRequest.newBuilder()
        .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(id))
        .build();
  }

  private List<String> show(int answers) {
    List<String> shown = new ArrayList<>();
    while (shown.size() < answers) {
      shown.add(show(stream.next()));
    }
    return shown;
  }

  /** In short: {@code 0 created}, {@code 0 a=2 was 1 -b}, {@code -1 at 7}. */
  private static String show(WatchResponse answer) {
    List<String> words = new ArrayList<>();
    words.add(answer.getCreated() ? "created" : "");
    words.add(answer.getCanceled() ? "canceled" : "");
    words.add(answer.getCancelReason());
    for (Event event : answer.getEventsList()) {
      String key = event.getKv().getKey().toStringUtf8();
      boolean isPut = event.getType() == Event.EventType.PUT;
      words.add(isPut ? key + "=" + event.getKv().getValue().toStringUtf8() : "-" + key);
      words.add(event.hasPrevKv() ? "was " + event.getPrevKv().getValue().toStringUtf8() : "");
    }
    words.removeIf(String::isEmpty);
    return answer.getWatchId()
        + " "
        + (words.isEmpty() ? "at " + answer.getHeader().getRevision() : String.join(" ", words));
  }
}
