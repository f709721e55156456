package dev.palisade.client.internal.engine;

import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.WatchGrant;
import dev.palisade.proto.kv.WatchItem;
import dev.palisade.proto.kv.WatchRequest;
import dev.palisade.proto.kv.WatchResponse;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the watches of a client alive. All of them share one stream to one node, which may be any
 * that serves. When the stream breaks or the node cannot continue, they move to another one, each
 * from its own {@link WatchPosition}.
 *
 * <p>Not thread-safe: calls, timers and the events of streams come on one thread.
 */
public final class WatchEngine {
  private static final int MOST_STARTS = 1_024;

  /** A node takes twice as many grants and stops together in a message. */
  private static final int MOST_GRANTS_OR_STOPS = 5_000;

  /** How long a watch waits before it asks again a node that could not take it. */
  private static final long PARKED_NANOS = 1_000_000_000;

  /** How long a node may owe a revision and send none, at first and at most. */
  private static final long FIRST_STALL_NANOS = 2_000_000_000L;

  private static final long LONGEST_STALL_NANOS = 32_000_000_000L;

  /** Many views share the requests for progress. */
  private static final long ASK_NANOS = 10_000_000;

  private final EngineSettings settings;
  private final Timers timers;
  private final RandomGenerator random;
  private final ChangeStream.Opener streams;
  private final KnownMembers members;
  private final Backoff backoff;
  private final Rejections rejections = new Rejections();

  /** Watches on no stream, in the order in which they will start. */
  private final Set<WatchCall> waiting = new LinkedHashSet<>();

  /** Watches on the current stream, by id. */
  private final TreeMap<Long, WatchCall> open = new TreeMap<>();

  private final Set<WatchCall> granting = new LinkedHashSet<>();
  private final List<Long> stopped = new ArrayList<>();
  private @Nullable Link link;
  private String lastEndpoint = "";
  private long lastId;
  private long stallNanos = FIRST_STALL_NANOS;
  private long lastStallNanos;
  private boolean pausing;
  private boolean flushing;
  private boolean closed;

  /** Connects when the first watch starts. */
  public WatchEngine(
      EngineSettings settings,
      Timers timers,
      RandomGenerator random,
      Streams nodes,
      ChangeStream.Opener streams) {
    this.settings = settings;
    this.timers = timers;
    this.random = random;
    this.streams = streams;
    members = new KnownMembers(settings, timers, nodes);
    backoff = new Backoff(random);
  }

  /** Starts a watch. */
  public void start(WatchCall watch) {
    if (closed) {
      watch.ended = true;
      watch.closed();
      return;
    }
    waiting.add(watch);
    flushSoon();
  }

  /** The owner of a watch consumed this many bytes of its changes, and can take as many more. */
  public void consumed(WatchCall watch, long bytes) {
    boolean hadRoom = watch.hasRoom();
    if (watch.consumed(bytes) && watch.id != 0) {
      granting.add(watch);
      flushSoon();
    } else if (!hadRoom && watch.hasRoom() && watch.id == 0) {
      flushSoon();
    }
  }

  /** Ends a watch; its owner gets nothing more. */
  public void stop(WatchCall watch) {
    if (!watch.ended) {
      watch.ended = true;
      if (watch.id != 0) {
        stopped.add(watch.id);
      }
      forget(watch);
      flushSoon();
    }
  }

  /**
   * Asks the node for a progress mark now, unless it was just asked. While a watch is behind, the
   * node owes that mark, but each request gets one for the other watches.
   */
  public void askForProgress() {
    Link to = link;
    long now = timers.nanoTime();
    if (to != null && !open.isEmpty() && (!to.owesProgress || now - to.askedNanos >= ASK_NANOS)) {
      to.owesProgress = true;
      to.askedNanos = now;
      to.stream.send(WatchRequest.newBuilder().setProgress(true).build());
    }
  }

