package dev.palisade.raft.replica.snapshot;

import dev.palisade.raft.Snapshot;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The snapshots that were offered to others, or that others requested, a short while ago. They are
 * not deleted, and the log after them is kept. Otherwise a slow follower could never use a snapshot
 * that it has fetched. But a follower that fetches more slowly than the log grows would keep more
 * and more of it: after {@link #MOST_NEWER} newer snapshots, the leader offers it the newest one
 * instead. Thread-safe.
 */
final class SnapshotRetention {
  private static final long WHILE_NANOS = 10_000_000_000L;

  /** Each is taken after another {@link SnapshotOptions#logBytes} of log. */
  static final int MOST_NEWER = 16;

  private record Lent(long index, long atNanos, long taken) {}

  private final TreeMap<String, Lent> lent = new TreeMap<>();

  /** How many snapshots were taken because the log had grown. */
  private long taken;

  /** The log has grown by {@link SnapshotOptions#logBytes}, and a newer snapshot exists. */
  synchronized void tookAnother() {
    taken++;
  }

  /** The snapshot was offered to a follower. */
  synchronized void offered(Snapshot snapshot, long nowNanos) {
    Lent before = lent.get(snapshot.reference());
    long since = before == null ? taken : before.taken();
    lent.put(snapshot.reference(), new Lent(snapshot.index(), nowNanos, since));
  }

  /** A follower requested a part of the snapshot. */
  synchronized void asked(String reference, long nowNanos) {
    lent.computeIfPresent(
        reference, (_, before) -> new Lent(before.index(), nowNanos, before.taken()));
  }

  /** References of the snapshots in use. */
  synchronized Set<String> references(long nowNanos) {
    forgetOld(nowNanos);
    return new TreeSet<>(lent.keySet());
  }

  /** The lowest index of all snapshots in use; {@link Long#MAX_VALUE} if there are none. */
  synchronized long lowestIndex(long nowNanos) {
    forgetOld(nowNanos);
    return lent.values().stream().mapToLong(Lent::index).min().orElse(Long.MAX_VALUE);
  }

  private void forgetOld(long nowNanos) {
    lent.values()
        .removeIf(
            each -> nowNanos - each.atNanos() > WHILE_NANOS || taken - each.taken() > MOST_NEWER);
  }
}
