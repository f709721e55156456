package dev.palisade.raft.transport;

import dev.palisade.proto.raft.Hello;
import dev.palisade.proto.raft.PeerFrame;
import dev.palisade.proto.raft.PeerGrpc;
import dev.palisade.proto.raft.SnapshotFrame;
import dev.palisade.proto.raft.SnapshotReceipt;
import dev.palisade.raft.Endpoint;
import dev.palisade.raft.LogLimiter;
import dev.palisade.raft.NodeId;
import io.grpc.Status;
import io.grpc.stub.CallStreamObserver;
import io.grpc.stub.StreamObserver;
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
  private final GrpcTransport transport;
  private final InboundStreams streams;
  private final CertifiedPeer certified;
  private final PeerListener listener;
  private final LogLimiter malformed = new LogLimiter();
  private final LogLimiter refused = new LogLimiter();

  PeerService(
      LinkIdentity identity,
      GrpcTransport transport,
      InboundStreams streams,
      CertifiedPeer certified,
      PeerListener listener) {
    this.identity = identity;
    this.transport = transport;
    this.streams = streams;
    this.certified = certified;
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
    transport.greeted(peer, frame.getHello().getAddress());
    transport.received(peer, frame.getSerializedSize());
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
    if (defect != null) {
      return defect;
    }
    NodeId peer = new NodeId(frame.getHello().getFrom());
    if (frame.hasAskParts() || frame.hasAskBytes()) {
      return transport.isWanted(peer) ? null : peer + " is not a member of this cluster";
    }
    return certified.isUnconfirmed(peer) ? unconfirmed(peer) : null;
  }

  private static String unconfirmed(NodeId peer) {
    return "%s is no member that this node knows, and no member has confirmed its host yet. If it is new, add it. If all members that this node knows are gone, put the current ones into its members, or replace this node"
        .formatted(peer);
  }

  private @Nullable String defectOf(Hello hello) {
    String defect = identity.defectOf(hello);
    return defect != null ? defect : certified.defectOf(hello);
  }

  /** Returns what the caller is told. */
  private String refuse(Hello hello, String defect) {
    if (hello.getClusterId() != identity.clusterId()) {
      if (Endpoint.defectOf(hello.getAddress()) == null) {
        listener.calledByOtherCluster(hello.getAddress(), certified.isVerifiedStranger(hello));
      }
    } else if (hello.getTo() > 0
        && hello.getTo() != identity.self().value()
        && transport.isPredecessor(new NodeId(hello.getTo()))) {
      return "%s has the address of n%d now".formatted(identity.self(), hello.getTo());
    }
    refused.note(times -> LOG.warn("refusing a peer: {} ({} so far)", defect, times));
    return defect;
  }

  /** One stream of a peer. gRPC uses one thread at a time for it. */
  private final class Incoming implements StreamObserver<PeerFrame> {
    private final StreamObserver<PeerFrame> answers;
    private @Nullable NodeId from;
    private long folder;

    /** Nothing proves that this is the removed node, so it may only learn of the removal. */
    private boolean mayOnlyAsk;

    private volatile boolean closed;

    /** Ends the stream from another thread, to make room. */
    private final Runnable close = this::makeRoom;

    Incoming(StreamObserver<PeerFrame> answers) {
      this.answers = answers;
      streams.opened(close);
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
      if (mayOnlyAsk && !frame.hasPreVote()) {
        return;
      }
      transport.received(peer, frame.getSerializedSize());
      if (frame.hasCalls()) {
        takeCalls(peer, frame);
        return;
      }
      MessageCodec.Inbound inbound;
      try {
        if (frame.hasBeat()) {
          transport.announcements().received(peer, frame);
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
      transport.heard(peer, inbound.message());
      if (listener.admits(peer, folder, inbound.message())) {
        listener.received(peer, inbound.message(), inbound.entries());
      }
    }

    @Override
    public void onError(Throwable error) {
      closed = true; // The peer disconnected, and will reconnect by itself.
      forget();
    }

    @Override
    public void onCompleted() {
      forget();
      synchronized (answers) {
        if (!closed) {
          closed = true;
          answers.onCompleted();
        }
      }
    }

    private void forget() {
      streams.ended(close);
      transport.schemes().ended(this);
    }

    private void takeCalls(NodeId peer, PeerFrame frame) {
      if (!frame.getCalls().isEmpty()) {
        transport.calls().received(peer, frame.getCalls());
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
        close(Status.FAILED_PRECONDITION.withDescription(refuse(first.getHello(), defect)));
        return;
      }
      NodeId peer = new NodeId(first.getHello().getFrom());
      mayOnlyAsk = certified.isUnconfirmed(peer);
      if (mayOnlyAsk && !transport.isRetired(peer)) {
        close(
            Status.FAILED_PRECONDITION.withDescription(
                refuse(first.getHello(), unconfirmed(peer))));
        return;
      }
      from = peer;
      folder = first.getHello().getFolder();
      // The other node may know a membership change that this one does not know yet, or the other
      // way round.
      transport.greeted(peer, first.getHello().getAddress());
      transport.schemes().greeted(this, peer, PeerScheme.ofCaller(first.getHello()));
      streams.greeted(peer, close);
      listener.supports(peer, first.getHello().getFeatureLevel());
      listener.connected(peer, first.getHello().getRun());
      synchronized (answers) {
        if (!closed) {
          answers.onNext(identity.helloTo(first.getHello().getFrom()));
        }
      }
    }

    private void close(Status status) {
      forget();
      synchronized (answers) {
        if (!closed) {
          closed = true;
          answers.onError(status.asRuntimeException());
        }
      }
    }

    /** Another thread calls this, because newer streams need the room; hence the locks. */
    private void makeRoom() {
      close(Status.RESOURCE_EXHAUSTED.withDescription("too many streams"));
    }
  }
}
