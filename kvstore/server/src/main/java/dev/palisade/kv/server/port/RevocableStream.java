package dev.palisade.kv.server.port;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;

/**
 * A stream that the port can end without its connection, which a client of etcd shares among all
 * its calls. To the service, the client has then cancelled it. Only for the thread that serves
 * clients.
 */
final class RevocableStream<Q, R> extends SimpleForwardingServerCall<Q, R> {
  private ServerCall.Listener<Q> service = new ServerCall.Listener<>() {};
  private boolean isOver;
  private boolean isRevoked;

  RevocableStream(ServerCall<Q, R> call) {
    super(call);
  }

  /** The listener that passes the events of the stream to this one until it is revoked. */
  ServerCall.Listener<Q> servedBy(ServerCall.Listener<Q> handling) {
    service = handling;
    return new ForwardingServerCallListener<>() {
      @Override
      protected ServerCall.Listener<Q> delegate() {
        return service;
      }

      @Override
      public void onCancel() {
        isOver = true;
        super.onCancel();
      }
    };
  }

  /** Does nothing if the stream has ended. */
  void revoke(Status status) {
    if (isOver) {
      return;
    }
    ServerCall.Listener<Q> told = service;
    service = new ServerCall.Listener<>() {};
    close(status, new Metadata());
    isRevoked = true;
    told.onCancel();
  }

  @Override
  public void request(int messages) {
    if (!isRevoked) {
      super.request(messages);
    }
  }

  @Override
  public void sendHeaders(Metadata headers) {
    if (!isRevoked) {
      super.sendHeaders(headers);
    }
  }

  @Override
  public void sendMessage(R message) {
    if (!isRevoked) {
      super.sendMessage(message);
    }
  }

  @Override
  public void close(Status status, Metadata trailers) {
    if (!isRevoked) {
      isOver = true;
      super.close(status, trailers);
    }
  }

  @Override
  public boolean isCancelled() {
    return isRevoked || super.isCancelled();
  }
}
