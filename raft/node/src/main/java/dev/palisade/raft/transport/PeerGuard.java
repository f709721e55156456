package dev.palisade.raft.transport;

import dev.palisade.raft.LogLimiter;
import io.grpc.BindableService;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import javax.net.ssl.SSLSession;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles every call to the peers' port first: an unreadable frame ends only its own call, and only
 * some of them are logged. gRPC alone would log a stack trace for each. Frames pass through this
 * class as bytes and are parsed in the calls that it makes, so it can catch the errors.
 * Thread-safe.
 */
final class PeerGuard implements ServerInterceptor {
  private static final Logger LOG = LoggerFactory.getLogger(PeerGuard.class);

  /** The TLS session of the current call; absent without TLS. */
  static final Context.Key<SSLSession> SESSION = Context.key("tls-session");

  private final LogLimiter unreadable = new LogLimiter();

  static ServerServiceDefinition around(BindableService service) {
    return ServerInterceptors.intercept(
        ServerInterceptors.useInputStreamMessages(service.bindService()), new PeerGuard());
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    SSLSession session = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
    if (session == null) {
      return new Guarded<>(call, next.startCall(call, headers));
    }
    Context context = Context.current().withValue(SESSION, session);
    return new Guarded<>(call, Contexts.interceptCall(context, call, headers, next));
  }

  private void end(ServerCall<?, ?> call, RuntimeException cause) {
    String method = call.getMethodDescriptor().getFullMethodName();
    unreadable.note(
        times ->
            LOG.warn(
                "ended a call of {}, because a frame could not be read ({} times so far): {}",
                method,
                times,
                cause.toString()));
    try {
      call.close(
          Status.INVALID_ARGUMENT.withDescription("cannot read a frame of " + method),
          new Metadata());
    } catch (IllegalStateException closed) {
      LOG.debug("the call was closed before", closed);
    }
  }

  /** One thread at a time may use a call. */
  private final class Guarded<Q> extends SimpleForwardingServerCallListener<Q> {
    private final ServerCall<Q, ?> call;
    private boolean hasFailed;

    Guarded(ServerCall<Q, ?> call, ServerCall.Listener<Q> handling) {
      super(handling);
      this.call = call;
    }

    @Override
    public void onMessage(Q message) {
      guarded(() -> super.onMessage(FieldLimit.check(message, call.getMethodDescriptor())));
    }

    @Override
    public void onHalfClose() {
      guarded(super::onHalfClose);
    }

    private void guarded(Runnable handling) {
      if (hasFailed) {
        return;
      }
      try {
        handling.run();
      } catch (RuntimeException e) {
        hasFailed = true;
        end(call, e);
        super.onCancel(); // Lets the stream release what it holds.
      }
    }
  }
}
