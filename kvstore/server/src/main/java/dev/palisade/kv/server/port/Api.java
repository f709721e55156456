package dev.palisade.kv.server.port;

import dev.palisade.kv.edge.wire.WireErrors;
import dev.palisade.kv.etcd.call.EtcdErrors;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;

/** The API of a port decides how large a request may be, and the words in which it is refused. */
public enum Api {
  NATIVE,
  ETCD;

  /** The longest request of a method in bytes. */
  int mostBytes(String method, int maxRequestBytes) {
    return this == NATIVE || method.startsWith("grpc.")
        ? MethodRule.mostBytes(method)
        : maxRequestBytes;
  }

  StatusRuntimeException overloaded(String why) {
    return switch (this) {
      case NATIVE -> ErrorStatus.of(WireErrors.overloaded(why));
      case ETCD -> EtcdErrors.known(Status.RESOURCE_EXHAUSTED, "too many requests");
    };
  }

  /** The node cannot keep the connection of a call. etcd has no text for that. */
  static StatusRuntimeException noSlot(String method, String why) {
    return method.startsWith("palisade.")
        ? NATIVE.overloaded(why)
        : EtcdErrors.own(Status.RESOURCE_EXHAUSTED, why);
  }

  Status tooLarge(String why) {
    return switch (this) {
      case NATIVE ->
          Status.RESOURCE_EXHAUSTED.withDescription(
              "the request is too large: %s; send less at once".formatted(why));
      case ETCD -> EtcdErrors.requestTooLarge().getStatus();
    };
  }

  Status unreadable(String method) {
    return Status.INVALID_ARGUMENT.withDescription(
        switch (this) {
          case NATIVE ->
              "cannot parse the request of %s; check that client and server use the same kv.proto"
                  .formatted(method);
          case ETCD ->
              "palisade: cannot parse the request of %s: it is malformed, or nested too deeply"
                  .formatted(method);
        });
  }
}
