package dev.palisade.sim.client;

import dev.palisade.client.internal.engine.ClockReading;
import dev.palisade.client.internal.engine.Timers;
import dev.palisade.sim.world.Scheduler;
import dev.palisade.sim.world.SimClock;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The machine of a client. Its clocks drift, its process may be paused, and the whole machine may
 * sleep, which also stops its monotonic clock. Events that arrive in the meantime are queued and
 * handled when the process continues. Not thread-safe.
 */
final class ClientMachine implements Timers {
  /** More readings than are taken while a request is on its way. */
  private static final int READINGS = 50_000;

  private final Scheduler scheduler;
  private final SimClock clock;
  private final Runnable resumed;
  private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();

  /** The simulated time of the newest readings. */
  private final Map<ClockReading, Long> readings = new LinkedHashMap<>();

  private boolean isStopped;
  private boolean isCatchingUp;

  /**
   * @param resumed runs first when the process continues
   */
  ClientMachine(Scheduler scheduler, SimClock clock, Runnable resumed) {
    this.scheduler = scheduler;
    this.clock = clock;
    this.resumed = resumed;
  }

  boolean isStopped() {
    return isStopped;
  }

  /**
   * Whether the process was paused and has not yet handled everything that arrived in the meantime.
   */
  boolean isCatchingUp() {
    return isCatchingUp;
  }

  @Override
  public long nanoTime() {
    return clock.monotonicNanos();
  }

  ClockReading read() {
    ClockReading now = new ClockReading(clock.monotonicNanos(), clock.wallNanos());
    readings.put(now, scheduler.nowNanos());
    if (readings.size() > READINGS) {
      readings.remove(readings.keySet().iterator().next());
    }
    return now;
  }

  /** The simulated time at which {@link #read} returned this. */
  long timeOf(ClockReading reading) {
    Long time = readings.get(reading);
    if (time == null) {
      throw new IllegalStateException("no recent reading of this machine: " + reading);
    }
    return time;
  }

  @Override
  public void schedule(Runnable task, long delayNanos) {
    long due = nanoTime() + delayNanos;
    scheduler.at(clock.trueTimeOf(due), () -> run(() -> runWhenDue(task, due)));
  }

  /** A machine that slept meanwhile has more time to wait. */
  private void runWhenDue(Runnable task, long dueNanos) {
    long left = dueNanos - nanoTime();
    if (left > 0) {
      schedule(task, left);
    } else {
      task.run();
    }
  }

  /** Runs an event now, or when the process continues. */
  void run(Runnable event) {
    if (isStopped || isCatchingUp) {
      waiting.addLast(event);
    } else {
      event.run();
    }
  }

  /** Pauses the process; its clocks keep running. */
  void pause(long nanos) {
    if (!isStopped) {
      isStopped = true;
      scheduler.after(nanos, this::resume);
    }
  }

  /** The whole machine sleeps. */
  void sleep(long nanos) {
    if (!isStopped) {
      long monotonicNanos = nanoTime();
      // The clock continues before the process reads it.
      scheduler.after(nanos - 1, () -> clock.resumeFrom(monotonicNanos));
      pause(nanos);
    }
  }

  /** Steps the wall clock, as a user or NTP would. */
  void setClock(long stepMillis) {
    clock.step(stepMillis);
  }

  private void resume() {
    isStopped = false;
    isCatchingUp = true;
    resumed.run();
    for (Runnable event = waiting.poll(); event != null; event = waiting.poll()) {
      event.run();
    }
    isCatchingUp = false;
  }
}
