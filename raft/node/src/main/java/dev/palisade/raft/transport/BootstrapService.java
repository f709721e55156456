package dev.palisade.raft.transport;

import dev.palisade.proto.raft.BootstrapGrpc;
import dev.palisade.proto.raft.BootstrapRequest;
import dev.palisade.proto.raft.ExchangeReply;
import dev.palisade.proto.raft.NodeDescription;
import dev.palisade.raft.Endpoint;
import dev.palisade.raft.log.format.MembershipCodec;
import dev.palisade.raft.replica.bootstrap.Answer;
import dev.palisade.raft.replica.bootstrap.Applicant;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Describes this node to peers that have no ids yet. Thread-safe. */
public class BootstrapService extends BootstrapGrpc.BootstrapImplBase {
  private volatile Supplier<Answer> answer;
  private volatile Consumer<Applicant> applicants = _ -> {};

  /**
   * @param first what it says until {@link #describeAs}
   */
  public BootstrapService(Answer first) {
    answer = () -> first;
  }

  /** A network thread calls the supplier for each answer. */
  public final void describeAs(Supplier<Answer> now) {
    answer = now;
  }

  /** The listener gets each applicant that proves what a peer with its name and address must. */
  public final void onApplicant(PeerSecurity security, Consumer<Applicant> listener) {
    applicants =
        applicant -> {
          String host = Endpoint.parse(applicant.address().peer()).host();
          if (!security.speaksFor(PeerGuard.SESSION.get(), applicant.name(), host)) {
            throw new IllegalArgumentException(
                "its certificate is not that of '%s' at %s".formatted(applicant.name(), host));
          }
          listener.accept(applicant);
        };
  }

  /** The service for the port for peers. */
  public final ServerServiceDefinition guarded() {
    return PeerGuard.around(this);
  }

  @Override
  public void describe(BootstrapRequest request, StreamObserver<NodeDescription> reply) {
    try {
      if (!request.getApplicant().isEmpty()) {
        applicants.accept(
            new Applicant(
                request.getTicket(),
                MembershipCodec.decodeAddress(request.getApplicant().asReadOnlyByteBuffer())));
      }
    } catch (IllegalArgumentException e) {
      reply.onError(
          Status.PERMISSION_DENIED
              .withDescription("the caller cannot replace a member: " + e.getMessage())
              .asRuntimeException());
      return;
    }
    reply.onNext(BootstrapCodec.encode(answer.get()));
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
