package dev.palisade.harness.internal.etcd.grpc;

import dev.palisade.harness.net.Address;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/** The node that one client calls. It moves to the next after a failure. Not thread-safe. */
final class Nodes {
  static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final Supplier<List<Address>> members;
  private final Function<Address, Channel> channels;
  private int current;

  Nodes(Supplier<List<Address>> members, Function<Address, Channel> channels, int first) {
    this.members = members;
    this.channels = channels;
    this.current = first;
  }

  void moveOn() {
    current++;
  }

  Channel channel() {
    List<Address> all = members.get();
    return channels.apply(all.get(current % all.size()));
  }

  <Q, R> R call(MethodDescriptor<Q, R> method, Q request) {
    return call(method, request, TIMEOUT);
  }

  <Q, R> R call(MethodDescriptor<Q, R> method, Q request, Duration timeout) {
    try {
      return ClientCalls.blockingUnaryCall(
          channel(), method, CallOptions.DEFAULT.withDeadlineAfter(timeout), request);
    } catch (StatusRuntimeException e) {
      moveOn();
      throw e;
    }
  }

  /** etcd's clients tell errors apart by their text. */
  static boolean says(StatusRuntimeException error, String text) {
    return String.valueOf(error.getStatus().getDescription()).contains(text);
  }
}
