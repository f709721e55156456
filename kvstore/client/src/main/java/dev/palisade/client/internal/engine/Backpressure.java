package dev.palisade.client.internal.engine;

import dev.palisade.proto.kv.Error;
import java.util.random.RandomGenerator;

/** What the client does about an overloaded leader: it sends fewer calls, and repeats few. */
final class Backpressure {
  private final Timers timers;
  private final RandomGenerator random;
  private final Throttle throttle;
  private final RetryBudget retries;
  private final SendWindow window;

  Backpressure(Timers timers, RandomGenerator random) {
    this.timers = timers;
    this.random = random;
    throttle = new Throttle(random, timers.nanoTime());
    retries = new RetryBudget(timers.nanoTime());
    window = new SendWindow(timers.nanoTime());
  }

  SendWindow window() {
    return window;
  }

  /** Whether to refuse a new call in the client. */
  boolean refuses() {
    if (throttle.refuses(timers.nanoTime())) {
      return true;
    }
    retries.called();
    return false;
  }

  /** The leader answered a call on this link. */
  void answered(Link link, boolean isOverload) {
    throttle.answered(!isOverload, timers.nanoTime());
    if (isOverload) {
      window.refused(link.leaderCalls + 1, timers.nanoTime());
    } else {
      window.accepted(timers.nanoTime());
    }
  }

  /**
   * The leader is overloaded: the call waits as long as the leader asks, and for a random time that
   * doubles with each refusal.
   *
   * @return false if that is too late, or if too many calls are repeated
   */
  boolean postpone(Call call, Error error) {
    return pause(call, error) && mayRepeat();
  }

  /** The same without the budget of retries; returns false if that is too late. */
  boolean pause(Call call, Error error) {
    long pauseMillis = Math.max(1, error.getOverloaded().getRetryAfterMillis());
    long jitterNanos = random.nextLong((pauseMillis * 1_000_000) << Math.min(call.refusals++, 5));
    call.notBeforeNanos = timers.nanoTime() + pauseMillis * 1_000_000 + jitterNanos;
    return call.notBeforeNanos - call.deadlineNanos < 0;
  }

  /** Takes one retry from the budget; returns false if none is left. */
  boolean mayRepeat() {
    return retries.take(timers.nanoTime());
  }
}
