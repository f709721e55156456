package dev.palisade.kv.edge.admission;

import dev.palisade.kv.edge.wire.WireErrors;

/**
 * How long a refused client should wait before it tries again. The longer the node refuses
 * operations, the more of them come back, so the pause grows too. Then a client retries an
 * operation a few times before its deadline, not a hundred times.
 */
final class RetryPause {
  static final long LEAST_MILLIS = WireErrors.LEAST_RETRY_MILLIS;
  static final long MOST_MILLIS = 1_000;

  private volatile long millis = LEAST_MILLIS;
  private long refusedBefore;
  private long begunBefore;

  long millis() {
    return millis;
  }

  /**
   * Adapts the pause to what happened since the last call.
   *
   * @param refused operations that were refused so far because there was too much to do
   * @param begun operations that have begun so far
   */
  void adapt(long refused, long begun) {
    long refusedNow = refused - refusedBefore;
    long begunNow = begun - begunBefore;
    refusedBefore = refused;
    begunBefore = begun;
    millis =
        10 * refusedNow > begunNow
            ? Math.min(MOST_MILLIS, millis + millis / 2)
            : Math.max(LEAST_MILLIS, millis / 2);
  }
}
