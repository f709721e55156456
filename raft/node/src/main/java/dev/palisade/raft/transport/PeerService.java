package dev.palisade.raft.transport;

import dev.palisade.proto.raft.Hello;
import dev.palisade.proto.raft.PeerFrame;
import dev.palisade.proto.raft.PeerGrpc;
import dev.palisade.proto.raft.SnapshotFrame;
import dev.palisade.proto.raft.SnapshotReceipt;
import dev.palisade.raft.FeatureLevel;
import dev.palisade.raft.LogLimiter;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.core.Message;
import io.grpc.Status;
import io.grpc.stub.CallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.function.BiConsumer;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The service of a replica for its peers: it accepts their streams and passes on their messages. It
 * closes a stream if the peer does not introduce itself as a node of this cluster, or sends damaged
 * data; the peer opens another one.
 */
final class PeerService extends PeerGrpc.PeerImplBase {
  private static final Logger LOG = LoggerFactory.getLogger(PeerService.class);

  private final LinkIdentity identity;
  private final StreamHooks door;
  private final Predicate<NodeId> isEarly;
  private final PeerListener listener;
  private final LogLimiter malformed = new LogLimiter();
  private final LogLimiter refused = new LogLimiter();

  /** Receives the peers that introduce themselves, with the addresses that they give. */
  @FunctionalInterface
  interface GreetingListener {
    void greeted(NodeId peer, String address);
  }

  /**
   * How to handle incoming streams.
   *
   * @param newcomers receives the peers that introduce themselves
   * @param heard is called for each message before the listener
   * @param received is called with the size of each message
   * @param streams limits their number
   * @param isMember whether a node is in the newest configuration that this one knows
   */
  record StreamHooks(
      GreetingListener newcomers,
      BiConsumer<NodeId, Message> heard,
      ObjLongConsumer<NodeId> received,
      InboundStreams streams,
      Predicate<NodeId> isMember,
      Announcements announcements,
      CallLinks calls) {}

  PeerService(
      LinkIdentity identity, StreamHooks door, Predicate<NodeId> isEarly, PeerListener listener) {
    this.identity = identity;
    this.door = door;
    this.isEarly = isEarly;
    this.listener = listener;
  }

  @Override
  public StreamObserver<PeerFrame> replicate(StreamObserver<PeerFrame> answers) {
    return new Incoming(answers);
  }

  @Override
  public StreamObserver<PeerFrame> heartbeat(StreamObserver<PeerFrame> answers) {
    return new Incoming(answers);
  }

  @Override
  public void snapshot(SnapshotFrame frame, StreamObserver<SnapshotReceipt> receipt) {
    String defect = defectOf(frame);
    if (defect != null) {
      refused.note(
          times ->
              LOG.warn(
                  "refusing a question or an answer about a snapshot: {} ({} so far)",
                  defect,
                  times));
      receipt.onError(Status.FAILED_PRECONDITION.withDescription(defect).asRuntimeException());
      return;
    }
    NodeId peer = new NodeId(frame.getHello().getFrom());
    door.newcomers().greeted(peer, frame.getHello().getAddress());
    door.received().accept(peer, frame.getSerializedSize());
    try {
      listener.received(peer, SnapshotCodec.decode(frame));
    } catch (IllegalArgumentException e) {
      receipt.onError(Status.INVALID_ARGUMENT.withDescription(e.getMessage()).asRuntimeException());
      return;
    }
    receipt.onNext(SnapshotReceipt.getDefaultInstance());
    receipt.onCompleted();
  }

  /**
   * A snapshot has all data, so a removed node gets none, even with a valid certificate. Answers
   * may come from a leader that this node does not know as a member yet.
   */
  private @Nullable String defectOf(SnapshotFrame frame) {
    String defect = defectOf(frame.getHello());
    if (defect != null || !(frame.hasAskParts() || frame.hasAskBytes())) {
      return defect;
    }
    NodeId peer = new NodeId(frame.getHello().getFrom());
    return door.isMember().test(peer) ? null : peer + " is not a member of this cluster";
  }

  private @Nullable String defectOf(Hello hello) {
    String defect = identity.defectOf(hello);
    if (defect != null) {
      return defect;
    }
    NodeId peer = new NodeId(hello.getFrom());
    return isEarly.test(peer) ? EarlyPeer.refusalOf(peer) : CertifiedPeer.defectOf(hello);
  }