  /**
   * A watch has lacked a committed revision since this time. Moves to another node if this one
   * sends no changes. The connection may only be slow, so each move doubles the patience for a
   * while.
   */
  void leaveIfStalled(long lacksSinceNanos) {
    Link from = link;
    if (from == null || !from.isOpen) {
      return;
    }
    long now = timers.nanoTime();
    if (now - lastStallNanos > 2 * LONGEST_STALL_NANOS) {
      stallNanos = FIRST_STALL_NANOS;
    }
    long waitedNanos = Math.min(now - lacksSinceNanos, now - from.lastChangeNanos);
    if (waitedNanos >= (from.isAmidRevision ? LONGEST_STALL_NANOS : stallNanos)) {
      stallNanos = Math.min(2 * stallNanos, LONGEST_STALL_NANOS);
      lastStallNanos = now;
      moveOn("the node does not deliver a committed revision");
    }
  }

  /** Ends all watches. */
  public void close() {
    closed = true;
    leave("the client was closed");
    List<WatchCall> all = List.copyOf(waiting);
    waiting.clear();
    for (WatchCall watch : all) {
      watch.ended = true;
      watch.closed();
    }
  }

  private void forget(WatchCall watch) {
    waiting.remove(watch);
    granting.remove(watch);
    open.remove(watch.id);
    watch.leftStream();
  }

  /**
   * Flushes soon, but not now: more may follow, and the engine may be in the middle of a message.
   */
  private void flushSoon() {
    if (!flushing) {
      flushing = true;
      timers.schedule(this::flush, 0);
    }
  }

  private void flush() {
    flushing = false;
    Link to = link;
    if (closed || (to == null && waiting.isEmpty())) {
      return;
    }
    if (to == null) {
      connect();
    } else if (waiting.isEmpty() && open.isEmpty()) {
      leave("no watch is left");
    } else if (to.isOpen) {
      sendTo(to);
    }
  }

  private void sendTo(Link to) {
    WatchRequest.Builder request = WatchRequest.newBuilder();
    for (Iterator<WatchCall> all = waiting.iterator(); all.hasNext(); ) {
      WatchCall watch = all.next();
      if (request.getStartCount() == MOST_STARTS) {
        flushSoon();
        break;
      }
      if (watch.hasRoom() && !watch.parked) {
        all.remove();
        request.addStart(watch.startAs(++lastId));
        open.put(watch.id, watch);
      }
    }
    for (WatchCall watch : granting.stream().limit(MOST_GRANTS_OR_STOPS).toList()) {
      granting.remove(watch);
      request.addGrant(WatchGrant.newBuilder().setWatch(watch.id).setBytes(watch.takeGrant()));
    }
    List<Long> stops = stopped.subList(0, Math.min(stopped.size(), MOST_GRANTS_OR_STOPS));
    request.addAllStop(stops);
    stops.clear();
    if (!granting.isEmpty() || !stopped.isEmpty()) {
      flushSoon();
    }
    if (request.getStartCount() + request.getGrantCount() + request.getStopCount() > 0) {
      to.stream.send(request.build());
    }
  }

  private void connect() {
    if (pausing) {
      return;
    }
    List<String> others = new ArrayList<>(members.endpoints());
    if (others.size() > 1) {
      others.remove(lastEndpoint);
    }
    lastEndpoint = others.get(random.nextInt(others.size()));
    Link opened = new Link(lastEndpoint, streams.create(lastEndpoint));
    link = opened;
    opened.stream.start(opened);
    timers.schedule(
        () -> {
          if (opened == link && !opened.isOpen) {
            moveOn("no connection within " + settings.connectMillis() + " ms");
          }
        },
        settings.connectMillis() * 1_000_000);
  }

  /** This node does not serve: tries another one after a pause. */
  private void moveOn(String reason) {
    leave(reason);
    pausing = true;
    timers.schedule(
        () -> {
          pausing = false;
          flush();
        },
        backoff.nextNanos());
  }

  /** Ends the stream; its watches wait for the next one. */
  private void leave(String reason) {
    Link left = link;
    link = null;
    if (left != null) {
      left.stream.cancel(reason);
    }
    for (WatchCall watch : open.values()) {
      watch.leftStream();
      waiting.add(watch);
    }
    open.clear();
    granting.clear();
    stopped.clear();
  }

