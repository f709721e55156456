package dev.palisade.client;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Which threads of one client hold a {@link FencedLock}, or wait for it. It keeps nothing for a
 * name that nobody uses. Thread-safe.
 */
final class ThreadHolds {
  private final Map<String, Users> byName = new ConcurrentHashMap<>();
  private final ThreadLocal<@Nullable Map<String, Hold>> ofThread = new ThreadLocal<>();

  private static final class Users {
    /** Threads that need the lock alone take turns, so that only one of them waits at the store. */
    final Semaphore turn = new Semaphore(1, true);

    /** Changes only within the map's lock. */
    int count;
  }

  /** Takes the turn among the threads of this process; returns false if it gives up. */
  interface TurnWait<E extends Exception> {
    boolean take(Semaphore turn) throws E;
  }

  /** One thread's use of a lock, from its wait until it unlocks, dies or loses the lock. */
  final class Use {
    private final String name;
    private final Users users;
    private final AtomicBoolean isOver = new AtomicBoolean();
    private volatile boolean hasTurn;

    Use(String name) {
      this.name = name;
      users =
          byName.compute(
              name,
              (key, before) -> {
                Users now = before == null ? new Users() : before;
                now.count++;
                return now;
              });
    }

    <E extends Exception> boolean takeTurn(TurnWait<E> wait) throws E {
      hasTurn = wait.take(users.turn);
      return hasTurn;
    }

    /** Lets the next thread in. Any thread may call it, and more than once. */
    void end() {
      if (isOver.compareAndSet(false, true)) {
        if (hasTurn) {
          users.turn.release();
        }
        byName.computeIfPresent(name, (key, now) -> --now.count == 0 ? null : now);
      }
    }
  }

  /** One thread's hold. Only that thread touches the fields that change. */
  static final class Hold {
    final LockHandle handle;
    final AcquireOptions options;
    final Use use;

    /** How often the thread must unlock. */
    int count = 1;

    /** Whether the thread has learnt that this hold is lost. */
    boolean knowsLoss;

    /** A lost hold that the thread has not unlocked. */
    private @Nullable Hold outer;

    Hold(LockHandle handle, AcquireOptions options, Use use) {
      this.handle = handle;
      this.options = options;
      this.use = use;
    }

    /** Frees the lock for others; its thread can still unlock. Any thread. */
    void abandon() {
      var unused = handle.closeAsync();
      use.end();
    }
  }

  Use beginUse(String name) {
    return new Use(name);
  }

  boolean isIdle(String name) {
    return !byName.containsKey(name);
  }

  /** The newest hold of this thread, even if it is lost. */
  @Nullable Hold own(String name) {
    Map<String, Hold> holds = ofThread.get();
    return holds == null ? null : holds.get(name);
  }

  /** Notes a hold of this thread. */
  void add(String name, Hold hold) {
    Map<String, Hold> holds = ofThread.get();
    if (holds == null) {
      holds = new HashMap<>();
      ofThread.set(holds);
    }
    Hold lost = holds.put(name, hold);
    if (lost != null && lost.outer != null) { // A thread may never unlock what it has lost.
      lost.count += lost.outer.count;
      lost.outer = null;
    }
    hold.outer = lost;
  }

  /** Forgets the newest hold of this thread. */
  void remove(String name) {
    Map<String, Hold> holds = ofThread.get();
    if (holds != null) {
      holds.computeIfPresent(name, (key, newest) -> newest.outer);
      if (holds.isEmpty()) {
        ofThread.remove();
      }
    }
  }
}
