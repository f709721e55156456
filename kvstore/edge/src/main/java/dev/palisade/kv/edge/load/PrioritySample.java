package dev.palisade.kv.edge.load;

import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.function.ObjDoubleConsumer;
import java.util.function.Supplier;

/**
 * A sample of fixed size from which the sum over any subset of a stream can be estimated without
 * bias (priority sampling, by Duffield, Lund and Thorup). An item's priority is its weight divided
 * by a uniform draw, and the sample keeps the highest priorities. Most items of a long stream cost
 * only that division. Not thread-safe.
 */
final class PrioritySample<T> {
  private record Kept<T>(T item, long weight, double priority) {}

  private final PriorityQueue<Kept<T>> kept =
      new PriorityQueue<>(Comparator.comparingDouble(Kept::priority));
  private final int size;

  /** The highest priority that is not kept. */
  private double threshold;

  PrioritySample(int size) {
    this.size = size;
  }

  /**
   * Creates the item only if it may be kept.
   *
   * @param draw uniform above 0 and up to 1
   */
  void offer(long weight, double draw, Supplier<T> item) {
    double priority = weight / draw;
    if (priority > threshold) {
      kept.add(new Kept<>(item.get(), weight, priority));
      if (kept.size() > size) {
        threshold = kept.remove().priority();
      }
    }
  }

  /** Passes on each item with the number of such items that it stands for. */
  void forEach(ObjDoubleConsumer<T> receiver) {
    kept.forEach(each -> receiver.accept(each.item(), Math.max(1, threshold / each.weight())));
  }
}
