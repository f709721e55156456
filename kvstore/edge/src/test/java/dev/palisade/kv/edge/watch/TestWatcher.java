package dev.palisade.kv.edge.watch;

import static com.google.protobuf.ByteString.copyFromUtf8;

import com.google.protobuf.ByteString;
import dev.palisade.kv.access.Proof;
import dev.palisade.kv.edge.OneNode;
import dev.palisade.kv.edge.admission.Connection;
import dev.palisade.proto.kv.WatchItem;
import dev.palisade.proto.kv.WatchRequest;
import dev.palisade.proto.kv.WatchResponse;
import dev.palisade.proto.kv.WatchStart;
import java.util.ArrayList;
import java.util.List;

/** A client with one stream of watches, which reads while the test allows it. */
public final class TestWatcher extends Connection implements WatchSink {
  public final List<WatchItem> items = new ArrayList<>();
  final List<String> events = new ArrayList<>();
  public final WatchStream stream;
  public boolean takes = true;
  boolean needsLeader = true;
  EventEncoding encoding = EventEncoding.NATIVE;

  /** Whether it stops reading after each fragment. */
  boolean pausesAtFragments;

  /** Whether it stops reading after each message, as a transport does that has a turn's bytes. */
  boolean pausesAtMessages;

  /** How often the node has asked whether it reads. */
  int polls;

  /** What one message had at most. */
  long largestMessage;

  /** Requested messages that it has not sent yet. */
  int requested;

  public TestWatcher(OneNode node) {
    this(node, Proof.NOTHING);
  }

  public TestWatcher(OneNode node, Proof proof) {
    super(node.monotonicNanos());
    node.connections.opened(this);
    stream = node.edge.watch(this, proof, this);
  }

  public void start(WatchStart.Builder... starts) {
    WatchRequest.Builder request = WatchRequest.newBuilder();
    for (WatchStart.Builder each : starts) {
      request.addStart(each);
    }
    requested--;
    stream.take(request.build());
  }

  /** Watches one key. */
  public static WatchStart.Builder key(long watch, String key, long fromRevision) {
    return WatchStart.newBuilder()
        .setWatch(watch)
        .setKey(copyFromUtf8(key))
        .setFromRevision(fromRevision);
  }

  /** Watches all keys. */
  public static WatchStart.Builder all(long watch, long fromRevision) {
    return WatchStart.newBuilder()
        .setWatch(watch)
        .setRangeEnd(ByteString.copyFrom(new byte[1]))
        .setFromRevision(fromRevision);
  }

  /** What a watch got, in short: {@code started 2}, {@code 3: a=1 -b}, {@code progress 7}. */
  public List<String> of(long watch) {
    return items.stream()
        .filter(
            item -> item.getWatch() == watch || item.getProgress().getWatchesList().contains(watch))
        .map(TestWatcher::show)
        .toList();
  }

  private static String show(WatchItem item) {
    return switch (item.getItemCase()) {
      case STARTED -> "started " + item.getStarted().getFromRevision();
      case PROGRESS -> "progress " + item.getProgress().getRevision();
      case ENDED -> "ended " + item.getEnded().getCode();
      case REVISION -> {
        StringBuilder text = new StringBuilder(item.getRevision().getRevision() + ":");
        item.getRevision()
            .getEventsList()
            .forEach(
                event ->
                    text.append(event.getDeleted() ? " -" : " ")
                        .append(event.getKv().getKey().toStringUtf8())
                        .append(
                            event.getDeleted()
                                ? ""
                                : "=" + event.getKv().getValue().substring(0, 1).toStringUtf8())
                        .append(
                            event.hasPrevious()
                                ? " was " + event.getPrevious().getValue().toStringUtf8()
                                : ""));
        yield text + (item.getRevision().getFragment() ? " …" : "");
      }
      case ITEM_NOT_SET -> "nothing";
    };
  }

  @Override
  public boolean needsLeader() {
    return needsLeader;
  }

  @Override
  public boolean isReady() {
    polls++;
    return takes;
  }

  @Override
  public EventEncoding encodingOf(long watch, long revision) {
    return encoding;
  }

  @Override
  public void joinFragments(long eventBytes) {
    events.add("join " + eventBytes);
  }

  @Override
  public void send(WatchResponse response) {
    largestMessage = Math.max(largestMessage, response.getSerializedSize());
    items.addAll(response.getItemsList());
    takes &= !pausesAtMessages;
    takes &= !(pausesAtFragments && items.getLast().getRevision().getFragment());
  }

  @Override
  public void request(int messages) {
    requested += messages;
  }

  @Override
  public void complete() {
    events.add("complete");
  }

  @Override
  public void refuse(String why) {
    events.add("refused: " + why);
  }

  @Override
  public void close(String why) {
    events.add("closed: " + why);
  }
}
