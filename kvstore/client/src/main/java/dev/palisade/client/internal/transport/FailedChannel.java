package dev.palisade.client.internal.transport;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Stands for a channel that could not be built. Its calls end like those to a node that is down, so
 * the engine tries other nodes, and tells its callers why. Immutable.
 */
final class FailedChannel extends ManagedChannel {
  private final Status failure;
  private final Loop loop;

  FailedChannel(Throwable why, Loop loop) {
    failure = Status.UNAVAILABLE.withDescription("cannot open a connection").withCause(why);
    this.loop = loop;
  }

  @Override
  public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
    return new ClientCall<>() {
      @Override
      public void start(Listener<A> listener, Metadata headers) {
        Runnable end = () -> listener.onClose(failure, new Metadata());
        try {
          loop.execute(end);
        } catch (RejectedExecutionException closed) {
          end.run();
        }
      }

      @Override
      public boolean isReady() {
        return false;
      }

      @Override
      public void request(int messages) {}

      @Override
      public void cancel(@Nullable String message, @Nullable Throwable cause) {}

      @Override
      public void halfClose() {}

      @Override
      public void sendMessage(Q message) {}
    };
  }

  /** So that the next call gets a new attempt. */
  @Override
  public ConnectivityState getState(boolean requestConnection) {
    return ConnectivityState.TRANSIENT_FAILURE;
  }

  @Override
  public String authority() {
    return "";
  }

  @Override
  public ManagedChannel shutdown() {
    return this;
  }

  @Override
  public ManagedChannel shutdownNow() {
    return this;
  }

  @Override
  public boolean isShutdown() {
    return true;
  }

  @Override
  public boolean isTerminated() {
    return true;
  }

  @Override
  public boolean awaitTermination(long timeout, TimeUnit unit) {
    return true;
  }
}
