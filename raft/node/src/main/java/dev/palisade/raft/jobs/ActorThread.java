package dev.palisade.raft.jobs;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * The thread of a passive actor. It runs turns while there is something to do, then sleeps until it
 * gets a signal or the deadline passes. If a turn fails, it halts the process.
 */
public final class ActorThread {

  /** When the next turn is due without a signal, in monotonic nanoseconds. */
  @FunctionalInterface
  public interface Deadline {
    /** For actors that wait for signals only. */
    Deadline NEVER = () -> Long.MAX_VALUE;

    long nanos();
  }

  private final Worker worker;
  private final AtomicBoolean signalled = new AtomicBoolean();
  private volatile boolean stopping;
  private volatile @Nullable Thread thread;

  /** Only that thread uses it. */
  private long deadlineNanos;

  /** The thread ends with these jobs, after its current turn. */
  public ActorThread(Jobs jobs, Job job) {
    worker = jobs.start(job);
    jobs.atStop(this::stop);
  }

  public void start(Turn turn, Deadline deadline) {
    worker.turn = turn;
    worker.threads().execute(() -> loop(() -> runTurn(deadline)));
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

  private void stop() {
    stopping = true;
    LockSupport.unpark(thread);
  }

  /** What this thread does now, and how busy it was. Any thread. */
  public LoopFigures figures() {
    return worker.figures();
  }

  private void loop(Turn turn) {
    thread = Thread.currentThread();
    while (!stopping) {
      signalled.set(false);
      switch (worker.run(turn)) {
        case HAS_MORE -> {}
        case DONE -> sleep();
        case FAILED -> stopping = true;
      }
    }
  }

  private boolean runTurn(Deadline deadline) throws Exception {
    if (worker.turn.run()) {
      return true;
    }
    deadlineNanos = deadline.nanos();
    return false;
  }

  private void sleep() {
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
