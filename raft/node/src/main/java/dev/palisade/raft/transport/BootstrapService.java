package dev.palisade.raft.transport;

import dev.palisade.proto.raft.BootstrapGrpc;
import dev.palisade.proto.raft.BootstrapRequest;
import dev.palisade.proto.raft.ExchangeReply;
import dev.palisade.proto.raft.NodeDescription;
import dev.palisade.raft.replica.bootstrap.PeerState;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.function.Supplier;

/** Describes this node to peers that have no ids yet. Thread-safe. */
public class BootstrapService extends BootstrapGrpc.BootstrapImplBase {
  private volatile Supplier<PeerState> state;

  /**
   * @param hasData what it says until {@link #describeAs}
   */
  public BootstrapService(boolean hasData) {
    state = () -> new PeerState.Preparing(hasData);
  }

  /** A network thread calls the supplier for each answer. */
  public final void describeAs(Supplier<PeerState> now) {
    state = now;
  }

  /** The service for the port for peers. */
  public final ServerServiceDefinition guarded() {
    return PeerGuard.around(this);
  }

  @Override
  public void describe(BootstrapRequest request, StreamObserver<NodeDescription> reply) {
    reply.onNext(BootstrapCodec.encode(state.get()));
    reply.onCompleted();
  }

  @Override
  public void exchange(BootstrapRequest request, StreamObserver<ExchangeReply> reply) {
    reply.onError(
        Status.UNAVAILABLE
            .withDescription("this node is not converting data")
            .asRuntimeException());
  }
}
