package dev.palisade.raft.transport;

import dev.palisade.proto.raft.PeerFrame;
import dev.palisade.proto.raft.PeerGrpc;
import dev.palisade.raft.DurationCounts;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.core.Message;
import dev.palisade.raft.detect.LinkErrors;
import dev.palisade.raft.detect.LinkErrors.Cause;
import dev.palisade.raft.jobs.Worker;
import dev.palisade.raft.log.Wal;
import dev.palisade.raft.log.format.EntryBatch;
import dev.palisade.raft.replica.roster.RosterMessage;
import dev.palisade.raft.replica.spi.TracedEntry;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One stream to one peer, for one kind of message. While the stream accepts messages, the calling
 * thread sends them; otherwise they wait until gRPC reports the stream as ready, and its thread
 * sends them. Bytes that are only on disk are read on a separate thread. If the stream is down or
 * too much is waiting, the message is dropped: Raft sends it again. Thread-safe; never blocks a
 * sender.
 */
final class PeerLink {
  /** Which of the streams. */
  enum Kind {
    REPLICATE,
    HEARTBEAT,
    CALLS
  }

  /**
   * The common parts of links.
   *
   * @param broken gets the peer when an open link to it ends, unless this node ended it; called
   *     with the link's lock held, so it must not wait
   */
  record Shared(
      LinkIdentity identity,
      Wal wal,
      Worker timer,
      CatchUpReads catchUp,
      Consumer<NodeId> broken,
      long greetingMillis) {}

  private static final Logger LOG = LoggerFactory.getLogger(PeerLink.class);

  /** Messages that may wait for the stream. They hold ids, no bytes. */
  static final int MAX_WAITING = 1024;

  /** A connection stays for so many times as long as it took to open, however silent its peer. */
  private static final int LEAST_USE = 4;

  private static final EntryBatch NO_ENTRIES = EntryBatch.none(1);

  private final NodeId peer;
  private final Kind kind;
  private final ManagedChannel channel;
  private final Shared shared;
  private final ArrayDeque<Message> waiting = new ArrayDeque<>();
  private final TraceNotes notes = new TraceNotes();
  private final AtomicLong dropped = new AtomicLong();
  private final LinkAttempts attempts;
  private final RoundTrips roundTrips = new RoundTrips();

  /** Null while there is no stream with a greeting. */
  private @Nullable ClientCallStreamObserver<PeerFrame> open;

  /** When that stream was opened, or when the last one ended. */
  private long changedNanos = System.nanoTime();

  /** The latest stream, with or without a greeting; events of older ones are ignored. */
  private @Nullable Stream current;

  /** Runs with this link's lock held, so it must not wait. */
  private volatile Runnable whenReady = () -> {};

  private final AtomicLong framesHeard = new AtomicLong();

  private @Nullable Future<?> nextAttempt;
  private boolean readingDisk;
  private boolean closed;

  /** Why there is no link; empty while there is one. */
  private String failure = "";

  private PortAnswer lastAnswer = PortAnswer.NONE;

  PeerLink(NodeId peer, Kind kind, ManagedChannel channel, Shared shared) {
    this.peer = peer;
    this.kind = kind;
    this.channel = channel;
    this.shared = shared;
    attempts = new LinkAttempts(shared.greetingMillis());
  }

  synchronized void connect() {
    if (closed || current != null) {
      return;
    }
    Stream stream = new Stream();
    current = stream;
    shared
        .timer()
        .schedule(() -> resetUngreeted(stream), attempts.greetingMillis(), TimeUnit.MILLISECONDS);
    try {
      // Each stream has its own connection. After a failed attempt, a channel answers each call
      // with that failure until an attempt succeeds, even while the next attempt hangs forever.
      channel.enterIdle();
      PeerGrpc.PeerStub stub = PeerGrpc.newStub(channel);
      switch (kind) {
        case REPLICATE, CALLS -> stub.replicate(stream);
        case HEARTBEAT -> stub.heartbeat(stream);
      }
    } catch (RuntimeException e) {
      // gRPC throws if a call starts while the channel enters idle on another thread.
      LOG.info("could not open a link to {}: {}; trying again", peer, e.toString());
      ended(stream, e.toString()); // Catch everything: a link that ends is opened again.
    }
  }

  /**
   * The peer has connected to this node. If its port was closed, it has just started, and would get
   * no answer until the pause before the next attempt is over.
   */
  synchronized void peerIsUp() {
    Future<?> paused = nextAttempt;
    if (!closed && paused != null && errors().cause() == Cause.REFUSED && paused.cancel(false)) {
      shared.timer().execute(this::connect);
    }
  }

