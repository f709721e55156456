package dev.palisade.kv.etcd.call;

import dev.palisade.proto.kv.Error;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;

/** The errors of etcd. Its clients recognize them by their exact text. */
public final class EtcdErrors {
  private EtcdErrors() {}

  /** One of etcd's own errors; the text is what follows its prefix. */
  public static StatusRuntimeException known(Status status, String text) {
    return status.withDescription("etcdserver: " + text).asRuntimeException();
  }

  /** An error that etcd does not have. */
  public static StatusRuntimeException own(Status status, String message) {
    return status.withDescription("palisade: " + message).asRuntimeException();
  }

  /** What a client of etcd gets for this error of an operation. */
  public static StatusRuntimeException of(Error error) {
    if (error.getOutcome() == Error.Outcome.UNKNOWN) {
      return known(Status.UNAVAILABLE, "request timed out");
    }
    return switch (error.getCode()) {
      case NOT_LEADER, NO_QUORUM -> known(Status.UNAVAILABLE, "no leader");
      case COMPACTED -> known(Status.OUT_OF_RANGE, "mvcc: required revision has been compacted");
      case LEASE_ENDED -> known(Status.NOT_FOUND, "requested lease not found");
      case NOT_ALLOWED -> known(Status.PERMISSION_DENIED, "permission denied");
      case UNKNOWN_CALLER -> known(Status.INVALID_ARGUMENT, "user name is empty");
      case INVALID, TOO_LARGE -> own(Status.INVALID_ARGUMENT, error.getMessage());
      default -> own(Status.FAILED_PRECONDITION, error.getMessage());
    };
  }
}
