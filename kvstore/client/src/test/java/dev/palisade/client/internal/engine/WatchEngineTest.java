package dev.palisade.client.internal.engine;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.KeyValue;
import dev.palisade.proto.kv.WatchEvent;
import dev.palisade.proto.kv.WatchGrant;
import dev.palisade.proto.kv.WatchItem;
import dev.palisade.proto.kv.WatchProgress;
import dev.palisade.proto.kv.WatchRequest;
import dev.palisade.proto.kv.WatchResponse;
import dev.palisade.proto.kv.WatchRevision;
import dev.palisade.proto.kv.WatchStart;
import dev.palisade.proto.kv.WatchStarted;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** How watches survive their streams. */
class WatchEngineTest {
  private final ManualTime time = new ManualTime();
  private final List<Stream> opened = new ArrayList<>();
  private final WatchEngine engine =
      new WatchEngine(
          new EngineSettings(List.of("a:1", "b:1"), 500, 250, 0),
          time,
          () -> 0x1234_5678_9abcL,
          new ScriptedStreams(),
          endpoint -> {
            Stream stream = new Stream(endpoint);
            opened.add(stream);
            return stream;
          });

  @Test
  void afterABrokenStreamAWatchAsksAnotherNodeForWhatFollowsTheLastRevision() {
    Watched watch = start(0);
    Stream first = opened.get(0);
    first.say(started(1, 5), revision(1, 7, 10));
    first.listener().ended("broke");
    time.passMillis(100);

    Stream second = opened.get(1);
    second.listener().ready();
    assertThat(second.endpoint).isNotEqualTo(first.endpoint);
    assertThat(second.last().getStart(0).getFromRevision()).isEqualTo(8);
    second.say(started(2, 8), revision(2, 9, 10));
    assertThat(watch.events).containsExactly("started 5", "7", "started 8", "9");
  }

  @Test
  void aRevisionCountsOnlyWithItsLastFragment() {
    Watched watch = start(7);
    WatchItem.Builder fragment = revision(1, 7, 10).toBuilder();
    fragment.getRevisionBuilder().setFragment(true);
    opened.get(0).say(fragment.build());

    Stream next = reconnect();
    assertThat(next.last().getStart(0).getFromRevision()).isEqualTo(7);
    next.say(fragment.setWatch(2).build(), revision(2, 7, 10));

    assertThat(watch.events).containsExactly("7");
    assertThat(watch.changes).isEqualTo(2);
  }

  @Test
  void aRevisionBeyondTheHeapEndsOnlyItsWatch() {
    Watched wide = start(7);
    Watched other = another();
    WatchItem.Builder fragment = revision(1, 7, 600_000).toBuilder();
    fragment.getRevisionBuilder().setFragment(true);

    opened.get(0).say(fragment.build(), fragment.build(), revision(1, 7, 1), revision(2, 7, 1));
    time.passMillis(1);

    assertThat(wide.events).containsExactly("refused COMPACTED");
    assertThat(other.events).containsExactly("7");
    assertThat(opened.get(0).last().getStopList()).containsExactly(1L);
  }

  @Test
  void moreStopsThanAMessageTakesAreSentInSeveral() {
    start(1);
    List<Watched> many = new ArrayList<>();
    while (many.size() <= 10_000) {
      many.add(another());
    }
    opened.get(0).requests.clear();

    many.forEach(engine::stop);
    time.passMillis(1);

    assertThat(opened.get(0).requests)
        .extracting(WatchRequest::getStopCount)
        .containsExactly(5_000, 5_000, 1);
  }

  @Test
  void oneRequestForProgressIsUnderWayAndAnOldMarkIsNoNews() {
    Watched watch = start(3);
    Stream stream = opened.get(0);
    stream.requests.clear();
    engine.askForProgress();
    engine.askForProgress();
    assertThat(stream.requests).extracting(WatchRequest::getProgress).containsExactly(true);

    WatchItem.Builder answer = progress(2, 1).toBuilder();
    answer.getProgressBuilder().setRequested(true);
    stream.say(answer.build());
    engine.askForProgress();

    assertThat(stream.requests).hasSize(2);
    assertThat(watch.events).isEmpty();
  }

