package dev.palisade.kv.edge.admission;

import dev.palisade.kv.state.command.Outcome;
import dev.palisade.raft.replica.PendingProposal;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The operations of one connection and one class that wait to begin. If {@link CoDel} finds that
 * more arrive than the node can process, some of the oldest are refused, so that the client slows
 * down. The others are served in their order, until the oldest has used up a quarter of its time:
 * then the newest goes first, since its caller is the most likely to still wait (Maurer, "Fail at
 * Scale", 2015). Operations that arrived together keep their order even then. An operation that has
 * used up half of its time is always refused, so that its caller can still try again.
 *
 * <p>None of that applies to a caller that waits. If its operation finds no room, here or at the
 * leader, it is deferred. Each operation of the queue that frees its room lets one deferred
 * operation in, as each acknowledgement does in TCP. Once no refusal has come for a while, it lets
 * in two, and one more tries in every turn. Only turns that serve clients use the queue.
 */
public final class ConnectionQueue {
  /** The oldest of several operations waits for at most this long and one commit. */
  static final long MOST_WAITING_NANOS = 2_000_000_000;

  /** While a queue that has just refused operations is longer, its streams are not read. */
  static final int MOST_STANDING = 256;

  /**
   * For this long after a refusal. Otherwise a flood would refill the queue whenever it is empty.
   */
  private static final long LATELY_NANOS = 1_000_000_000;

  private final List<Runnable> observers = new ArrayList<>();

  /** Grouped by their time of arrival; no group is empty. */
  private final ArrayDeque<ArrayDeque<QueuedOperation>> waiting = new ArrayDeque<>();

  private int size;
  private final CoDel coDel = new CoDel();
  private boolean hasRefusedLately;
  private long refusedNanos;
  private int sharers = 1;

  /** As of the last {@link #takeStale}. */
  private boolean isGettingLate;

  /** Those that must be admitted again. */
  private final ArrayDeque<QueuedOperation> deferred = new ArrayDeque<>(0);

  /** How many operations have freed their room since the last {@link #resume}. */
  private int credits;

  /** Whether one has done so since the last {@link #defer}. */
  private boolean isMoving;

  private long deferredNanos;
  private long pauseNanos;

  /** So many queues of its party wait; together they may stand as long as one. */
  void sharesTurnsWith(int queues) {
    sharers = queues;
  }

  boolean isEmpty() {
    return waiting.isEmpty();
  }

  void add(QueuedOperation operation) {
    if (waiting.isEmpty()) {
      coDel.reset();
    }
    hasRefusedLately &= operation.arrivedNanos() - refusedNanos < LATELY_NANOS;
    if (waiting.isEmpty()
        || waiting.getLast().getLast().arrivedNanos() != operation.arrivedNanos()) {
      waiting.addLast(new ArrayDeque<>(1));
    }
    waiting.getLast().addLast(operation);
    size++;
  }

  /** Whether further operations would only be refused, at the cost of other clients. */
  boolean isBackedUp() {
    return hasRefusedLately && size > MOST_STANDING / sharers;
  }

  /** Runs this once, before the next operation leaves. It must not use the queue. */
  public void beforeNextLeaves(Runnable observer) {
    observers.add(observer);
  }

  private void tellObservers() {
    observers.forEach(Runnable::run);
    observers.clear();
  }

  /**
   * Removes an operation that has waited for too long; null if there is none. A wait for one commit
   * is no sign of a standing queue, and a client with one operation here cannot slow down.
   *
   * @param commitNanos how long a commit takes by itself
   */
  @Nullable QueuedOperation takeStale(long nowNanos, long commitNanos) {
    if (waiting.isEmpty()) {
      return null;
    }
    QueuedOperation oldest = waiting.getFirst().getFirst();
    if (oldest.waitsForRoom(nowNanos)) {
      isGettingLate = false;
      return null;
    }
    long delay = nowNanos - oldest.arrivedNanos();
    long timeout = oldest.deadlineNanos() - oldest.arrivedNanos();
    boolean isAlone = size == 1 && !hasRefusedLately;
    long mostDelay =
        isAlone ? timeout / 2 : Math.min(timeout / 2, MOST_WAITING_NANOS + commitNanos);
    isGettingLate = delay > mostDelay / 2;
    boolean isLate = delay > mostDelay;
    boolean isDropped = coDel.drops(isAlone ? 0 : delay - commitNanos, timeout, nowNanos);
    if (isLate || isDropped) {
      hasRefusedLately = true;
      refusedNanos = nowNanos;
      tellObservers();
    }
    return isLate || isDropped ? takeFirst(waiting) : null;
  }

  /** Removes the next operation; null if there is none. */
  @Nullable QueuedOperation take() {
    tellObservers();
    return takeFirst(isGettingLate ? waiting.reversed() : waiting);
  }

  private @Nullable QueuedOperation takeFirst(Deque<ArrayDeque<QueuedOperation>> groups) {
    ArrayDeque<QueuedOperation> group = groups.peekFirst();
    if (group == null) {
      return null;
    }
    if (group.size() == 1) {
      groups.removeFirst();
    }
    size--;
    return group.removeFirst();
  }

  // Deferred operations.

  int deferred() {
    return deferred.size();
  }

  void deferLast(QueuedOperation operation) {
    deferred.addLast(operation);
  }

  /**
   * An operation found no room. It keeps its place at the front, unless the queue does not move:
   * then it may lack something that those behind it do not need.
   */
  void defer(QueuedOperation operation, long retryMillis, long nowNanos) {
    if (isMoving) {
      deferred.addFirst(operation);
    } else {
      deferred.addLast(operation);
    }
    isMoving = false;
    deferredNanos = nowNanos;
    pauseNanos = Math.max(retryMillis, RetryPause.LEAST_MILLIS) * 1_000_000;
  }

  void freed() {
    credits++;
    isMoving = true;
  }

  void dropEnded() {
    deferred.removeIf(QueuedOperation::hasEnded);
  }

  /**
   * Lets those begin again that are likely to find room.
   *
   * @param withRoom the classes in which any connection has just freed some; that is the best
   *     moment to try, so half of the pause is enough
   */
  void resume(Set<WorkClass> withRoom, long nowNanos, List<PendingProposal<Outcome>> proposals) {
    boolean isRoomFree = !deferred.isEmpty() && withRoom.contains(deferred.getFirst().workClass());
    boolean isPaused = nowNanos - deferredNanos < (isRoomFree ? pauseNanos / 2 : pauseNanos);
    int due = Math.min(isPaused ? credits : 2 * credits + 1, deferred.size());
    credits = 0;
    for (int i = 0; i < due; i++) {
      deferred.removeFirst().beginAgain(nowNanos, proposals);
    }
  }
}
