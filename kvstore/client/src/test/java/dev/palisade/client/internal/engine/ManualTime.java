package dev.palisade.client.internal.engine;

import java.util.Comparator;
import java.util.PriorityQueue;

/** Time that passes when a test says so. */
final class ManualTime implements Timers {
  private record Task(long atNanos, long order, Runnable action) {}

  private final PriorityQueue<Task> tasks =
      new PriorityQueue<>(Comparator.comparingLong(Task::atNanos).thenComparingLong(Task::order));
  private long nowNanos = -5_000_000_000L; // As System.nanoTime, it may begin below zero.
  private long asked;

  @Override
  public long nanoTime() {
    return nowNanos;
  }

  @Override
  public void schedule(Runnable task, long delayNanos) {
    tasks.add(new Task(nowNanos + delayNanos, ++asked, task));
  }

  /** Runs everything that is due within this time, in order. */
  void passMillis(long millis) {
    long end = nowNanos + millis * 1_000_000;
    while (!tasks.isEmpty() && tasks.peek().atNanos <= end) {
      Task task = tasks.remove();
      nowNanos = Math.max(nowNanos, task.atNanos);
      task.action.run();
    }
    nowNanos = end;
  }
}
