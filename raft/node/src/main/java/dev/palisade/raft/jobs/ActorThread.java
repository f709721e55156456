package dev.palisade.raft.jobs;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * The thread of a passive actor. It runs turns while there is something to do, then sleeps until it
 * gets a signal or the deadline passes. If a turn fails, it halts the process.
 */
public final class ActorThread {
  /** One turn. */
  @FunctionalInterface
  public interface Turn {
    /** Whether there was anything to do. */
    boolean run() throws Exception;
  }

  /** When the next turn is due without a signal, in monotonic nanoseconds. */
  @FunctionalInterface
  public interface Deadline {
    /** For actors that wait for signals only. */
    Deadline NEVER = () -> Long.MAX_VALUE;

    long nanos();
  }

  private static final long IDLE = Long.MIN_VALUE;

  private final String name;
  private final Halt halt;
  private final AtomicBoolean signalled = new AtomicBoolean();

  /** When the current turn began; {@link #IDLE} between turns. */
  private final AtomicLong turnNanos = new AtomicLong(IDLE);

  private final AtomicLong busyNanos = new AtomicLong();
  private volatile boolean stopping;
  private volatile Thread thread = Thread.currentThread();

  public ActorThread(String name, Halt halt) {
    this.name = name;
    this.halt = halt;
  }

  public void start(Turn turn, Deadline deadline) {
    Thread started = Thread.ofPlatform().name(name).daemon().unstarted(() -> loop(turn, deadline));
    thread = started;
    started.start();
  }

  /**
   * Requests a turn. Any thread may call this. A request is never lost, and is cheap if a turn is
   * already due.
   */
  public void signal() {
    if (!signalled.get() && signalled.compareAndSet(false, true)) {
      LockSupport.unpark(thread);
    }
  }

  /** Ends the thread after the current turn. */
  public void stop() throws InterruptedException {
    stopping = true;
    LockSupport.unpark(thread);
    if (thread != Thread.currentThread()) {
      thread.join();
    }
  }

  /** What this thread does now, and how busy it was. Any thread. */
  public LoopFigures figures() {
    long began = turnNanos.get();
    long turn = began == IDLE ? 0 : Math.max(0, System.nanoTime() - began);
    return new LoopFigures(name, thread.isAlive(), turn, busyNanos.get());
  }

  private void loop(Turn turn, Deadline deadline) {
    try {
      long began = System.nanoTime();
      while (!stopping) {
        signalled.set(false);
        turnNanos.lazySet(began);
        boolean worked = turn.run();
        long ended = System.nanoTime();
        busyNanos.lazySet(busyNanos.get() + ended - began);
        began = ended;
        if (!worked) {
          turnNanos.lazySet(IDLE);
          sleep(deadline.nanos());
          began = System.nanoTime();
        }
      }
    } catch (Throwable e) { // The process ends here.
      halt.halt(name, e);
    }
  }

  private void sleep(long deadlineNanos) {
    if (signalled.get() || stopping) {
      return;
    }
    if (deadlineNanos == Long.MAX_VALUE) {
      LockSupport.park(this);
      return;
    }
    long wait = deadlineNanos - System.nanoTime();
    if (wait > 0) {
      LockSupport.parkNanos(this, wait);
    }
  }
}
