package dev.palisade.kv.edge.watch;

import dev.palisade.kv.access.Proof;
import dev.palisade.kv.edge.admission.Connection;
import dev.palisade.kv.edge.call.AnswerDelivery;
import dev.palisade.kv.edge.wire.WireErrors;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.WatchGrant;
import dev.palisade.proto.kv.WatchItem;
import dev.palisade.proto.kv.WatchProgress;
import dev.palisade.proto.kv.WatchRequest;
import dev.palisade.proto.kv.WatchResponse;
import dev.palisade.proto.kv.WatchStart;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;

/**
 * One client's stream of watches. It accepts changes only while the transport does, so a client
 * that does not read costs at most {@link #MOST_WAITING_BYTES} and one revision. Used in turns that
 * serve clients only.
 */
public final class WatchStream {
  /** After this many bytes in one turn, the watches wait until the transport has sent them. */
  static final long MOST_WAITING_BYTES = 256 << 10;

  private static final int MOST_STARTS = 1_024;
  private static final int MOST_OTHERS = 10_000;

  private final Connection connection;
  private final Proof proof;
  private final WatchSink client;
  private final Watches watches;
  private final AnswerDelivery answering;

  /** By id. */
  private final TreeMap<Long, Watch> open = new TreeMap<>();

  /** Those that lack revisions until the client takes more. */
  private final Set<Watch> blocked = new LinkedHashSet<>();

  private final List<WatchItem> items = new ArrayList<>();
  private long waitingBytes;
  private long sentBytes;
  private boolean paused;
  private boolean clientDone;
  private boolean ended;

  public WatchStream(
      Connection connection,
      Proof proof,
      WatchSink client,
      Watches watches,
      AnswerDelivery answering) {
    this.connection = connection;
    this.proof = proof;
    this.client = client;
    this.watches = watches;
    this.answering = answering;
    watches.opened(this);
    client.request(1);
  }

  /** A message of the client arrived. */
  public void take(WatchRequest request) {
    if (ended) {
      return;
    }
    int others = request.getGrantCount() + request.getStopCount();
    if (request.getStartCount() > MOST_STARTS || others > MOST_OTHERS) {
      end();
      client.refuse(
          "a message with %,d starts and %,d grants and stops exceeds %,d or %,d; send smaller ones"
              .formatted(request.getStartCount(), others, MOST_STARTS, MOST_OTHERS));
      return;
    }
    request.getStartList().forEach(this::start);
    for (WatchGrant grant : request.getGrantList()) {
      Watch watch = open.get(grant.getWatch());
      if (watch != null && grant.getBytes() > 0) {
        watch.grant(grant.getBytes());
        unblock(watch);
      }
    }
    for (long id : request.getStopList()) {
      Watch watch = open.get(id);
      if (watch != null) {
        watches.remove(watch);
      }
    }
    if (request.getProgress()) {
      watches.asksForProgress(this);
    }
    watches.turn();
    completeIfDone();
    askForMore();
  }

  private void start(WatchStart start) {
    Error refusal;
    try {
      if (start.getWatch() == 0 || open.containsKey(start.getWatch())) {
        throw new IllegalArgumentException(
            "watch %d cannot start: choose an id of at least 1 that is not in use"
                .formatted(start.getWatch()));
      }
      Watch watch = WireWatches.watch(start, this);
      Limits.Breach breach = WireWatches.breachOf(watch);
      refusal = breach == null ? watches.start(watch) : WireErrors.of(breach);
    } catch (IllegalArgumentException invalid) {
      refusal = WireErrors.invalid(String.valueOf(invalid.getMessage()));
    }
    if (refusal != null) {
      add(WatchItem.newBuilder().setWatch(start.getWatch()).setEnded(refusal).build());
    }
  }

  /** The transport accepts messages again. */
  public void ready() {
    if (!ended && paused && client.isReady()) {
      paused = false;
      client.request(1);
    }
    unblockAll();
    watches.turn();
  }

