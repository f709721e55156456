package dev.palisade.kv.server.disk;

import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Consumer;

/** Runs one pass at a time for operators. All who ask during a pass share the next. Thread-safe. */
final class DemandedPasses {
  /** Beyond these, the oldest caller waits no longer; its pass still runs. */
  static final int MOST_WAITING = 64;

  private final Consumer<Runnable> pass;
  private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
  private boolean isRunning;

  /**
   * @param pass begins a pass, and runs its argument at the end
   */
  DemandedPasses(Consumer<Runnable> pass) {
    this.pass = pass;
  }

  void add(Runnable then) {
    Runnable next;
    synchronized (this) {
      waiting.add(then);
      next = !isRunning ? this::begin : waiting.size() > MOST_WAITING ? waiting.remove() : () -> {};
      isRunning = true;
    }
    next.run();
  }

  synchronized boolean isRunning() {
    return isRunning;
  }

  private void begin() {
    List<Runnable> callers;
    synchronized (this) {
      callers = List.copyOf(waiting);
      waiting.clear();
      isRunning = !callers.isEmpty();
    }
    if (!callers.isEmpty()) {
      pass.accept(
          () -> {
            begin();
            callers.forEach(Runnable::run);
          });
    }
  }
}