  /** One stream of a peer. gRPC uses one thread at a time for it. */
  private final class Incoming implements StreamObserver<PeerFrame> {
    private final StreamObserver<PeerFrame> answers;
    private @Nullable NodeId from;
    private long folder;
    private volatile boolean closed;

    /** Ends the stream from another thread, to make room. */
    private final Runnable close = this::makeRoom;

    Incoming(StreamObserver<PeerFrame> answers) {
      this.answers = answers;
      door.streams().opened(close);
    }

    @Override
    public void onNext(PeerFrame frame) {
      if (closed) {
        return;
      }
      NodeId peer = from;
      if (peer == null) {
        greet(frame);
        return;
      }
      if (isEarly.test(peer)) {
        close(Status.FAILED_PRECONDITION.withDescription(EarlyPeer.refusalOf(peer)));
        return;
      }
      door.received().accept(peer, frame.getSerializedSize());
      if (frame.hasCalls()) {
        takeCalls(peer, frame);
        return;
      }
      MessageCodec.Inbound inbound;
      try {
        if (frame.hasBeat()) {
          door.announcements().received(peer, frame);
          listener.received(peer, BeatCodec.decode(frame.getBeat()));
          return;
        }
        if (RosterCodec.isIn(frame)) {
          listener.received(peer, folder, RosterCodec.decode(frame));
          return;
        }
        if (frame.hasStateReport()) {
          listener.received(peer, MessageCodec.report(frame));
          return;
        }
        TraceNotes.of(frame).forEach(listener::received);
        inbound = MessageCodec.decode(frame);
      } catch (IllegalArgumentException e) {
        malformed.note(
            times ->
                LOG.warn(
                    "closing a stream of {}: {} ({} closed so far)", peer, e.getMessage(), times));
        close(Status.DATA_LOSS.withDescription(e.getMessage()));
        return;
      }
      door.heard().accept(peer, inbound.message());
      if (listener.admits(peer, folder, inbound.message())) {
        listener.received(peer, inbound.message(), inbound.entries());
      }
    }

    @Override
    public void onError(Throwable error) {
      closed = true; // The peer disconnected, and will reconnect by itself.
      door.streams().ended(close);
    }

    @Override
    public void onCompleted() {
      door.streams().ended(close);
      synchronized (answers) {
        if (!closed) {
          closed = true;
          answers.onCompleted();
        }
      }
    }

    private void takeCalls(NodeId peer, PeerFrame frame) {
      if (!frame.getCalls().isEmpty()) {
        door.calls().received(peer, frame.getCalls());
        return;
      }
      synchronized (answers) {
        if (!closed
            && answers instanceof CallStreamObserver<PeerFrame> stream
            && stream.isReady()) {
          answers.onNext(CallLink.RECEIPT);
        }
      }
    }

    private void greet(PeerFrame first) {
      String defect = first.hasHello() ? defectOf(first.getHello()) : identity.defectOf(first);
      if (defect != null) {
        refused.note(times -> LOG.warn("refusing a peer: {} ({} so far)", defect, times));
        close(Status.FAILED_PRECONDITION.withDescription(defect));
        return;
      }
      NodeId peer = new NodeId(first.getHello().getFrom());
      from = peer;
      folder = first.getHello().getFolder();
      // The other node may know a membership change that this one does not know yet, or the other
      // way round.
      door.newcomers().greeted(peer, first.getHello().getAddress());
      door.streams().greeted(peer, close);
      int level = Math.max(FeatureLevel.OLDEST, first.getHello().getFeatureLevel());
      listener.supports(peer, level);
      synchronized (answers) {
        if (!closed) {
          answers.onNext(identity.helloTo(first.getHello().getFrom()));
        }
      }
    }

    private void close(Status status) {
      door.streams().ended(close);
      synchronized (answers) {
        if (!closed) {
          closed = true;
          answers.onError(status.asRuntimeException());
        }
      }
    }

    /** Another thread calls this, because newer streams need the room; hence the locks. */
    private void makeRoom() {
      synchronized (answers) {
        if (!closed) {
          closed = true;
          answers.onError(
              Status.RESOURCE_EXHAUSTED.withDescription("too many streams").asRuntimeException());
        }
      }
    }
  }
}
