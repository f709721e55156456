package dev.palisade.kv.server.port;

import dev.palisade.kv.etcd.call.Scheduler;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Runs tasks and timers on the thread that serves clients. */
public record ClientScheduler(ScheduledExecutorService thread) implements Scheduler {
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
