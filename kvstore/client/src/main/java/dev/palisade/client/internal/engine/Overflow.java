package dev.palisade.client.internal.engine;

import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.OverloadedDetail;

/**
 * Decides when a {@link CallQueue} refuses calls early. A burst is not an overflow: its calls wait
 * for as long as their deadlines allow. But once a call is about to reach its deadline because
 * newer ones overtook it, some calls will fail anyway. From then on, a call that has waited for 2 %
 * of its timeout is refused. Its caller finds out early, and the other calls do not wait behind it.
 * The overflow ends after a second without a refusal.
 */
final class Overflow {
  private static final int QUIET_MILLIS = 1_000;

  /** The error of a call that is refused here. */
  static final Error REFUSAL =
      Error.newBuilder()
          .setCode(ErrorCode.OVERLOADED)
          .setMessage(
              "this client makes more calls than the leader can answer; make fewer calls, or try"
                  + " again later")
          .setOverloaded(OverloadedDetail.newBuilder().setRetryAfterMillis(QUIET_MILLIS))
          .build();

  /** During an overflow, a call waits for at most its timeout divided by this. */
  private static final int WAITS_OF_TIMEOUT = 50;

  /** The timeout of the last call that nearly expired; 0 if none did. */
  private long timeoutNanos;

  private long refusedNanos;

  /** Newer calls were sent before this one, which still waits. */
  void overtaken(Call call, long nowNanos) {
    if (call.deadlineNanos - nowNanos < call.timeoutNanos() / 10) {
      timeoutNanos = call.timeoutNanos();
      refusedNanos = nowNanos;
    }
  }

  /**
   * Whether an overflow is in progress and applies to this call. Calls with much longer timeouts
   * may still succeed.
   */
  boolean affects(Call call, long nowNanos) {
    return timeoutNanos > 0
        && nowNanos - refusedNanos < QUIET_MILLIS * 1_000_000L
        && call.isExpendable()
        && call.timeoutNanos() / 2 <= timeoutNanos;
  }

  /** Whether to refuse this waiting call now. */
  boolean refuses(Call call, long nowNanos) {
    boolean refuses =
        affects(call, nowNanos)
            && nowNanos - call.addedNanos > call.timeoutNanos() / WAITS_OF_TIMEOUT;
    if (refuses) {
      refusedNanos = nowNanos;
    }
    return refuses;
  }
}
