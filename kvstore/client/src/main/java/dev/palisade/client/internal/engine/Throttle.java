package dev.palisade.client.internal.engine;

import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.OverloadedDetail;
import java.util.Arrays;
import java.util.random.RandomGenerator;

/**
 * Refuses calls in the client while the leader refuses most of them, because refusing costs the
 * leader something too. With {@code K} = 2, at least half of what is sent finds room, and the
 * client notices soon when there is more (adaptive throttling, "Handling Overload" in Beyer et al.,
 * Site Reliability Engineering, 2016).
 *
 * <p>After a time in which the leader refused everything, that rule alone would refuse calls for
 * most of a minute, although the leader accepts them again. So a tenth of the calls always goes to
 * the leader, and once it refuses none of them, the client forgets the past.
 */
final class Throttle {
  /** The error of a call that is refused here. */
  static final Error REFUSAL =
      Error.newBuilder()
          .setCode(ErrorCode.OVERLOADED)
          .setMessage(
              "the leader refuses most calls, so this client sends fewer; make fewer calls, or try"
                  + " again later")
          .setOverloaded(OverloadedDetail.newBuilder().setRetryAfterMillis(1_000))
          .build();

  private static final int K = 2;
  private static final int SECONDS = 10;
  private static final long SECOND_NANOS = 1_000_000_000;

  /** Fewer answers say little. */
  private static final int LEAST_ANSWERS = 50;

  private static final double MOST_REFUSED = 0.9;

  /** So many accepted calls in a row, for at least a second, end an overload. */
  private static final int ACCEPTED_IN_A_ROW = 10;

  private final RandomGenerator random;
  private final long beganNanos;

  // Of the last seconds, in rings.
  private final long[] asked = new long[SECONDS];
  private final long[] accepted = new long[SECONDS];
  private long allAsked;
  private long allAccepted;
  private long second;

  private long refusedNanos;
  private int acceptedInARow;

  Throttle(RandomGenerator random, long nowNanos) {
    this.random = random;
    beganNanos = nowNanos;
    refusedNanos = nowNanos;
  }

  /** The leader answered a call; it accepted it unless it was overloaded. */
  void answered(boolean wasAccepted, long nowNanos) {
    count(wasAccepted ? 1 : 0, nowNanos);
    if (!wasAccepted) {
      refusedNanos = nowNanos;
      acceptedInARow = 0;
    } else if (++acceptedInARow >= ACCEPTED_IN_A_ROW
        && allAccepted < allAsked
        && nowNanos - refusedNanos > SECOND_NANOS) {
      allAsked = 0;
      allAccepted = 0;
      Arrays.fill(asked, 0);
      Arrays.fill(accepted, 0);
    }
  }

  /** Whether to refuse a new call. */
  boolean refuses(long nowNanos) {
    advance(nowNanos);
    long excess = allAsked - K * allAccepted;
    if (allAsked < LEAST_ANSWERS || excess <= 0) {
      return false;
    }
    boolean refuses =
        random.nextDouble() < Math.min(MOST_REFUSED, (double) excess / (allAsked + 1));
    if (refuses) {
      count(0, nowNanos);
    }
    return refuses;
  }

  private void count(int acceptedNow, long nowNanos) {
    advance(nowNanos);
    int at = (int) (second % SECONDS);
    asked[at]++;
    accepted[at] += acceptedNow;
    allAsked++;
    allAccepted += acceptedNow;
  }

  private void advance(long nowNanos) {
    long now = (nowNanos - beganNanos) / SECOND_NANOS;
    for (int left = SECONDS; second < now && left > 0; left--) {
      second++;
      int at = (int) (second % SECONDS);
      allAsked -= asked[at];
      allAccepted -= accepted[at];
      asked[at] = 0;
      accepted[at] = 0;
    }
    second = Math.max(second, now);
  }
}
