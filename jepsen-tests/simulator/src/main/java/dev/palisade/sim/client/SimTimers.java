package dev.palisade.sim.client;

import dev.palisade.client.internal.engine.Timers;
import dev.palisade.sim.world.Scheduler;

/** Simulated time for a client. */
public record SimTimers(Scheduler scheduler) implements Timers {
  @Override
  public long nanoTime() {
    return scheduler.nowNanos();
  }

  @Override
  public void schedule(Runnable task, long delayNanos) {
    scheduler.after(delayNanos, task);
  }
}
