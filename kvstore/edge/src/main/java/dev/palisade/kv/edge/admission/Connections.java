package dev.palisade.kv.edge.admission;

import dev.palisade.kv.edge.node.ClientTurns;
import dev.palisade.raft.clock.TimeSource;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;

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

  /** Also the lock of {@link #holders}. No other lock is taken under it. */
  private final Set<Connection> open = new LinkedHashSet<>();

  /** Those that have held bytes since the last check. So an idle connection costs no time. */
  private final Set<Connection> holders = new LinkedHashSet<>();

  private final AtomicBoolean isCheckDue = new AtomicBoolean();
  private volatile long shortUntilNanos;

  public Connections(TimeSource time) {
    this.time = time;
    shortUntilNanos = time.monotonicNanos();
  }

  /** A client connected. */
  public void opened(Connection connection) {
    synchronized (open) {
      open.add(connection);
      holders.add(connection);
    }
  }

  /** The connection ended. */
  public void ended(Connection connection) {
    synchronized (open) {
      open.remove(connection);
      holders.remove(connection);
      connection.reportsTo = null;
    }
  }

  /** This node has begun to hold bytes for a connection. */
  void holds(Connection connection) {
    synchronized (open) {
      connection.reportsTo = null;
      if (open.contains(connection)) {
        holders.add(connection);
      }
    }
  }

  /**
   * Closes connections that have stalled for a long time, in a turn of the thread that sends. The
   * wait for that turn does not count. Call it every few seconds.
   */
  public void closeStalled(ClientTurns turns) {
    long askedNanos = time.monotonicNanos();
    turns.add(() -> closeStalled(PATIENCE_NANOS, time.monotonicNanos() - askedNanos));
    turns.run();
  }

  /**
   * Memory is short: closes the connection for which this node holds the most bytes. Does nothing
   * if the open connections together hold no more than {@code mostBytes}: the rest belongs to
   * closed ones and is about to be released.
   */
  public void closeGreediest(long mostBytes) {
    List<Connection> holding = holding();
    if (holding.stream().mapToLong(Connection::allBytes).sum() <= mostBytes) {
      return;
    }
    holding.stream()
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
    for (Connection each : holding()) {
      long stalled = each.stalledNanos(now, LEAST_PROGRESS_BYTES, excusedNanos);
      // Thousands of watchers get one change one after the other, which can take a second.
      if (stalled > patienceNanos && (stalled > PATIENCE_NANOS || !each.waitsForNode())) {
        each.close(
            "%,d bytes wait for it, and the client has read nothing for %,d ms"
                .formatted(each.allBytes(), stalled / 1_000_000));
      }
    }
  }

  private List<Connection> all() {
    synchronized (open) {
      return List.copyOf(open);
    }
  }

  /** Those that hold bytes now. The others will report when they do. */
  private List<Connection> holding() {
    synchronized (open) {
      holders.forEach(each -> each.reportsTo = this); // First, so that no new bytes are missed.
      holders.removeIf(each -> each.allBytes() == 0);
      return List.copyOf(holders);
    }
  }
}