  @Test
  void aStalledNodeIsLeftButASlowOneGetsMoreTime() {
    start(7);
    assertThat(secondsUntilItLeaves()).isEqualTo(2);
    assertThat(secondsUntilItLeaves()).isEqualTo(4);
    WatchItem.Builder fragment = revision(3, 7, 10).toBuilder();
    fragment.getRevisionBuilder().setFragment(true);
    opened.get(2).say(fragment.build());
    assertThat(secondsUntilItLeaves()).isEqualTo(32);
    time.passMillis(65_000);
    assertThat(secondsUntilItLeaves()).isEqualTo(2);
  }

  private long secondsUntilItLeaves() {
    long since = time.nanoTime();
    int streams = opened.size();
    for (int step = 0; step < 1_000 && opened.size() == streams; step++) {
      time.passMillis(100);
      engine.leaveIfStalled(since);
    }
    opened.get(streams).listener().ready();
    return (time.nanoTime() - since) / 1_000_000_000;
  }

  @Test
  void progressCountsAsSeen() {
    start(3);
    opened.get(0).say(started(1, 3), progress(20, 1));
    opened.get(0).listener().ended("broke");
    time.passMillis(100);
    opened.get(1).listener().ready();

    assertThat(opened.get(1).last().getStart(0).getFromRevision()).isEqualTo(21);
  }

  @Test
  void aNodeThatCannotContinueIsLeftAndNothingAfterItsRefusalCounts() {
    Watched watch = start(1);
    opened.get(0).say(started(1, 1), ended(1, ErrorCode.NODE_FAILED), revision(1, 4, 10));
    time.passMillis(100);
    opened.get(1).listener().ready();

    assertThat(opened.get(0).cancelled).isTrue();
    assertThat(opened.get(1).last().getStart(0).getFromRevision()).isEqualTo(1);
    assertThat(watch.events).containsExactly("started 1");
  }

  @Test
  void aWatchThatANodeCannotStartYetAsksAgainAndLeavesTheOthersThere() {
    Watched old = start(1);
    Stream stream = opened.get(0);
    stream.say(started(1, 1));
    Watched late = new Watched(WatchStart.getDefaultInstance());
    engine.start(late);
    time.passMillis(1);
    stream.say(ended(2, ErrorCode.DEADLINE));
    assertThat(stream.cancelled).isFalse();

    time.passMillis(2_500);
    stream.say(revision(1, 4, 10), started(3, 5));

    assertThat(opened).hasSize(1);
    assertThat(old.events).containsExactly("started 1", "4");
    assertThat(late.events).containsExactly("started 5");
  }

  @Test
  void aWatchThatIsAloneOnANodeThatCannotStartItYetAsksAnotherNode() {
    Watched watch = start(1);
    opened.get(0).say(ended(1, ErrorCode.DEADLINE));
    time.passMillis(100);
    opened.get(1).listener().ready();
    opened.get(1).say(started(2, 1));

    assertThat(opened.get(1).endpoint).isNotEqualTo(opened.get(0).endpoint);
    assertThat(watch.events).containsExactly("started 1");
  }

  @Test
  void aWatchWhoseChangesAreGoneEnds() {
    Watched watch = start(1);
    opened.get(0).say(ended(1, ErrorCode.COMPACTED));
    time.passMillis(100);

    assertThat(watch.events).containsExactly("refused COMPACTED");
    assertThat(opened).as("nothing is left to ask for").hasSize(1);
    assertThat(opened.get(0).cancelled).isTrue();
  }

  @Test
  void aWatchWhoseChangesWereCompactedWhileItWasCutOffIsTold() {
    Watched watch = start(1);
    opened.get(0).say(started(1, 1), revision(1, 4, 10));
    opened.get(0).listener().ended("the network failed");
    time.passMillis(3_600_000);
    assertThat(opened).as("an hour of attempts").hasSizeGreaterThan(100);

    Stream reached = opened.get(opened.size() - 1);
    reached.listener().ready();
    long id = reached.last().getStart(0).getWatch();
    assertThat(reached.last().getStart(0).getFromRevision()).isEqualTo(5);
    reached.say(ended(id, ErrorCode.COMPACTED));
    assertThat(watch.events).containsExactly("started 1", "4", "refused COMPACTED");
  }

