package dev.palisade.raft.jobs;

import dev.palisade.raft.jobs.ActorThread.Deadline;
import io.netty.util.concurrent.EventExecutor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Runs a passive actor on a network thread, so that a message is read, handled and answered without
 * waking another thread. Its turns must not block. If a turn fails, it halts the process.
 */
public final class EventLoopActor {
  /** After this many turns, the thread reads its sockets before the actor continues. */
  private static final int MOST_TURNS_IN_A_ROW = 3;

  private final Worker worker;
  private final EventExecutor loop;
  private final Turn pass = this::pass;
  private final Runnable run = this::run;

  /** Whether a run is queued or under way. Set from the outset, since the start queues one. */
  private final AtomicBoolean isDue = new AtomicBoolean(true);

  /** Whether a signal has come since the last turn began. */
  private volatile boolean isSignalled;

  private volatile boolean hasEnded;

  // After the start, only the loop touches them.
  private Deadline deadline = Deadline.NEVER;
  private @Nullable Future<?> timer;
  private long timerNanos;

  public EventLoopActor(Worker worker) {
    this.worker = worker;
    loop = worker.loop();
  }

  public void start(Turn turn, Deadline deadline) {
    worker.turn = turn;
    this.deadline = deadline;
    loop.execute(run);
  }

  /** Requests a turn, which never runs within this call. Any thread; a request is never lost. */
  public void signal() {
    isSignalled = true;
    if (!isDue.get() && isDue.compareAndSet(false, true)) {
      try {
        loop.execute(run);
      } catch (RejectedExecutionException closed) {
        hasEnded = true;
      }
    }
  }

  /** Returns after the last turn. Call it before the loop ends. */
  public void stop() {
    hasEnded = true;
    if (!loop.inEventLoop()) {
      var _ = loop.submit(() -> {}).awaitUninterruptibly();
    }
  }

  /** What this actor does now, and how busy it was. Any thread. */
  public LoopFigures figures() {
    return worker.figures();
  }

  private void run() {
    if (!hasEnded) {
      worker.run(pass);
    }
  }

  private boolean pass() throws Exception {
    boolean hasMore = runTurns() || !sleep();
    if (hasMore) {
      // Netty runs a plain task before it reads again, and a scheduled one afterwards.
      var _ = loop.schedule(run, 0, TimeUnit.NANOSECONDS);
    }
    return hasMore;
  }

  /** Returns whether work may be left. */
  private boolean runTurns() throws Exception {
    for (int turns = 0; turns < MOST_TURNS_IN_A_ROW && !hasEnded; turns++) {
      isSignalled = false;
      if (!worker.turn.run()) {
        return false;
      }
    }
    return !hasEnded;
  }

  /** Returns false if a signal has come that found this run under way, and so queued none. */
  private boolean sleep() {
    wakeAt(deadline.nanos());
    isDue.set(false);
    return !(isSignalled && isDue.compareAndSet(false, true));
  }

  /** Most turns postpone the deadline. The earlier timer then stays, and costs one empty turn. */
  private void wakeAt(long deadlineNanos) {
    if (deadlineNanos == Long.MAX_VALUE || (timer != null && timerNanos - deadlineNanos <= 0)) {
      return;
    }
    if (timer != null) {
      timer.cancel(false);
    }
    timerNanos = deadlineNanos;
    timer = loop.schedule(this::timeIsUp, deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
  }

  private void timeIsUp() {
    timer = null;
    signal();
  }
}
