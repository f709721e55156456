package dev.palisade.kv.server.port;

import dev.palisade.kv.access.Proof;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * A call whose service begins only once its caller is admitted, and which can be ended before the
 * service is done. Only for the thread that serves clients.
 */
public final class GuardedCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
  private final Metadata headers;
  private final ServerCallHandler<Q, R> next;
  private final Context context = Context.current();
  private final ClientConnection connection = ClientConnection.current();
  private final List<Runnable> whenOver = new ArrayList<>(0);
  private Consumer<Status> whenClosed = _ -> {};
  private Listener<Q> service = new Listener<>() {};
  private int requested;
  private boolean hasBegun;
  private boolean wasReady;
  private boolean isHalfClosed;
  private boolean isClosed;
  private boolean isRevoked;

  GuardedCall(ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    super(call);
    this.headers = headers;
    this.next = next;
  }

  public Metadata headers() {
    return headers;
  }

  public ClientConnection connection() {
    return connection;
  }

  /** Whether it needs a login in place of a certificate. */
  public boolean isAnonymous() {
    return connection.isAnonymous(session());
  }

  @Nullable SSLSession session() {
    return getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
  }

  /** Also runs this once the call is complete, or its client has left. */
  public void whenOver(Runnable action) {
    whenOver.add(action);
  }

  void whenClosed(Consumer<Status> action) {
    whenClosed = action;
  }

  boolean isClosed() {
    return isClosed;
  }

  /** Hands the call to its service. */
  void begin(Proof proof) {
    service =
        Contexts.interceptCall(context.withValue(AccessGuard.PROOF, proof), this, headers, next);
    hasBegun = true;
    if (wasReady) {
      service.onReady();
    }
    if (isHalfClosed) {
      service.onHalfClose();
    } else if (requested > 0) {
      request(requested);
    }
  }

  /** Ends the call, unless it has ended. To the service, the client has cancelled it. */
  public void revoke(Status status) {
    if (isClosed) {
      return;
    }
    Listener<Q> told = service;
    service = new Listener<>() {};
    close(status, new Metadata());
    isRevoked = true;
    told.onCancel();
  }

  /** No request arrives before the service has begun, so none has to be kept. */
  @Override
  public void request(int messages) {
    if (!hasBegun) {
      requested = Math.clamp((long) requested + messages, 0, Integer.MAX_VALUE);
    } else if (!isRevoked) {
      super.request(messages);
    }
  }

  @Override
  public void sendHeaders(Metadata sent) {
    if (!isRevoked) {
      super.sendHeaders(sent);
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
      isClosed = true;
      whenClosed.accept(status);
      super.close(status, trailers);
    }
  }

  @Override
  public boolean isCancelled() {
    return isRevoked || super.isCancelled();
  }

  /** Takes the events of the client. */
  Listener<Q> listener() {
    return new ForwardingServerCallListener<>() {
      @Override
      protected Listener<Q> delegate() {
        return service;
      }

      @Override
      public void onReady() {
        wasReady = true;
        super.onReady();
      }

      @Override
      public void onHalfClose() {
        isHalfClosed = true;
        super.onHalfClose();
      }

      @Override
      public void onCancel() {
        over();
        super.onCancel();
      }

      @Override
      public void onComplete() {
        over();
        super.onComplete();
      }
    };
  }

  private void over() {
    isClosed = true;
    whenOver.forEach(Runnable::run);
  }
}
