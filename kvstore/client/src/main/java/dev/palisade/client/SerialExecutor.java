package dev.palisade.client;

import java.util.ArrayDeque;
import java.util.concurrent.Executor;

/**
 * Runs tasks on another executor one after the other, in order. Tasks must not throw. Safe for many
 * threads.
 */
final class SerialExecutor implements Executor {
  private final Executor executor;
  private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
  private boolean running;

  SerialExecutor(Executor executor) {
    this.executor = executor;
  }

  @Override
  public void execute(Runnable task) {
    synchronized (tasks) {
      tasks.add(task);
      if (running) {
        return;
      }
      running = true;
    }
    try {
      executor.execute(this::runAll);
    } catch (RuntimeException rejected) {
      synchronized (tasks) {
        tasks.clear();
        running = false;
      }
      throw rejected;
    }
  }

  private void runAll() {
    while (true) {
      Runnable task;
      synchronized (tasks) {
        task = tasks.poll();
        if (task == null) {
          running = false;
          return;
        }
      }
      task.run();
    }
  }
}
