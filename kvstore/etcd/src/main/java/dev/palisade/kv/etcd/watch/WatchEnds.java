package dev.palisade.kv.etcd.watch;

import dev.palisade.kv.etcd.call.EtcdErrors;
import dev.palisade.proto.etcd.WatchResponse;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.InvalidReason;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import org.jspecify.annotations.Nullable;

/** What a client of etcd is told when the edge refuses or ends a watch. */
final class WatchEnds {
  private WatchEnds() {}

  /**
   * The error that ends the whole stream; null if only the watch ends. After UNAVAILABLE, Go's
   * client continues its watches on any node, unless the text is "no leader".
   */
  static @Nullable StatusRuntimeException ofStream(Error why) {
    return switch (why.getCode()) {
      case COMPACTED, NOT_ALLOWED, UNKNOWN_CALLER, INVALID, TOO_LARGE, OVERLOADED -> null;
      case NO_QUORUM -> EtcdErrors.noLeader();
      default -> EtcdErrors.own(Status.UNAVAILABLE, why.getMessage());
    };
  }

  /** The field cancel_reason. For missing rights, etcd prints a status as Go does. */
  static String reasonOf(Error why) {
    return switch (why.getCode()) {
      case NOT_ALLOWED -> "rpc error: code = PermissionDenied desc = etcdserver: permission denied";
      case UNKNOWN_CALLER ->
          "rpc error: code = Unauthenticated desc = etcdserver: invalid auth token";
      default -> "palisade: " + why.getMessage();
    };
  }

  /** Makes the answer say that its watch has ended. */
  static WatchResponse.Builder canceled(WatchResponse.Builder answer, Error why) {
    answer.setCanceled(true);
    if (why.getCode() != ErrorCode.COMPACTED) {
      return answer.setCancelReason(reasonOf(why));
    }
    // No revision, as in etcd: the watch has not got everything up to the newest.
    answer.getHeaderBuilder().clearRevision();
    if (why.getReason() == InvalidReason.ANSWER_TOO_LONG) {
      answer.setCancelReason(reasonOf(why));
    }
    return answer.setCompactRevision(why.getCompacted().getCompactedRevision() + 1);
  }
}
