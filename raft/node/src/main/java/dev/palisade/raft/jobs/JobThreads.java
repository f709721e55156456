package dev.palisade.raft.jobs;

import io.netty.channel.EventLoop;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes and ends the threads of a job. A thread starts with its first task. */
final class JobThreads {
  private static final Logger LOG = LoggerFactory.getLogger("palisade.node");

  /** A thread without tasks ends after this time, unless it serves sockets. */
  private static final long IDLE_SECONDS = 60;

  private JobThreads() {}

  static ExecutorService open(Job job) {
    ThreadFactory platform =
        work ->
            Thread.ofPlatform()
                .daemon()
                .name(job.thread())
                .unstarted(job.hasLowPriority() ? LowPriority.of(work) : work);
    return switch (job.kind()) {
      case ACTOR, QUEUE ->
          new ThreadPoolExecutor(
              0,
              1,
              IDLE_SECONDS,
              TimeUnit.SECONDS,
              new LinkedBlockingQueue<>(job.mostWaiting()),
              platform);
      case PERIODIC, TIMER -> timer(platform);
      // A virtual thread has no priority of its own.
      case PARALLEL ->
          Executors.newThreadPerTaskExecutor(
              job.hasLowPriority() ? platform : Thread.ofVirtual().name(job.thread()).factory());
      case NETWORK -> EventLoops.single(job.thread()).next();
    };
  }

  private static ExecutorService timer(ThreadFactory factory) {
    ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1, factory);
    timer.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    timer.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
    timer.allowCoreThreadTimeOut(true);
    return timer;
  }

  static void end(Job job, ExecutorService threads) {
    if (threads instanceof EventLoop loop) {
      EventLoops.end(loop);
      return;
    }
    if (job.stop().interrupts()) {
      threads.shutdownNow();
    } else {
      threads.shutdown();
    }
    long millis = job.stop().waitMillis();
    if (millis == 0 || await(threads, millis)) {
      return;
    }
    if (millis < Job.Stop.USUAL_MILLIS) {
      LOG.info("stopping without waiting for the thread {}", job.thread());
    } else {
      LOG.warn("the thread {} did not end within {} s", job.thread(), millis / 1_000);
    }
  }

  /** An interrupt does not end the wait, because the caller then frees what the threads use. */
  static boolean await(ExecutorService threads, long millis) {
    try {
      return threads.awaitTermination(millis, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      boolean hasEnded = await(threads, millis);
      Thread.currentThread().interrupt();
      return hasEnded;
    }
  }
}
