package dev.palisade.checker.internal.causal;

import dev.palisade.checker.history.OpType;
import java.util.Arrays;

/**
 * Stamps the events of a recorded history, in their order. The harness gives a worker its next
 * operation after it has recorded all earlier completions, so an invocation knows of these. A
 * completion knows only what its invocation knew. So one operation happened before another exactly
 * if it completed before the other was invoked. Not thread-safe.
 */
public final class HistoryStamps {
  private final Stamp[] workers;
  private Stamp completed;

  /**
   * @param count of workers; a process number is its worker's number plus a multiple of it
   */
  public HistoryStamps(int count) {
    completed = Stamp.zero(count);
    workers = new Stamp[count];
    Arrays.fill(workers, completed);
  }

  /** The stamp of the next event. */
  public Stamp next(int process, OpType type) {
    int worker = Math.floorMod(process, workers.length);
    if (type == OpType.INVOKE) {
      workers[worker] = workers[worker].merge(completed).next(worker);
    } else {
      workers[worker] = workers[worker].next(worker);
      completed = completed.merge(workers[worker]);
    }
    return workers[worker];
  }
}
