package dev.palisade.kv.edge.admission;

import dev.palisade.kv.access.Proof;
import dev.palisade.kv.edge.node.ClientTurns;
import dev.palisade.raft.Eviction;
import dev.palisade.raft.clock.TimeSource;
import java.util.Comparator;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The open connections of clients, the oldest first. Closes connections of clients that do not
 * read. Thread-safe.
 */
public final class Connections {
  /** A connection has stalled if the client reads less than this while answers wait for it. */
  private static final long LEAST_PROGRESS_BYTES = 16 << 10;

  private static final long PATIENCE_NANOS = 15_000_000_000L;

  /** The same while memory is short. */
  private static final long LITTLE_PATIENCE_NANOS = 1_000_000_000L;

  private final TimeSource time;
  private final ConcurrentLinkedQueue<Connection> open = new ConcurrentLinkedQueue<>();

  private final AtomicBoolean isCheckDue = new AtomicBoolean();
  private volatile long shortUntilNanos;

  public Connections(TimeSource time) {
    this.time = time;
    shortUntilNanos = time.monotonicNanos();
  }

  /** A client connected. */
  public void opened(Connection connection) {
    open.add(connection);
  }

  /** The connection ended. */
  public void ended(Connection connection) {
    open.remove(connection);
  }

  /**
   * The eviction of this node that this caller has {@linkplain AnnouncedEviction announced} on an
   * open connection; null if there is none. It is given out once, so a refusal uses it up too.
   */
  public @Nullable Eviction takeAnnounced(int node, Proof caller) {
    Eviction found = null;
    for (Connection each : open) {
      AnnouncedEviction announced = each.announced.get();
      if (announced != null
          && announced.isFor(node, caller, time.monotonicNanos())
          && each.announced.compareAndSet(announced, null)) {
        found = announced.eviction();
      }
    }
    return found;
  }

  /** Closes connections that have stalled for a long time. Call it every few seconds. */
  public void closeStalled() {
    closeStalled(PATIENCE_NANOS, 0);
  }

  /**
   * Memory is short: closes the connection for which this node holds the most bytes. Does nothing
   * if the open connections together hold no more than {@code mostBytes}: the rest belongs to
   * closed ones and is about to be released.
   */
  public void closeGreediest(long mostBytes) {
    if (open.stream().mapToLong(Connection::allBytes).sum() <= mostBytes) {
      return;
    }
    open.stream()
        .max(Comparator.comparingLong(Connection::allBytes))
        .ifPresent(
            each ->
                each.close(
                    "memory is short, and it holds %,d bytes, more than any other"
                        .formatted(each.allBytes())));
  }

  /** An answer found no room. */
  void memoryIsShort() {
    shortUntilNanos = time.monotonicNanos() + 2 * LITTLE_PATIENCE_NANOS;
  }

  /**
   * While memory is short, closes connections that have stalled even for a short time. The check
   * takes a turn of the thread that sends, because no client can read while that thread is busy.
   * Call it every few milliseconds.
   */
  public void tick(long nowNanos, ClientTurns turns) {
    if (nowNanos - shortUntilNanos < 0 && isCheckDue.compareAndSet(false, true)) {
      turns.add(
          () -> {
            isCheckDue.set(false);
            closeStalled(LITTLE_PATIENCE_NANOS, time.monotonicNanos() - nowNanos);
          });
    }
  }

  private synchronized void closeStalled(long patienceNanos, long excusedNanos) {
    long now = time.monotonicNanos();
    for (Connection each : open) {
      long stalled = each.stalledNanos(now, LEAST_PROGRESS_BYTES, excusedNanos);
      if (stalled > patienceNanos) {
        each.close(
            "%,d bytes wait for it, and the client has read nothing for %,d ms"
                .formatted(each.allBytes(), stalled / 1_000_000));
      }
    }
  }
}
