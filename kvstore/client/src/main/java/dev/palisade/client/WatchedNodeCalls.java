package dev.palisade.client;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Deadline;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.concurrent.TimeUnit;

/**
 * Puts the calls to one node under a {@link CallbackWatch}. gRPC ends a call at its deadline only
 * while the client's thread is free.
 */
record WatchedNodeCalls(CallbackWatch watch) implements ClientInterceptor {
  @Override
  public <Q, A> ClientCall<Q, A> interceptCall(
      MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
    ClientCall<Q, A> call = next.newCall(method, options);
    Deadline deadline = options.getDeadline();
    if (deadline == null || method.getType() != MethodDescriptor.MethodType.UNARY) {
      return call;
    }
    long deadlineNanos = System.nanoTime() + deadline.timeRemaining(TimeUnit.NANOSECONDS);
    return new SimpleForwardingClientCall<>(call) {
      @Override
      public void start(Listener<A> listener, Metadata headers) {
        Events<A> events = new Events<>(listener, watch, deadlineNanos);
        watch.add(events);
        super.start(events, headers);
      }
    };
  }

  /** Its listener completes a future, so only the first end counts. */
  private static final class Events<A> extends SimpleForwardingClientCallListener<A>
      implements CallbackWatch.Awaited {
    private final CallbackWatch watch;
    private final long deadlineNanos;

    Events(ClientCall.Listener<A> listener, CallbackWatch watch, long deadlineNanos) {
      super(listener);
      this.watch = watch;
      this.deadlineNanos = deadlineNanos;
    }

    @Override
    public void onMessage(A answer) {
      watch.run(() -> super.onMessage(answer));
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      watch.forget(this);
      watch.run(() -> super.onClose(status, trailers));
    }

    @Override
    public long deadlineNanos() {
      return deadlineNanos;
    }

    @Override
    public boolean waitsForExecutor() {
      return false;
    }

    @Override
    public void endLate(String why) {
      onClose(Status.DEADLINE_EXCEEDED.withDescription(why), new Metadata());
    }
  }
}