  private void resetUngreeted(Stream stream) {
    String reason;
    synchronized (this) {
      if (closed || stream != current || open != null) {
        return;
      }
      reason = "no greeting for " + attempts.greetingMillis() + " ms";
      attempts.wasNotGreeted();
      ended(stream, reason);
    }
    stream.cancel(reason);
  }

  synchronized void send(Message message) {
    if (open == null || waiting.size() >= MAX_WAITING) {
      dropped.incrementAndGet();
      return;
    }
    waiting.addLast(message);
    drain();
    if (kind == Kind.HEARTBEAT && message instanceof Message.Heartbeat) {
      roundTrips.sent(System.nanoTime());
    }
  }

  /** The peer answered a heartbeat. */
  void answered() {
    roundTrips.answered(System.nanoTime());
  }

  /** How long the peer takes to answer heartbeats. */
  DurationCounts roundTrips() {
    return roundTrips.counts();
  }

  /** How many messages were not sent, because there was no link or too many waited. */
  long dropped() {
    return dropped.get();
  }

  LinkErrors errors() {
    return attempts.errors();
  }

  /** To the open stream, or else to the last one that ended. */
  synchronized PortAnswer portAnswer() {
    return open == null ? lastAnswer : PortAnswer.UNDERSTOOD;
  }

  synchronized int waiting() {
    return waiting.size();
  }

  /** Tells the peer with the next Append. */
  synchronized void trace(TracedEntry entry) {
    if (open != null) {
      notes.add(entry);
    }
  }

  void send(RosterMessage message) {
    send(RosterCodec.encode(message));
  }

  /** Sends this at once, or drops it if the stream accepts nothing now. */
  synchronized void send(PeerFrame frame) {
    if (open != null && open.isReady()) {
      write(open, frame);
    }
  }

  /** Whether the stream accepts a frame now; if not, {@link #whenReady} says when it does. */
  synchronized boolean isReady() {
    return open != null && open.isReady();
  }

  void whenReady(Runnable listener) {
    whenReady = listener;
  }

  /** Sends this even if the stream is not ready; drops it if there is no stream. */
  synchronized void sendInAnyCase(PeerFrame frame) {
    if (open != null) {
      write(open, frame);
    }
  }

  /** How many frames the peer has sent on the streams of this link, greetings included. */
  long framesHeard() {
    return framesHeard.get();
  }

  /**
   * Whether it was sent. If the network has no memory for it, the link is replaced and the caller
   * continues. This is direct memory: a node that runs out of heap ends.
   */
  private boolean write(ClientCallStreamObserver<PeerFrame> stream, PeerFrame frame) {
    try {
      stream.onNext(frame.hasAppend() ? notes.attachTo(frame) : frame);
      return true;
    } catch (OutOfMemoryError e) {
      Stream failed = current;
      if (failed != null) {
        ended(failed, "no memory to send: " + e.getMessage());
      }
      return false;
    }
  }

  /**
   * Reconnects, unless the current connection is younger than this: the peer was silent for too
   * long, but the unanswered messages may have gone over an earlier connection.
   *
   * @return whether it ended a connection
   */
  boolean reset(long leastAgeNanos, String reason) {
    Stream stream;
    synchronized (this) {
      stream = current;
      if (stream == null
          || !hasRepaidOpening()
          || System.nanoTime() - changedNanos < leastAgeNanos) {
        return false;
      }
      ended(stream, reason); // This comes first: nothing may be sent on a cancelled stream.
    }
    stream.cancel(reason);
    return true;
  }

  /** Whether there is a connection that has had its {@link #LEAST_USE}. */
  synchronized boolean hasRepaidOpening() {
    return open != null
        && current != null
        && System.nanoTime() - changedNanos >= LEAST_USE * (changedNanos - current.begunNanos);
  }

  /** For how long there has been no stream with a greeting; 0 while there is one. */
  synchronized long downNanos() {
    return open == null ? Math.max(1, System.nanoTime() - changedNanos) : 0;
  }

