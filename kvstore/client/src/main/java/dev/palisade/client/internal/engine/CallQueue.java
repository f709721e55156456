package dev.palisade.client.internal.engine;

import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Calls of one kind that wait to be sent, in order. It skips calls that have ended in the meantime.
 *
 * <p>If many wait, and the oldest has used up a quarter of its time, more are made than can be
 * sent. Then the newest goes first: in order, each would leave when it is almost too late. If the
 * calls that were overtaken never get their turn, the queue has an {@link Overflow}.
 */
final class CallQueue {
  /** Fewer calls are not a backlog. */
  private static final int MANY = 64;

  private final ArrayDeque<Call> calls = new ArrayDeque<>();
  private final Overflow overflow = new Overflow();

  /** The {@link Call#order} of the last call that was sent before older ones. */
  private long overtakingOrder;

  void addLast(Call call) {
    call.enter(Call.Place.QUEUE);
    calls.addLast(call);
  }

  /** Puts calls that were already sent back to the front, in their order. */
  void addFirst(List<Call> earlier) {
    for (int i = earlier.size() - 1; i >= 0; i--) {
      earlier.get(i).enter(Call.Place.QUEUE);
      calls.addFirst(earlier.get(i));
    }
  }

  /** The first live call; null if there is none. */
  @Nullable Call peek() {
    Call first = calls.peekFirst();
    while (first != null && first.hasEnded()) {
      calls.removeFirst();
      first = calls.peekFirst();
    }
    return first;
  }

  /** Removes the call that {@link #peek} returned. */
  void removeFirst() {
    calls.removeFirst().leave(Call.Place.QUEUE);
  }

  /** The live call that should be sent next; null if there is none. */
  @Nullable Call next(long nowNanos) {
    Call oldest = peek();
    if (oldest == null || calls.size() <= MANY || !isGettingLate(oldest, nowNanos)) {
      return oldest;
    }
    if (!oldest.isExpendable()) {
      return oldest;
    }
    Call newest = calls.getLast();
    while (newest.hasEnded()) {
      calls.removeLast();
      newest = calls.getLast(); // The oldest is live.
    }
    return newest;
  }

  private static boolean isGettingLate(Call call, long nowNanos) {
    return nowNanos - call.addedNanos > call.timeoutNanos() / 4;
  }

  /** Removes the call that {@link #next} returned. */
  void remove(Call next) {
    if (next != calls.peekFirst()) {
      overtakingOrder = next.order;
    }
    Call removed = next == calls.peekFirst() ? calls.removeFirst() : calls.removeLast();
    Invariant.check(removed == next, "the next call is at an end", next.order, removed.order);
    removed.leave(Call.Place.QUEUE);
  }

  /**
   * Removes a call that should be refused instead of waiting; null if there is none.
   *
   * @param isOverloaded whether the leader has lately refused calls for overload
   */
  @Nullable Call takeExcess(boolean isOverloaded, long nowNanos) {
    Call oldest = peek();
    if (oldest == null) {
      return null;
    }
    if (isOverloaded && oldest.order < overtakingOrder) {
      overflow.overtaken(oldest, nowNanos);
    }
    if (!overflow.refuses(oldest, nowNanos)) {
      return null;
    }
    removeFirst();
    return oldest;
  }

  /**
   * Whether the queue refuses calls like this one, because calls arrive faster than they can be
   * sent.
   */
  boolean overflows(Call call, long nowNanos) {
    return overflow.affects(call, nowNanos);
  }

  /** Removes the calls that have ended. */
  void sweep() {
    calls.removeIf(Call::hasEnded);
  }
}
