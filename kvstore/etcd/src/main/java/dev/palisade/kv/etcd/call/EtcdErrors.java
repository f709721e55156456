package dev.palisade.kv.etcd.call;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import dev.palisade.kv.edge.wire.WireErrors;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.UnguardedDetail;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;

/**
 * The errors of etcd. Its clients recognize them by their exact text, and repeat a read that ends
 * with {@code UNAVAILABLE}. So a final refusal that etcd does not have never gets that code.
 */
public final class EtcdErrors {
  /** A message may quote the request, and must fit into the trailers even if all is escaped. */
  private static final int MOST_CHARACTERS = 700;

  private static final int MOST_SHOWN_BYTES = 100;

  private EtcdErrors() {}

  /** One of etcd's own errors; the text is what follows its prefix. */
  public static StatusRuntimeException known(Status status, String text) {
    return status.withDescription("etcdserver: " + text).asRuntimeException();
  }

  /** An error that etcd does not have. */
  public static StatusRuntimeException own(Status status, String message) {
    String fits =
        message.length() <= MOST_CHARACTERS ? message : message.substring(0, MOST_CHARACTERS) + "…";
    return status.withDescription("palisade: " + fits).asRuntimeException();
  }

  /** Only for what was certainly not proposed. */
  public static StatusRuntimeException noLeader() {
    return known(Status.UNAVAILABLE, "no leader");
  }

  /** The outcome may be unknown. */
  public static StatusRuntimeException timedOut() {
    return known(Status.UNAVAILABLE, "request timed out");
  }

  public static StatusRuntimeException compacted() {
    return known(Status.OUT_OF_RANGE, "mvcc: required revision has been compacted");
  }

  public static StatusRuntimeException futureRevision() {
    return known(Status.OUT_OF_RANGE, "mvcc: required revision is a future revision");
  }

  public static StatusRuntimeException leaseNotFound() {
    return known(Status.NOT_FOUND, "requested lease not found");
  }

  public static StatusRuntimeException keyNotFound() {
    return known(Status.INVALID_ARGUMENT, "key not found");
  }

  public static StatusRuntimeException requestTooLarge() {
    return known(Status.INVALID_ARGUMENT, "request is too large");
  }

  /** What a client of etcd gets for this error of an operation. */
  public static StatusRuntimeException of(Error error) {
    if (error.getOutcome() == Error.Outcome.UNKNOWN) {
      return timedOut();
    }
    return switch (error.getCode()) {
      case NOT_LEADER, NO_QUORUM -> noLeader();
      // Without the session, nobody knows what became of an earlier attempt.
      case DEADLINE, SESSION_EXPIRED -> timedOut();
      case NODE_FAILED -> own(Status.UNAVAILABLE, error.getMessage());
      case OVERLOADED -> overloaded(error);
      case COMPACTED -> compacted();
      case LEASE_ENDED -> leaseNotFound();
      case NOT_ALLOWED -> known(Status.PERMISSION_DENIED, "permission denied");
      case UNKNOWN_CALLER -> known(Status.INVALID_ARGUMENT, "user name is empty");
      case INVALID, TOO_LARGE -> invalid(error);
      case FENCED -> own(Status.FAILED_PRECONDITION, "fenced: " + error.getMessage());
      case UNGUARDED -> own(Status.FAILED_PRECONDITION, "unguarded: " + unguarded(error));
      case OVER_QUOTA, CLOCK_SKEW, CHANGE_REFUSED, OTHER_CLUSTER ->
          own(Status.FAILED_PRECONDITION, error.getMessage());
      case UNSPECIFIED, UNRECOGNIZED -> own(Status.UNKNOWN, error.getMessage());
    };
  }

  /** Like {@link #of}, for an operation that the client may repeat, perhaps on another node. */
  public static StatusRuntimeException ofRead(Error error) {
    return error.getCode() == ErrorCode.OVERLOADED
        ? own(Status.UNAVAILABLE, error.getMessage())
        : of(error);
  }

  /** A key in a message; the beginning of a long one. */
  public static String show(ByteString key) {
    ByteString first = key.substring(0, Math.min(key.size(), MOST_SHOWN_BYTES));
    String text = first.isValidUtf8() ? first.toStringUtf8() : TextFormat.escapeBytes(first);
    return "'" + text + (first.size() < key.size() ? "…'" : "'");
  }

  private static StatusRuntimeException overloaded(Error error) {
    if (WireErrors.isOutOfSpace(error)) {
      return known(Status.RESOURCE_EXHAUSTED, "mvcc: database space exceeded");
    }
    return error.getOverloaded().getFinal()
        ? own(Status.RESOURCE_EXHAUSTED, error.getMessage())
        : known(Status.RESOURCE_EXHAUSTED, "too many requests");
  }

  private static StatusRuntimeException invalid(Error error) {
    return switch (error.getReason()) {
      case FUTURE_REVISION -> futureRevision();
      case NO_SUCH_KEY -> keyNotFound();
      case LEASE_EXISTS -> known(Status.FAILED_PRECONDITION, "lease already exists");
      case OTHER_REASON, ANSWER_TOO_LONG, CHANGED, UNRECOGNIZED ->
          own(Status.INVALID_ARGUMENT, error.getMessage());
    };
  }

  private static String unguarded(Error error) {
    UnguardedDetail detail = error.getUnguarded();
    if (detail.getLockKey().isEmpty() && detail.getFence().isEmpty()) {
      return error.getMessage(); // The caller may not see what protects the prefix.
    }
    String what =
        "key %s lies below the protected prefix %s"
            .formatted(show(detail.getKey()), show(detail.getPrefix()));
    return detail.getLockKey().isEmpty()
        ? "%s; write in a transaction that compares %s before this work began; %s; %s"
            .formatted(
                what,
                FenceKeys.compareOf(detail.getFence()),
                WireErrors.NO_READER,
                WireErrors.OWN_PROOF)
        : "%s, but the write does not prove the lock %s; write in a transaction that compares create(\"KEY\") = \"REVISION\", with the revision that your own lock returned before this work began; %s%s"
            .formatted(
                what, show(detail.getLockKey()), WireErrors.IF_OVERWRITTEN, WireErrors.OR_STOP);
  }
}