  /** The client sends nothing more; its watches continue. */
  public void clientDone() {
    clientDone = true;
    completeIfDone();
  }

  /** The stream ended or broke. */
  public void end() {
    if (!ended) {
      ended = true;
      List.copyOf(open.values()).forEach(watches::remove);
      watches.ended(this);
      items.clear();
      answering.memory().release(connection, waitingBytes + sentBytes);
      waitingBytes = 0;
      sentBytes = 0;
    }
  }

  /** Asks for the next message, unless the client does not read what it gets. */
  private void askForMore() {
    if (!ended && client.isReady()) {
      client.request(1);
    } else {
      paused = true;
    }
  }

  Connection connection() {
    return connection;
  }

  /** What its client has shown to prove who it is. */
  Proof proof() {
    return proof;
  }

  boolean needsLeader() {
    return client.needsLeader();
  }

  TreeMap<Long, Watch> open() {
    return open;
  }

  /** Whether changes can be added now. */
  boolean canTake() {
    if (ended || !client.isReady()) {
      return false;
    }
    // The stream is ready, so earlier messages were sent.
    answering.memory().release(connection, sentBytes);
    sentBytes = 0;
    return waitingBytes < MOST_WAITING_BYTES && answering.memory().hasRoom(connection, false);
  }

  /** Adds to the next message, whether or not the client reads. */
  void add(WatchItem item) {
    if (!ended) {
      long bytes = item.getSerializedSize();
      items.add(item);
      waitingBytes += bytes;
      answering.memory().hold(connection, bytes);
      watches.hasNews(this);
    }
  }

  /** Tells the client which of its watches have everything up to this revision. */
  void tellProgress(long revision) {
    WatchProgress.Builder progress = WatchProgress.newBuilder().setRevision(revision);
    for (Watch watch : open.values()) {
      if (watch.mustTell(revision)) {
        watch.told(revision);
        progress.addWatches(watch.id());
      }
    }
    if (progress.getWatchesCount() > 0) {
      add(WatchItem.newBuilder().setProgress(progress).build());
    }
  }

  /**
   * Answers a request for progress, and returns true, if no watch lacks anything up to this
   * revision.
   */
  boolean answerProgress(long revision) {
    if (open.values().stream().anyMatch(watch -> watch.place() != Watch.Place.CURRENT)) {
      return false;
    }
    WatchProgress.Builder progress =
        WatchProgress.newBuilder().setRevision(revision).setRequested(true);
    for (Watch watch : open.values()) {
      if (watch.next() <= revision + 1) {
        watch.told(revision);
        progress.addWatches(watch.id());
      }
    }
    add(WatchItem.newBuilder().setProgress(progress).build());
    return true;
  }

  /** Sends what was added in this turn. */
  void flush() {
    if (!ended && !items.isEmpty()) {
      WatchResponse response =
          WatchResponse.newBuilder()
              .addAllItems(items)
              .setCluster(answering.lineage().get().identity())
              .build();
      items.clear();
      sentBytes += waitingBytes;
      waitingBytes = 0;
      client.send(response);
      unblockAll();
    }
    completeIfDone();
  }

  void block(Watch watch) {
    watch.moveTo(Watch.Place.BLOCKED);
    blocked.add(watch);
  }

  /** Lets the watches continue for which the client has room. */
  void unblockAll() {
    if ((sentBytes > 0 || !blocked.isEmpty()) && canTake()) {
      List.copyOf(blocked).forEach(this::unblock);
    }
  }

  private void unblock(Watch watch) {
    if (watch.hasWindow() && blocked.remove(watch)) {
      watches.addLagging(watch);
    }
  }

  /** The watch has ended. */
  void forget(Watch watch) {
    open.remove(watch.id());
    blocked.remove(watch);
  }

  private void completeIfDone() {
    if (clientDone && open.isEmpty() && items.isEmpty() && !ended) {
      end();
      client.complete();
    }
  }
}
