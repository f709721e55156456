package dev.palisade.kv.edge.observe;

import dev.palisade.proto.kv.Operation.RequestCase;
import dev.palisade.proto.kv.Result;

/**
 * Chooses the calls that observers get. Their number is limited, so that observing costs little
 * when everything is slow or refused. Thread-safe.
 */
final class NotableCalls {
  /** A call that takes longer is slow. */
  static final long SLOW_NANOS = 100_000_000;

  private static final long WINDOW_NANOS = 1_000_000_000;

  /** How many refused ones, and how many slow ones, observers get in a second. */
  private static final int MOST = 50;

  private long windowNanos;
  private int refused;
  private int slow;

  /** Whether this call was refused because of the state, so that its error has evidence. */
  static boolean hasEvidence(Result.Builder result) {
    return result.hasError()
        && switch (result.getError().getCode()) {
          case FENCED, UNGUARDED, OVER_QUOTA, LEASE_ENDED, SESSION_EXPIRED, CLOCK_SKEW -> true;
          default -> false;
        };
  }

  /** Whether an operator may want to look at this call. */
  boolean isNotable(RequestCase kind, Result.Builder result, long nowNanos, long tookNanos) {
    boolean isRefused = hasEvidence(result);
    boolean isSlow = tookNanos >= SLOW_NANOS && !mayWait(kind);
    return (isRefused || isSlow) && isAmongTheFirst(isRefused, nowNanos);
  }

  private synchronized boolean isAmongTheFirst(boolean isRefused, long nowNanos) {
    if (nowNanos - windowNanos >= WINDOW_NANOS) {
      windowNanos = nowNanos;
      refused = 0;
      slow = 0;
    }
    return isRefused ? ++refused <= MOST : ++slow <= MOST;
  }

  /** These are answered when something happens, or read long lists in the background. */
  private static boolean mayWait(RequestCase kind) {
    return switch (kind) {
      case AWAIT, OBSERVE, LIST_FENCES, LIST_LEASES, LIST_PLACES -> true;
      default -> false;
    };
  }
}
