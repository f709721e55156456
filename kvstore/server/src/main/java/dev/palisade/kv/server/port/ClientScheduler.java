package dev.palisade.kv.server.port;

import static dev.palisade.raft.jobs.Job.OnFailure.REPORT;

import dev.palisade.kv.etcd.call.Scheduler;
import dev.palisade.raft.jobs.Job;
import dev.palisade.raft.jobs.Worker;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** Runs tasks and timers on the thread that serves clients. */
public record ClientScheduler(Worker thread) implements Scheduler {
  public static final Job JOB = Job.network("clients", REPORT).on("clients-0");

  @Override
  public long nowNanos() {
    return System.nanoTime();
  }

  @Override
  public void execute(Runnable task) {
    thread.execute(task);
  }

  @Override
  public Timer schedule(Runnable task, long delay, TimeUnit unit) {
    Future<?> scheduled = thread.schedule(task, delay, unit);
    return () -> scheduled.cancel(false);
  }
}