  private void take(WatchItem item, long cluster) {
    if (item.hasProgress()) {
      long revision = item.getProgress().getRevision();
      for (long id : item.getProgress().getWatchesList()) {
        WatchCall watch = open.get(id);
        // A requested mark also names the watches to which it is no news.
        if (watch != null
            && (!item.getProgress().getRequested() || revision >= watch.position.next())) {
          watch.servedBy(cluster);
          watch.position.progressed(revision);
          watch.progressed(revision);
        }
      }
      return;
    }
    WatchCall watch = open.get(item.getWatch());
    if (watch == null) {
      return; // It was stopped.
    }
    if (!item.hasEnded()) {
      watch.servedBy(cluster);
    }
    switch (item.getItemCase()) {
      case STARTED -> {
        backoff.reset();
        watch.wasStarted = true;
        watch.position.started(item.getStarted().getFromRevision());
        watch.started(item.getStarted().getFromRevision());
      }
      case REVISION -> {
        Error why = watch.take(item.getRevision());
        if (why != null) {
          stop(watch);
          watch.refused(why);
        }
      }
      case ENDED -> ended(watch, item.getEnded());
      case PROGRESS, ITEM_NOT_SET -> {
        // The first was handled above; a later version of the protocol may have others.
      }
    }
  }

  /** A node ended the watch: some reasons hold for that node only. */
  private void ended(WatchCall watch, Error why) {
    switch (why.getCode()) {
      case NOT_LEADER, NO_QUORUM, NODE_FAILED -> moveOn(why.getMessage());
      case DEADLINE -> {
        if (open.size() == 1) {
          moveOn(why.getMessage());
        } else { // The node lacks what this watch needs, but it may serve the others.
          forget(watch);
          park(watch);
        }
      }
      case OVERLOADED -> {
        forget(watch);
        if (watch.wasStarted) {
          park(watch);
        } else {
          refuse(watch, why);
        }
      }
      default -> {
        forget(watch);
        refuse(watch, why);
      }
    }
  }

  private void park(WatchCall watch) {
    watch.parked = true;
    waiting.add(watch);
    timers.schedule(
        () -> {
          watch.parked = false;
          flushSoon();
        },
        PARKED_NANOS + random.nextLong(PARKED_NANOS));
  }

  private void refuse(WatchCall watch, Error why) {
    watch.ended = true;
    flushSoon();
    watch.refused(why);
  }

  /** One stream, and whether it has reached its node. */
  private final class Link implements ChangeStream.Listener {
    private final String endpoint;
    private final ChangeStream stream;
    private boolean isOpen;
    private boolean owesProgress;
    private long askedNanos;
    private boolean isAmidRevision;
    private long lastChangeNanos;

    Link(String endpoint, ChangeStream stream) {
      this.endpoint = endpoint;
      this.stream = stream;
    }

    @Override
    public void ready() {
      if (this == link && !isOpen) {
        isOpen = true;
        lastChangeNanos = timers.nanoTime();
        members.refresh(endpoint);
        flush();
      }
    }

    @Override
    public void received(WatchResponse response) {
      rejections.clear();
      long now = timers.nanoTime();
      for (WatchItem item : response.getItemsList()) {
        if (this != link) {
          return; // The rest is asked for again elsewhere.
        }
        owesProgress &= !item.getProgress().getRequested();
        isAmidRevision = item.getRevision().getFragment();
        lastChangeNanos = item.hasRevision() ? now : lastChangeNanos;
        take(item, response.getCluster());
      }
    }

    @Override
    public void ended(String reason) {
      if (this == link) {
        moveOn(reason);
      }
    }

    @Override
    public void rejected(String reason) {
      if (this != link) {
        return;
      }
      moveOn(reason);
      Error error = rejections.rejected(endpoint, reason, members.endpoints(), timers.nanoTime());
      if (error != null) {
        rejections.clear();
        for (WatchCall watch : List.copyOf(waiting)) {
          if (waiting.remove(watch)) { // The owner of one may stop another.
            refuse(watch, error);
          }
        }
      }
    }
  }
}
