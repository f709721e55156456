package dev.palisade.client.internal.transport;

import dev.palisade.client.internal.engine.OperationStream;
import dev.palisade.client.internal.engine.Streams;
import dev.palisade.proto.kv.NodeGrpc;
import dev.palisade.proto.kv.StatusRequest;
import dev.palisade.proto.kv.StatusResponse;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.TimeUnit;

/** The engine's connections over gRPC. */
final class GrpcStreams implements Streams {
  static final StatusRequest BRIEF_STATUS = StatusRequest.newBuilder().setBrief(true).build();

  private final Loop loop;
  private final Channels channels;

  GrpcStreams(Loop loop, Channels channels) {
    this.loop = loop;
    this.channels = channels;
  }

  @Override
  public OperationStream create(String endpoint) {
    return new GrpcStream(channels.to(endpoint), loop);
  }

  @Override
  public void askStatus(String endpoint, long timeoutMillis, StatusListener listener) {
    NodeGrpc.newStub(channels.to(endpoint))
        .withDeadlineAfter(timeoutMillis, TimeUnit.MILLISECONDS)
        .status(BRIEF_STATUS, new Answer(endpoint, listener));
  }

  @Override
  public void prepare(String endpoint) {
    var unused = channels.to(endpoint).getState(true);
  }

  @Override
  public boolean isConnected(String endpoint) {
    return channels.isConnected(endpoint);
  }

  @Override
  public void dropConnection(String endpoint) {
    channels.drop(endpoint);
  }

  private final class Answer implements StreamObserver<StatusResponse> {
    private final String endpoint;
    private final StatusListener listener;
    private boolean answered;

    Answer(String endpoint, StatusListener listener) {
      this.endpoint = endpoint;
      this.listener = listener;
    }

    @Override
    public void onNext(StatusResponse status) {
      loop.run(
          () -> {
            answered = true;
            channels.connected();
            listener.answered(status);
          });
    }

    @Override
    public void onError(Throwable failure) {
      loop.run(
          () -> {
            if (answered) {
              return;
            }
            Status status = Status.fromThrowable(failure);
            String rejection = channels.rejectionIn(status, Status.trailersFromThrowable(failure));
            String hint = WrongPort.suspected(status, channels.areEncrypted());
            if (rejection != null) {
              listener.rejected(rejection);
            } else if (hint != null) {
              listener.wrongPort(hint);
            } else {
              listener.failed(channels.describe(endpoint, status));
            }
          });
    }

    @Override
    public void onCompleted() {
      // The answer has already arrived.
    }
  }
}