  @Test
  void theNodeIsGrantedOnlyWhatTheOwnerConsumed() {
    Watched watch = start(1);
    Stream stream = opened.get(0);
    assertThat(stream.last().getStart(0).getWindowBytes()).isEqualTo(WatchCall.WINDOW_BYTES);
    WatchItem large = revision(1, 4, 300_000);
    stream.say(started(1, 1), large);
    time.passMillis(100);
    assertThat(stream.requests).as("nothing was consumed").hasSize(1);

    int bytes = large.getRevision().getSerializedSize();
    engine.consumed(watch, bytes);
    time.passMillis(100);
    assertThat(stream.last().getGrantList())
        .containsExactly(WatchGrant.newBuilder().setWatch(1).setBytes(bytes).build());
  }

  @Test
  void aWatchWhoseOwnerConsumesNothingDoesNotStartAgainElsewhere() {
    Watched watch = start(1);
    WatchItem large = revision(1, 4, 300_000);
    opened.get(0).say(started(1, 1), large);
    opened.get(0).listener().ended("broke");
    time.passMillis(100);
    opened.get(1).listener().ready();
    assertThat(opened.get(1).requests).isEmpty();

    engine.consumed(watch, large.getRevision().getSerializedSize());
    time.passMillis(100);
    assertThat(opened.get(1).last().getStart(0).getFromRevision()).isEqualTo(5);
  }

  @Test
  void aWatchFromNowOnContinuesWhereItsFirstNodeStartedIt() {
    Watched watch = start(0);
    opened.get(0).say(started(1, 5));

    assertThat(reconnect().last().getStart(0).getFromRevision()).isEqualTo(5);
    opened.get(1).say(progress(9, 2));
    assertThat(watch.events).containsExactly("started 5", "progress 9");
  }

  @Test
  void theNextNodeGetsTheRoomThatIsLeftAndNoGrantOfTheEarlierStream() {
    Watched watch = start(1);
    WatchItem large = revision(1, 4, 200_000);
    opened.get(0).say(started(1, 1), large);
    engine.consumed(watch, 100_000);

    reconnect();

    long held = large.getRevision().getSerializedSize() - 100_000;
    assertThat(opened.get(1).last().getStart(0).getWindowBytes())
        .isEqualTo(WatchCall.WINDOW_BYTES - held);
    assertThat(opened.get(1).last().getGrantList()).isEmpty();
  }

  @Test
  void consumedBytesAreGrantedOnceAQuarterOfTheWindowIsFreeAndOnlyOnce() {
    Watched watch = start(1);
    Stream stream = opened.get(0);
    stream.say(started(1, 1), revision(1, 4, 200_000));
    engine.consumed(watch, WatchCall.WINDOW_BYTES / 4 - 1);
    time.passMillis(1);
    assertThat(stream.requests).hasSize(1);

    engine.consumed(watch, 1);
    time.passMillis(1);
    assertThat(stream.last().getGrant(0).getBytes()).isEqualTo(WatchCall.WINDOW_BYTES / 4);

    another();
    assertThat(stream.last().getGrantList()).isEmpty();
  }

  @Test
  void aWatchThatIsStoppedGetsNothingMoreAndItsNodeIsToldOnce() {
    Watched stopped = start(1);
    Watched other = another();
    Stream stream = opened.get(0);

    engine.stop(stopped);
    stream.say(revision(1, 4, 10), progress(5, 1));
    time.passMillis(1);

    assertThat(stopped.events).isEmpty();
    assertThat(stream.last().getStopList()).containsExactly(1L);
    Watched third = another();
    assertThat(stream.last().getStopList()).isEmpty();
    engine.stop(other);
    engine.stop(third);
    time.passMillis(1);
    assertThat(stream.cancelled).as("no watch is left").isTrue();
  }

  @Test
  void anOverloadedNodeRefusesANewWatchAndOnlyDelaysOneThatHasRun() {
    Watched old = start(1);
    opened.get(0).say(started(1, 1), revision(1, 4, 10));
    Stream next = reconnect();
    Watched fresh = another();

    next.say(ended(2, ErrorCode.OVERLOADED), ended(3, ErrorCode.OVERLOADED));
    time.passMillis(999);
    assertThat(next.requests).hasSize(2);
    time.passMillis(1_001);

    assertThat(fresh.events).containsExactly("refused OVERLOADED");
    assertThat(next.last().getStartList())
        .extracting(WatchStart::getFromRevision)
        .containsExactly(5L);
    next.say(revision(2, 5, 10), revision(4, 5, 10));
    assertThat(old.events).containsExactly("started 1", "4", "5");
  }

