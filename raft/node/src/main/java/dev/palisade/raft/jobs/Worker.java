package dev.palisade.raft.jobs;

import io.netty.channel.EventLoop;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A job that has started. It measures each turn and task, and gives each failure the declared
 * result. After its stop, it drops new tasks. Thread-safe.
 */
public final class Worker implements Executor {
  private static final Logger LOG = LoggerFactory.getLogger("palisade.node");

  /** The least pause after a turn that failed. */
  private static final long RETRY_MILLIS = 1_000;

  /** A shared thread does rare work early, at multiples of this, so that it wakes once for all. */
  private static final long GRID_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private static final long IDLE = Long.MIN_VALUE;

  /** How a turn ended. */
  enum Result {
    HAS_MORE,
    DONE,
    FAILED
  }

  final Job job;
  final JobAccount account;

  /** What a periodic job or an actor repeats. */
  volatile Turn turn = () -> false;

  private final ExecutorService threads;
  private final Halt halt;

  /** When the current turn began; {@link #IDLE} between turns. */
  private final AtomicLong turnNanos = new AtomicLong(IDLE);

  private volatile boolean hasHalted;

  Worker(Job job, ExecutorService threads, JobAccount account, Halt halt) {
    this.job = job;
    this.threads = threads;
    this.account = account;
    this.halt = halt;
  }

  /** Returns false if the queue is full, or the job has stopped. */
  public boolean offer(Runnable task) {
    try {
      threads.execute(() -> run(once(task)));
      return true;
    } catch (RejectedExecutionException fullOrStopped) {
      return false;
    }
  }

  /** Like {@link #offer}, for a task that may be dropped. */
  @Override
  public void execute(Runnable task) {
    offer(task);
  }

  /** Runs a task of a timer, or of a periodic or network job. The result can cancel it. */
  public Future<?> schedule(Runnable task, long delay, TimeUnit unit) {
    return after(unit.toNanos(delay), () -> run(once(task)));
  }

  /** Begins the turns of a periodic job; the first follows one period from now. */
  public void repeat(Turn each) {
    turn = each;
    nextTurnAfter(job.periodMillis());
  }

  private void nextTurnAfter(long millis) {
    if (!hasHalted) {
      var _ = after(TimeUnit.MILLISECONDS.toNanos(millis), this::runAndRepeat);
    }
  }

  private void runAndRepeat() {
    nextTurnAfter(
        switch (run(turn)) {
          case HAS_MORE -> 0;
          case DONE -> job.periodMillis();
          case FAILED -> Math.max(job.periodMillis(), RETRY_MILLIS);
        });
  }

  private Future<?> after(long nanos, Runnable work) {
    boolean isOnGrid = job.sharesThread() && nanos >= GRID_NANOS;
    long earlyNanos = isOnGrid ? Math.floorMod(System.nanoTime() + nanos, GRID_NANOS) : 0;
    try {
      return ((ScheduledExecutorService) threads)
          .schedule(work, nanos - earlyNanos, TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException stopped) {
      return CompletableFuture.failedFuture(stopped);
    }
  }

  /** A turn that leaves no more work. */
  public static Turn once(Runnable task) {
    return () -> {
      task.run();
      return false;
    };
  }

  /** All work of all jobs passes through here. */
  Result run(Turn work) {
    if (hasHalted) {
      return Result.FAILED;
    }
    long began = System.nanoTime();
    turnNanos.lazySet(began);
    try {
      return work.run() ? Result.HAS_MORE : Result.DONE;
    } catch (Throwable e) { // An executor would hide it.
      failed(e);
      return Result.FAILED;
    } finally {
      turnNanos.lazySet(IDLE);
      account.worked(System.nanoTime() - began);
    }
  }

  /** Gives a failure its declared result. A task calls it for one that it has to catch. */
  public void failed(Throwable cause) {
    if (job.onFailure() == Job.OnFailure.HALT) {
      hasHalted = true;
      halt.halt(job.name(), cause);
    } else if (isStopping()) {
      LOG.info("the job {} ended early, because it stops: {}", job.name(), cause.toString());
    } else if (account.failed(cause, System.nanoTime())) {
      LOG.error("the job {} failed, and will run again: {}", job.name(), cause.toString(), cause);
    }
  }

  /** The thread of a network job, for its sockets. */
  public EventLoop loop() {
    return (EventLoop) threads;
  }

  /** For tasks that are neither measured nor guarded. */
  ExecutorService threads() {
    return threads;
  }

  public boolean isStopping() {
    return threads.isShutdown();
  }

  /** Whether it has stopped and its last task is over, after at most this wait. */
  public boolean endsWithin(long millis) {
    return JobThreads.await(threads, millis);
  }

  LoopFigures figures() {
    long began = turnNanos.get();
    long running = began == IDLE ? 0 : Math.max(0, System.nanoTime() - began);
    return new LoopFigures(job.name(), !hasHalted && !isStopping(), running, account.busyNanos());
  }
}
