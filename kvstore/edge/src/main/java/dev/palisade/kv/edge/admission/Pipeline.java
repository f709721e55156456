package dev.palisade.kv.edge.admission;

import dev.palisade.raft.Invariant;
import dev.palisade.raft.replica.ReplicaFigures;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Supplier;

/**
 * Counts the operations that the replica works on, from the moment when it gets them until they are
 * applied or read, even if nobody waits for the answer. {@link PipelineLimit} adapts the limit of
 * their cost. Thread-safe, except {@link #adapt}.
 */
public final class Pipeline {
  private static final long INTERVAL_NANOS = 100_000_000;

  /** A command of this size costs about twice as much as the smallest. */
  private static final int BYTES_OF_ONE = 8 << 10;

  private static final int CLASSES = WorkClass.values().length;

  private final Supplier<ReplicaFigures> figures;

  // By class.
  private final AtomicLongArray used = new AtomicLongArray(CLASSES);
  private final AtomicLongArray ended = new AtomicLongArray(CLASSES);
  private final AtomicLongArray nanos = new AtomicLongArray(CLASSES);

  private final AtomicLong begun = new AtomicLong();
  private volatile long limit = PipelineLimit.FIRST;
  private volatile boolean wasFull;
  private volatile long commitNanos;

  // At the last decision; used by one thread at a time.
  private final long[] endedBefore = new long[CLASSES];
  private final long[] nanosBefore = new long[CLASSES];
  private final BaseTimes base = new BaseTimes();
  private final BestRate best = new BestRate();
  private long adaptNanos;
  private long stuckNanos;

  Pipeline(Supplier<ReplicaFigures> figures, long nowNanos) {
    this.figures = figures;
    adaptNanos = nowNanos + INTERVAL_NANOS;
  }

  public static long costOf(long bytes) {
    return 1 + bytes / BYTES_OF_ONE;
  }

  /**
   * Whether an operation of this class may begin: if there is room for all, or in the share of its
   * class. One may begin in any case.
   */
  boolean hasRoom(WorkClass kind, long cost) {
    long own = used.get(kind.ordinal());
    return own == 0
        || own + cost <= limit * kind.share / WorkClass.SHARES
        || used() + cost <= limit;
  }

  /** How much of its share a class uses; the one that uses least goes first. */
  double load(WorkClass kind) {
    return (double) used.get(kind.ordinal()) / kind.share;
  }

  void began(WorkClass kind, long cost) {
    used.addAndGet(kind.ordinal(), cost);
    begun.incrementAndGet();
  }

  void left(WorkClass kind, long cost, long tookNanos) {
    long after = used.addAndGet(kind.ordinal(), -cost);
    Invariant.check(
        after >= 0, "the cost of the operations in the pipeline: %d after %d left", after, cost);
    nanos.addAndGet(kind.ordinal(), tookNanos);
    ended.incrementAndGet(kind.ordinal());
  }

  /** An operation had to wait. */
  void full() {
    wasFull = true;
  }

  long used() {
    long all = 0;
    for (int i = 0; i < CLASSES; i++) {
      all += used.get(i);
    }
    return all;
  }

  long limit() {
    return limit;
  }

  /** How long a commit takes if it does not wait for others; 0 if unknown. */
  long commitNanos() {
    return commitNanos;
  }

  /** How many operations have begun so far. */
  long begun() {
    return begun.get();
  }

  /** Adapts the limit; returns whether it was time to. Call it every few milliseconds. */
  boolean adapt(long nowNanos) {
    if (nowNanos - adaptNanos < 0) {
      return false;
    }
    int writes = WorkClass.WRITE.ordinal();
    best.measure(ended.get(writes) - endedBefore[writes], nowNanos - adaptNanos + INTERVAL_NANOS);
    adaptNanos = nowNanos + INTERVAL_NANOS;
    // Delay also comes from other work on the processors. Smaller batches would not shorten that,
    // and would cost more for each write just when processors are scarce.
    long least = best.writesIn(PipelineLimit.SLACK_NANOS);
    ReplicaFigures replica = figures.get();
    boolean isShort = Math.max(limit, used()) <= Math.max(PipelineLimit.FIRST, least);
    base.measure(replica.toDurable(), replica.toCommitted(), isShort);
    stuckNanos = hasMoved() || used() == 0 ? 0 : stuckNanos + INTERVAL_NANOS;
    boolean full = wasFull;
    wasFull = false;
    long next =
        PipelineLimit.next(
            limit,
            new PipelineLimit.Measured(
                Math.max(stuckNanos, meanSince(WorkClass.WRITE)),
                meanSince(WorkClass.READ),
                base.durableNanos(),
                base.distanceNanos(),
                full));
    commitNanos = base.durableNanos() + base.distanceNanos();
    // The limit grows only once for each commit, which is too rare on a very slow disk.
    long ofOneSync = PipelineLimit.LEAST * base.durableNanos() / INTERVAL_NANOS;
    limit = Math.max(Math.max(least, ofOneSync), next);
    return true;
  }

  /** Whether an operation left since the last decision. */
  private boolean hasMoved() {
    for (int i = 0; i < CLASSES; i++) {
      if (ended.get(i) != endedBefore[i]) {
        return true;
      }
    }
    return false;
  }

  private long meanSince(WorkClass kind) {
    int i = kind.ordinal();
    long allEnded = ended.get(i);
    long allNanos = nanos.get(i);
    long count = allEnded - endedBefore[i];
    long mean = count == 0 ? 0 : (allNanos - nanosBefore[i]) / count;
    endedBefore[i] = allEnded;
    nanosBefore[i] = allNanos;
    return mean;
  }
}