  @Test
  void moreWatchesThanAMessageTakesAllStartAgain() {
    start(1);
    for (int i = 0; i < 1_024; i++) {
      another();
    }

    Stream next = reconnect();
    time.passMillis(1);

    assertThat(next.requests).extracting(WatchRequest::getStartCount).containsExactly(1_024, 1);
  }

  @Test
  void closingEndsRunningWatchesAndLaterOnes() {
    Watched running = start(1);

    engine.close();

    assertThat(running.events).containsExactly("closed");
    assertThat(another().events).containsExactly("closed");
    assertThat(opened).singleElement().matches(stream -> stream.cancelled);
  }

  private Watched another() {
    Watched watch = new Watched(WatchStart.getDefaultInstance());
    engine.start(watch);
    time.passMillis(1);
    return watch;
  }

  private Stream reconnect() {
    opened.get(0).listener().ended("broke");
    time.passMillis(100);
    opened.get(1).listener().ready();
    return opened.get(1);
  }

  private Watched start(long fromRevision) {
    Watched watch = new Watched(WatchStart.newBuilder().setFromRevision(fromRevision).build());
    engine.start(watch);
    time.passMillis(1);
    opened.get(0).listener().ready();
    return watch;
  }

  private static WatchItem started(long watch, long from) {
    return WatchItem.newBuilder()
        .setWatch(watch)
        .setStarted(WatchStarted.newBuilder().setFromRevision(from))
        .build();
  }

  private static WatchItem revision(long watch, long revision, int valueBytes) {
    KeyValue kv = KeyValue.newBuilder().setValue(ByteString.copyFrom(new byte[valueBytes])).build();
    return WatchItem.newBuilder()
        .setWatch(watch)
        .setRevision(
            WatchRevision.newBuilder()
                .setRevision(revision)
                .addEvents(WatchEvent.newBuilder().setKv(kv)))
        .build();
  }

  private static WatchItem progress(long revision, long watch) {
    return WatchItem.newBuilder()
        .setProgress(WatchProgress.newBuilder().setRevision(revision).addWatches(watch))
        .build();
  }

  private static WatchItem ended(long watch, ErrorCode code) {
    return WatchItem.newBuilder()
        .setWatch(watch)
        .setEnded(Error.newBuilder().setCode(code))
        .build();
  }

  private static final class Watched extends WatchCall {
    final List<String> events = new ArrayList<>();

    int changes;

    Watched(WatchStart start) {
      super(start);
    }

    @Override
    protected long mostRevisionBytes() {
      return 1 << 20;
    }

    @Override
    protected void started(long fromRevision) {
      events.add("started " + fromRevision);
    }

    @Override
    protected void received(WatchRevision revision) {
      changes += revision.getEventsCount();
      events.add(String.valueOf(revision.getRevision()));
    }

    @Override
    protected void progressed(long revision) {
      events.add("progress " + revision);
    }

    @Override
    protected void refused(Error why) {
      events.add("refused " + why.getCode());
    }

    @Override
    protected void closed() {
      events.add("closed");
    }
  }

  private static final class Stream implements ChangeStream {
    final String endpoint;
    final List<WatchRequest> requests = new ArrayList<>();
    boolean cancelled;
    private @Nullable Listener listener;

    Stream(String endpoint) {
      this.endpoint = endpoint;
    }

    Listener listener() {
      return Objects.requireNonNull(listener);
    }

    WatchRequest last() {
      return requests.get(requests.size() - 1);
    }

    void say(WatchItem... items) {
      listener().received(WatchResponse.newBuilder().addAllItems(List.of(items)).build());
    }

    @Override
    public void start(Listener events) {
      listener = events;
    }

    @Override
    public void send(WatchRequest request) {
      requests.add(request);
    }

    @Override
    public void cancel(String reason) {
      cancelled = true;
    }
  }
}
