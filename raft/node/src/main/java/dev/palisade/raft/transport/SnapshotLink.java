package dev.palisade.raft.transport;

import dev.palisade.proto.raft.BootstrapGrpc;
import dev.palisade.proto.raft.BootstrapRequest;
import dev.palisade.proto.raft.NodeDescription;
import dev.palisade.proto.raft.PeerGrpc;
import dev.palisade.proto.raft.SnapshotFrame;
import dev.palisade.proto.raft.SnapshotReceipt;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.replica.bootstrap.PeerState;
import dev.palisade.raft.replica.spi.SnapshotMessage;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends requests and answers about snapshots to one peer. Each message is a call with a deadline.
 * If a message cannot be sent, it is dropped: the node that fetches asks again. Thread-safe; never
 * blocks a sender.
 */
final class SnapshotLink implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotLink.class);

  /** Enough for a chunk of 1 MiB over a slow line. */
  private static final long DEADLINE_MILLIS = 10_000;

  /**
   * Only one request is in flight at a time. More calls mean that the connection is slower than the
   * requests.
   */
  private static final int MOST_IN_FLIGHT = 4;

  private final NodeId peer;
  private final ManagedChannel channel;
  private final LinkIdentity identity;
  private final AtomicInteger inFlight = new AtomicInteger();
  private volatile String lastFailure = "";

  SnapshotLink(NodeId peer, ManagedChannel channel, LinkIdentity identity) {
    this.peer = peer;
    this.channel = channel;
    this.identity = identity;
  }

  void send(SnapshotMessage message) {
    if (inFlight.incrementAndGet() > MOST_IN_FLIGHT) {
      inFlight.decrementAndGet();
      return;
    }
    SnapshotFrame frame =
        SnapshotCodec.encode(message).setHello(identity.greeting(peer.value())).build();
    if (channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
      // After a failure, the channel would answer with it while its next attempt waits or hangs
      // forever. If another thread is at work in the channel, it enters idle only after that.
      channel.notifyWhenStateChanged(ConnectivityState.TRANSIENT_FAILURE, () -> call(frame));
      channel.enterIdle();
    } else {
      call(frame);
    }
  }

  /**
   * Asks the peer what it is, over this connection because it is idle. Without a valid answer,
   * nothing happens.
   */
  void describe(Consumer<PeerState> answer) {
    if (channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
      channel.resetConnectBackoff();
    }
    try {
      BootstrapGrpc.newStub(channel)
          .withDeadlineAfter(DEADLINE_MILLIS, TimeUnit.MILLISECONDS)
          .describe(BootstrapRequest.getDefaultInstance(), new Described(answer));
    } catch (RuntimeException e) {
      LOG.debug("cannot ask {} to describe itself", peer, e); // As in call.
    }
  }

  private void call(SnapshotFrame frame) {
    Sent sent = new Sent();
    try {
      PeerGrpc.newStub(channel)
          .withDeadlineAfter(DEADLINE_MILLIS, TimeUnit.MILLISECONDS)
          .snapshot(frame, sent);
    } catch (RuntimeException e) {
      // gRPC throws if a call starts while the channel enters idle on another thread. The sender is
      // an actor, which must not end because of this.
      sent.onError(e);
    }
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }

  /** gRPC passes an invalid description to {@link #onError}. */
  private record Described(Consumer<PeerState> answer) implements StreamObserver<NodeDescription> {
    @Override
    public void onNext(NodeDescription description) {
      answer.accept(BootstrapCodec.decode(description).state());
    }

    @Override
    public void onError(Throwable error) {
      LOG.debug("a peer did not describe itself", error);
    }

    @Override
    public void onCompleted() {}
  }

  /** The end of one call. */
  private final class Sent implements StreamObserver<SnapshotReceipt> {
    private final AtomicBoolean ended = new AtomicBoolean();

    @Override
    public void onNext(SnapshotReceipt receipt) {}

    @Override
    public void onError(Throwable error) {
      if (!end()) {
        return;
      }
      Status status = Status.fromThrowable(error);
      if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
        channel.enterIdle(); // A new connection may work better.
      }
      String reason = status.getDescription();
      String failure = status.getCode() + " " + (reason == null ? error : reason);
      if (!failure.equals(lastFailure)) {
        lastFailure = failure;
        LOG.info("cannot send a snapshot message to {}: {}", peer, failure);
      }
    }

    @Override
    public void onCompleted() {
      if (end()) {
        lastFailure = "";
      }
    }

    /** Whether this call had not ended before: a start that throws may also report an error. */
    private boolean end() {
      boolean first = ended.compareAndSet(false, true);
      if (first) {
        inFlight.decrementAndGet();
      }
      return first;
    }
  }
}
