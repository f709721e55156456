package dev.palisade.client;

import dev.palisade.client.internal.engine.Platform;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.FencedDetail;
import dev.palisade.proto.kv.InvalidReason;

/** Converts errors from the wire format to exceptions. */
final class Refusals {
  private Refusals() {}

  static RefusedException refused(String what, Error error) {
    String message = what + ": " + error.getMessage();
    switch (error.getCode()) {
      case NOT_LEADER:
        return new NotLeaderException(message, error.getNotLeader().getLeaderEndpoint());
      case NO_QUORUM:
        return new NoQuorumException(message);
      case FENCED:
        return fenced(message, error.getFenced());
      case UNGUARDED:
        return new UnguardedException(
            message,
            Bytes.of(error.getUnguarded().getKey()),
            Bytes.of(error.getUnguarded().getPrefix()),
            error.getUnguarded().getFence(),
            Bytes.of(error.getUnguarded().getLockKey()));
      case INVALID:
        return new InvalidRequestException(
            message, error.getReason() == InvalidReason.FUTURE_REVISION);
      case TOO_LARGE:
        return new TooLargeException(
            message,
            error.getTooLarge().getWhat(),
            error.getTooLarge().getActual(),
            error.getTooLarge().getLimit());
      case OVERLOADED:
        return OverloadedException.atServer(
            message,
            error.getOverloaded().getRetryAfterMillis(),
            error.getOverloaded().getDiskFull());
      case COMPACTED:
        return new CompactedException(message, error.getCompacted().getCompactedRevision());
      case SESSION_EXPIRED:
        return new SessionExpiredException(message, error.getSessionExpired().getSession());
      case CLOCK_SKEW:
        return new ClockSkewException(
            message, error.getClockSkew().getAheadMillis(), error.getClockSkew().getLimitMillis());
      case DEADLINE:
        return new TimedOutException(message, null);
      case CHANGE_REFUSED:
        return new ChangeRefusedException(message);
      case LEASE_ENDED:
        return new LeaseLostException(
            message,
            error.getLeaseEnded().getLease(),
            error.hasOtherCluster() ? LossReason.CLUSTER_CHANGED : LossReason.ENDED);
      case OTHER_CLUSTER:
        return new ClusterChangedException(message, error.getOtherCluster().getRestored());
      case OVER_QUOTA:
        return new OverQuotaException(message, error.getOverQuota());
      case UNKNOWN_CALLER:
        return new AccessDeniedException(message, false);
      case NOT_ALLOWED:
        return new AccessDeniedException(message, true);
      case NODE_FAILED:
        return new NodeFailedException(what, error.getMessage(), null);
      default:
        return new RefusedException(message);
    }
  }

  /** Logs a refusal that will not pass, of a request for which no caller waits. */
  static void warnIfPermanent(String request, Throwable failure) {
    if (failure instanceof AccessDeniedException || failure instanceof InvalidRequestException) {
      Callbacks.warn("the store refuses to " + request, failure);
    }
  }

  /** Whether the same request may succeed later. */
  static boolean isTemporary(Throwable failure) {
    return failure instanceof TimedOutException
        || failure instanceof OverloadedException
        || failure instanceof NoQuorumException
        || failure instanceof NotLeaderException
        || failure instanceof NodeFailedException;
  }

  /**
   * How long to wait before a waiting call is made again: as long as the server asks, and up to
   * twice that, so that not all clients return at the same time.
   *
   * @param leastMillis the pause after other failures
   */
  static long pauseMillis(Throwable failure, long leastMillis, Platform platform) {
    long asked =
        failure instanceof OverloadedException
            ? ((OverloadedException) failure).retryAfter().toMillis()
            : 0;
    return asked <= leastMillis ? leastMillis : platform.between(asked, 2 * asked);
  }

  private static FencedException fenced(String message, FencedDetail detail) {
    return new FencedException(
        message,
        reason(detail.getReason()),
        detail.getPresentedToken(),
        WireResults.fenceState(detail.getState()));
  }

  static FencedException.Reason reason(FencedDetail.Reason reason) {
    switch (reason) {
      case STALE:
        return FencedException.Reason.STALE;
      case NEVER_MINTED:
        return FencedException.Reason.NEVER_MINTED;
      case RELEASED:
        return FencedException.Reason.RELEASED;
      case HELD:
        return FencedException.Reason.HELD;
      case NO_SUCH_FENCE:
        return FencedException.Reason.NO_SUCH_FENCE;
      case PARENT_ENDED:
        return FencedException.Reason.PARENT_ENDED;
      case OTHER_CLUSTER:
        return FencedException.Reason.OTHER_CLUSTER;
      default:
        return FencedException.Reason.OTHER;
    }
  }
}
