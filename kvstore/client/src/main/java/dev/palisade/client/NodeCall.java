package dev.palisade.client;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.palisade.client.internal.engine.Call;
import dev.palisade.client.internal.transport.Rejection;
import dev.palisade.client.internal.transport.StatusText;
import dev.palisade.client.internal.transport.WrongPort;
import dev.palisade.proto.kv.Error;
import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.protobuf.StatusProto;

/** A call to one node, and what its failures mean. */
final class NodeCall {
  private final String what;
  private final Call.Kind kind;
  private final boolean hasTls;

  /** UNAVAILABLE means both that there was no connection and that it broke after the request. */
  private volatile boolean mayBeSent;

  /**
   * @param verb what the node is asked for, for messages
   */
  NodeCall(String verb, String endpoint, Call.Kind kind, boolean hasTls) {
    this.what = verb + " of " + endpoint;
    this.kind = kind;
    this.hasTls = hasTls;
  }

  /** Notes whether the call gets as far as a connection. Every mutation must pass through it. */
  ClientInterceptor tracer() {
    ClientStreamTracer tracer =
        new ClientStreamTracer() {
          @Override
          public void streamCreated(Attributes transport, Metadata headers) {
            mayBeSent = true;
          }
        };
    ClientStreamTracer.Factory factory =
        new ClientStreamTracer.Factory() {
          @Override
          public ClientStreamTracer newClientStreamTracer(
              ClientStreamTracer.StreamInfo info, Metadata headers) {
            return tracer;
          }
        };
    return new ClientInterceptor() {
      @Override
      public <Q, R> ClientCall<Q, R> interceptCall(
          MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        return next.newCall(method, options.withStreamTracerFactory(factory));
      }
    };
  }

  PalisadeException failed(String reason) {
    return new NodeFailedException(what, reason, null);
  }

  PalisadeException timedOut(String reason) {
    return new TimedOutException(what + ": " + reason, null);
  }

  PalisadeException interrupted(InterruptedException interrupt) {
    return new RefusedException(what + ": interrupted", interrupt);
  }

  PalisadeException failed(Throwable failure) {
    com.google.rpc.Status details = StatusProto.fromThrowable(failure);
    if (details != null) {
      for (Any detail : details.getDetailsList()) {
        if (detail.is(Error.class)) {
          return refused(detail);
        }
      }
    }
    Status status = Status.fromThrowable(failure);
    if (status.getCode() == Status.Code.PERMISSION_DENIED
        || status.getCode() == Status.Code.UNAUTHENTICATED) {
      return new AccessDeniedException(
          what + ": " + StatusText.of(status), status.getCode() == Status.Code.PERMISSION_DENIED);
    }
    if (kind == Call.Kind.MUTATION && (mayBeSent || status.getCode() != Status.Code.UNAVAILABLE)) {
      return new UnknownOutcomeException(what + ": " + StatusText.of(status), null);
    }
    String rejection = Rejection.byTls(status);
    if (rejection != null) {
      return new NodeFailedException(what, rejection, failure);
    }
    String hint = WrongPort.suspected(status, hasTls);
    if (hint != null) {
      return new NodeFailedException(what, hint, failure).atWrongPort(true);
    }
    return switch (status.getCode()) {
      case DEADLINE_EXCEEDED -> timedOut("no answer in time");
      case UNAVAILABLE -> new NodeFailedException(what, "not reachable", failure);
      case UNIMPLEMENTED ->
          new NodeFailedException(
              what,
              "this is not the node's client port, or the node does not know this call",
              failure);
      default -> new NodeFailedException(what, StatusText.of(status), failure);
    };
  }

  private PalisadeException refused(Any detail) {
    try {
      Error error = detail.unpack(Error.class);
      return error.getOutcome() == Error.Outcome.UNKNOWN && kind == Call.Kind.MUTATION
          ? new UnknownOutcomeException(what + ": " + error.getMessage(), null)
          : Refusals.refused(what, error);
    } catch (InvalidProtocolBufferException damaged) {
      return failed("unreadable error: " + damaged.getMessage());
    }
  }
}