  /** Explains why a peer is silent: how long the link has been up or down, and why it is down. */
  synchronized String state() {
    long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - changedNanos);
    if (open != null) {
      return "linked for " + millis + " ms, " + waiting.size() + " waiting";
    }
    return "no link for " + millis + " ms" + (failure.isEmpty() ? "" : " (" + failure + ")");
  }

  void close() {
    Stream stream;
    synchronized (this) {
      closed = true;
      stream = current;
      drop();
    }
    if (stream != null) {
      stream.cancel("closed");
    }
    channel.shutdownNow();
  }

  private void drain() {
    ClientCallStreamObserver<PeerFrame> stream = open;
    while (stream != null && !readingDisk && stream.isReady() && !waiting.isEmpty()) {
      Message message = waiting.removeFirst();
      if (!(message instanceof Message.Append append) || append.entries().isEmpty()) {
        if (!write(stream, MessageCodec.encode(message, NO_ENTRIES))) {
          return;
        }
        continue;
      }
      Optional<EntryBatch> recent = shared.wal().readRecent(append.entries());
      if (recent.isPresent()) {
        if (!write(stream, MessageCodec.encode(append, recent.get()))) {
          return;
        }
      } else {
        readingDisk = true;
        shared.catchUp().run(() -> sendFromDisk(stream, append));
      }
    }
  }

  /** The messages after it stay in order. */
  private void sendFromDisk(ClientCallStreamObserver<PeerFrame> stream, Message.Append append) {
    Optional<EntryBatch> entries = Optional.empty();
    try {
      entries = shared.wal().read(append.entries());
    } catch (IOException e) {
      LOG.error("cannot read {} from the log for {}: {}", append.entries(), peer, e.getMessage());
    } finally {
      sendRead(stream, append, entries);
    }
  }

  private synchronized void sendRead(
      ClientCallStreamObserver<PeerFrame> stream,
      Message.Append append,
      Optional<EntryBatch> entries) {
    readingDisk = false;
    if (open == stream && entries.isPresent()) {
      write(stream, MessageCodec.encode(append, entries.get()));
    }
    drain();
  }

  private synchronized void greeted(Stream stream, PeerFrame first) {
    if (stream != current || open != null) {
      return;
    }
    String defect = shared.identity().defectOf(first);
    if (defect == null && first.getHello().getFrom() != peer.value()) {
      defect = "n" + first.getHello().getFrom() + " answers in place of " + peer;
    }
    if (defect != null) {
      stream.cancel(defect); // Its end triggers the next attempt.
      return;
    }
    open = stream.requests;
    changedNanos = System.nanoTime();
    attempts.succeeded();
    if (kind == Kind.REPLICATE) {
      LOG.info("linked to {}", peer);
    }
    failure = "";
    whenReady.run();
  }

  private synchronized void ready(Stream stream) {
    if (stream == current) {
      drain();
      whenReady.run();
    }
  }

  /** The peer or the network ended the stream. */
  private synchronized void broke(Stream stream, String reason) {
    boolean wasOpen = stream == current && open != null;
    ended(stream, reason);
    if (wasOpen && !closed) {
      shared.broken().accept(peer);
    }
  }

  private synchronized void ended(Stream stream, String reason) {
    if (stream != current) {
      return;
    }
    if (open != null) {
      changedNanos = System.nanoTime();
    }
    drop();
    if (closed) {
      return;
    }
    if (kind == Kind.REPLICATE && !reason.equals(failure)) {
      LOG.info("no link to {}: {}", peer, reason);
    }
    failure = reason;
    lastAnswer = stream.answer;
    long delay = attempts.failed(stream.cause);
    nextAttempt = shared.timer().schedule(this::connect, delay, TimeUnit.MILLISECONDS);
  }

  private void drop() {
    current = null;
    open = null;
    waiting.clear();
  }

  /** One stream of this link, from its opening to its end. */
  private final class Stream implements ClientResponseObserver<PeerFrame, PeerFrame> {
    private final long begunNanos = System.nanoTime();
    private @Nullable ClientCallStreamObserver<PeerFrame> requests;
    private volatile Cause cause = Cause.OTHER;
    private volatile PortAnswer answer = PortAnswer.NONE;

    @Override
    public void beforeStart(ClientCallStreamObserver<PeerFrame> requestStream) {
      requests = requestStream;
      requestStream.setOnReadyHandler(this::onReady);
    }

    @Override
    public void onNext(PeerFrame frame) {
      framesHeard.incrementAndGet();
      greeted(this, frame);
    }

    @Override
    public void onError(Throwable error) {
      cause = LinkAttempts.causeOf(error);
      if (answer == PortAnswer.NONE) {
        answer = PortAnswer.of(error);
      }
      Status status = Status.fromThrowable(error);
      String description = status.getDescription();
      broke(this, description == null ? status.getCode().toString() : description);
    }

    @Override
    public void onCompleted() {
      broke(this, "the peer ended the stream");
    }

    void cancel(String reason) {
      ClientCallStreamObserver<PeerFrame> stream = requests;
      if (stream != null) {
        stream.cancel(reason, null);
      }
    }

    private boolean saidHello;

    private void onReady() {
      ClientCallStreamObserver<PeerFrame> stream = requests;
      if (!saidHello && stream != null) {
        saidHello = true;
        answer = PortAnswer.UNDERSTOOD;
        stream.onNext(shared.identity().helloTo(peer.value()));
      }
      ready(this);
    }
  }
}
