package dev.palisade.kv.edge.watch;

import dev.palisade.kv.access.Proof;
import dev.palisade.kv.edge.admission.Connection;
import dev.palisade.kv.edge.call.AnswerDelivery;
import dev.palisade.kv.edge.wire.WireErrors;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.proto.kv.ClientName;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.WatchGrant;
import dev.palisade.proto.kv.WatchItem;
import dev.palisade.proto.kv.WatchProgress;
import dev.palisade.proto.kv.WatchRequest;
import dev.palisade.proto.kv.WatchResponse;
import dev.palisade.proto.kv.WatchStart;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One client's stream of watches. It accepts changes only while the transport does, so a client
 * that does not read costs at most {@link #MOST_WAITING_BYTES} and one short revision or fragment.
 * That much for each turn is less than many writers produce, so a client that reads it quickly gets
 * several such messages in a turn, while the node has memory to spare.
 *
 * <p>Nothing comes between the fragments of a revision: they may be one message, and etcd's Go
 * client joins whatever follows a fragment. Used in turns that serve clients only.
 */
public final class WatchStream {
  /** A message ends after this many bytes, and usually the watches then wait until it is sent. */
  static final long MOST_WAITING_BYTES = 256 << 10;

  private static final long QUICK_NANOS = 1_000_000_000;

  private static final int MOST_STARTS = 1_024;
  private static final int MOST_OTHERS = 10_000;

  /** So many watches start, end or continue at once; the others when the client has read that. */
  private static final int MOST_AT_ONCE = 1_024;

  /** Fewer bytes do not show that a client reads: they may be pings. */
  private static final long LEAST_READ_BYTES = 16 << 10;

  private final Connection connection;
  private final Proof proof;
  private final WatchSink client;
  private final Watches watches;
  private final AnswerDelivery answering;

  /** By id. */
  private final TreeMap<Long, Watch> open = new TreeMap<>();

  /** Those that lack revisions until the transport takes more. */
  private final SequencedSet<Watch> blocked = new LinkedHashSet<>();

  /** Starts and ends that wait for their turn. */
  private final ArrayDeque<WatchItem> notices = new ArrayDeque<>(0);

  /** Requests that came between two fragments. */
  private final ArrayDeque<WatchRequest> deferred = new ArrayDeque<>(0);

  private List<WatchItem> items = new ArrayList<>();

  /** The watch that has got some fragments of a revision, but not the last. */
  private @Nullable Watch inFragments;

  private int currentWatches;
  private int unreadNotices;
  private long waitingBytes;
  private long sentBytes;
  private long sentNanos;

  /** Whether its client has quickly read a full message, and all messages since. */
  private boolean isQuick;

  /** Whether what it was sent counts as a full message, however few bytes it has. */
  private boolean wasCutShort;

  /** Those of the sent bytes that count as reserved, not as unread. */
  private long reservedBytes;

  /** What its connection had sent when that last counted as reading. */
  private long writtenBytes;

  /** Whether the transport has taken a message within this second. */
  private boolean hasRead;

  /** Whether a request for progress has got no mark of any kind yet. */
  private boolean hasJustAsked;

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
    if (inFragments != null) {
      deferred.add(request);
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
      hasJustAsked = true;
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
      notice(WatchItem.newBuilder().setWatch(start.getWatch()).setEnded(refusal).build());
    }
  }

  /** The transport accepts messages again. */
  public void ready() {
    if (!ended && paused && client.isReady()) {
      paused = false;
      client.request(1);
    }
    settle();
    watches.turn();
  }

  /** The revision up to which this watch was sent everything; 0 if it is behind or starts later. */
  public long progressOf(long id) {
    Watch watch = open.get(id);
    long position = watches.position();
    return watch != null && watch.isAt(position) && items.isEmpty() ? position : 0;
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
      watches.ends(this);
      List.copyOf(open.values()).forEach(watches::remove);
      watches.ended(this);
      items.clear();
      notices.clear();
      answering.memory().release(connection, waitingBytes);
      waitingBytes = 0;
      releaseSent();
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

  ClientName caller() {
    return connection.nameOf(proof, watches.policy());
  }

  /** Whether its watches end at a node that has known no leader for this long. */
  boolean needsLeader(long withoutNanos) {
    return client.needsLeader() && withoutNanos >= client.leastLeaderWaitNanos();
  }

  TreeMap<Long, Watch> open() {
    return open;
  }

  boolean wantsProgress() {
    return client.wantsProgress();
  }

  EventEncoding encodingOf(Watch watch) {
    return client.encodingOf(watch.id(), watch.next());
  }

  /** One of its watches changes its place. */
  void moved(Watch.Place from, Watch.Place to) {
    currentWatches += (to == Watch.Place.CURRENT ? 1 : 0) - (from == Watch.Place.CURRENT ? 1 : 0);
    if (to == Watch.Place.CURRENT && !blocked.isEmpty()) {
      watches.hasNews(this); // The next ones continue, even if this one got nothing.
    }
  }

  /** Whether all its watches keep up. */
  boolean isCurrent() {
    return currentWatches == open.size();
  }

  /**
   * A second has passed. Returns the first revision after this one that a watch lacks whose client
   * reads; {@link Long#MAX_VALUE} if there is none.
   */
  long firstNeededAfter(long lostRevision) {
    long first = Long.MAX_VALUE;
    if (isCurrent()) {
      return first;
    }
    // On a narrow connection, a single message can take minutes.
    boolean flows = connection.writtenBytes() - writtenBytes >= LEAST_READ_BYTES;
    writtenBytes = flows ? connection.writtenBytes() : writtenBytes;
    boolean isReady = client.isReady();
    for (Watch watch : open.values()) {
      boolean reads = (flows && !isReady) || (watch.hasWindow() && (isReady || hasRead));
      if (watch.catchesUp(reads) && watch.next() > lostRevision) {
        first = Math.min(first, watch.next());
      }
    }
    hasRead = false;
    return first;
  }

  /** Whether changes for this watch can be added now. */
  boolean canTake(Watch watch) {
    return (inFragments == watch || isClear()) && hasRoom();
  }

  /** Whether nothing must be sent before a new item. */
  private boolean isClear() {
    return inFragments == null && notices.isEmpty();
  }

  private boolean hasRoom() {
    return hasDrained()
        && (waitingBytes < MOST_WAITING_BYTES || waitingBytes < burstBytes())
        && answering.memory().hasRoom(connection, false);
  }

  /** How much it takes in one turn because its client is quick; otherwise 0. */
  long burstBytes() {
    return isQuick ? watches.burstBytes() : 0;
  }

  /**
   * A read of the store has ended before the newest revision. It counts bytes on the heap, so its
   * message is shorter than a full one.
   */
  void cutShort() {
    wasCutShort = waitingBytes > 0;
  }

  private boolean hasDrained() {
    if (ended || !client.isReady()) {
      return false;
    }
    if (sentBytes > 0) {
      // The stream is ready, so earlier messages were sent.
      isQuick =
          (isQuick || wasCutShort || sentBytes >= MOST_WAITING_BYTES)
              && watches.nowNanos() - sentNanos < QUICK_NANOS;
      wasCutShort = false;
      releaseSent();
      unreadNotices = 0;
      hasRead = true;
    }
    return true;
  }

  private void releaseSent() {
    answering.memory().release(connection, sentBytes - reservedBytes);
    if (reservedBytes > 0) {
      watches.unreserve(connection, reservedBytes);
    }
    sentBytes = 0;
    reservedBytes = 0;
  }

  /** Tells of the start or the end of a watch, before any further changes. */
  void notice(WatchItem item) {
    notices.add(item);
    addNotices();
  }

  private void addNotices() {
    while (inFragments == null && !notices.isEmpty() && unreadNotices < MOST_AT_ONCE) {
      unreadNotices++;
      add(notices.remove());
    }
  }

  void sendEnd(Watch watch, Error why) {
    // Many watches end for one reason, which they share while they wait.
    Error last = notices.isEmpty() ? why : notices.getLast().getEnded();
    WatchItem item =
        WatchItem.newBuilder().setWatch(watch.id()).setEnded(last.equals(why) ? last : why).build();
    if (inFragments == watch) {
      add(item);
      endFragments();
    } else {
      notice(item);
    }
  }

  /** The stream belongs to this watch until its last fragment. */
  void beginFragments(Watch watch, long eventBytes) {
    inFragments = watch;
    sendItems();
    if (!ended && !watch.takesFragments()) {
      client.joinFragments(eventBytes);
    }
  }

  void sendFragment(WatchItem item) {
    add(item);
    sendItems();
    boolean isJoined = inFragments != null && !inFragments.takesFragments();
    if (isJoined && watches.reserve(connection, sentBytes - reservedBytes)) {
      answering.memory().release(connection, sentBytes - reservedBytes);
      reservedBytes = sentBytes;
    }
    if (!item.getRevision().getFragment()) {
      endFragments();
    }
  }

  private void endFragments() {
    inFragments = null;
    while (!deferred.isEmpty()) {
      WatchRequest request = deferred.remove();
      answering.turns().add(() -> take(request));
    }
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
    if (!isClear() || !hasRoom()) {
      return;
    }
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
   * revision. Otherwise the watches that keep up get an ordinary mark, once for each request: the
   * reader of another may pause for any time.
   */
  boolean answerProgress(long revision) {
    boolean isNew = hasJustAsked;
    hasJustAsked = false;
    if (!isCurrent() || !isClear()) {
      if (isNew && wantsProgress()) {
        tellProgress(revision);
      }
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
    sendItems();
    settle();
    completeIfDone();
  }

  private void sendItems() {
    if (ended || items.isEmpty()) {
      return;
    }
    Watch first = open.get(items.getFirst().getWatch());
    if (first != null) {
      watches.charge(first, waitingBytes);
    }
    sentNanos = sentBytes == 0 ? watches.nowNanos() : sentNanos;
    // The rest stays among the items meanwhile, so that no mark of progress overtakes it.
    do {
      sentBytes += waitingBytes;
      waitingBytes = 0;
      int count = countOfMessage(items);
      WatchResponse response =
          WatchResponse.newBuilder()
              .addAllItems(items.subList(0, count))
              .setCluster(answering.lineage().get().identity())
              .build();
      items = new ArrayList<>(items.subList(count, items.size()));
      client.send(response);
    } while (!ended && !items.isEmpty());
  }

  private static int countOfMessage(List<WatchItem> items) {
    int count = 0;
    for (long bytes = 0; count < items.size() && bytes < MOST_WAITING_BYTES; count++) {
      bytes += items.get(count).getSerializedSize();
    }
    return count;
  }

  void block(Watch watch) {
    watch.moveTo(Watch.Place.BLOCKED);
    if (watch.hasWindow()) {
      blocked.add(watch);
      watches.unsettled(this);
    }
  }

  /** Frees what the client has read, and continues with what waited for that. */
  void settle() {
    if (!isSettled() && hasDrained()) {
      addNotices();
      if (!blocked.isEmpty() && hasRoom()) {
        unblockSome();
      }
    }
    if (!isSettled()) {
      watches.unsettled(this);
    }
  }

  private boolean isSettled() {
    return ended || (sentBytes == 0 && blocked.isEmpty() && notices.isEmpty());
  }

  private void unblockSome() {
    if (inFragments != null) {
      unblock(inFragments);
    }
    for (int i = 0; i < MOST_AT_ONCE && isClear() && !blocked.isEmpty(); i++) {
      unblock(blocked.removeFirst());
    }
  }

  private void unblock(Watch watch) {
    if (watch.place() == Watch.Place.BLOCKED && watch.hasWindow()) {
      blocked.remove(watch);
      watches.addLagging(watch);
    }
  }

  /** The watch has ended. */
  void forget(Watch watch) {
    open.remove(watch.id());
    blocked.remove(watch);
  }

  private void completeIfDone() {
    if (clientDone && open.isEmpty() && items.isEmpty() && notices.isEmpty() && !ended) {
      end();
      client.complete();
    }
  }
}
