package dev.palisade.raft;

import java.io.IOException;
import java.util.List;

/**
 * The state machine that the replicated log drives. It is deterministic: the same entries give the
 * same state and the same results on every replica, however they are split into batches. One thread
 * at a time calls it.
 *
 * @param <R> the result of one entry
 */
public interface StateMachine<R> {
  /** The last entry in the state; {@link EntryId#ZERO} for an empty state. */
  EntryId applied();

  /** Index of the last entry in the state; 0 for an empty state. */
  default long appliedIndex() {
    return applied().index();
  }

  /** The highest hybrid logical timestamp in the state; 0 for an empty state. */
  long lastHlc();

  /**
   * Whether it needs the time of day, which timestamps do not show while they are ahead of the
   * clocks. The replica asks at its start; if so, the first entry of each of its terms has {@link
   * Entry#wallMillis}.
   */
  default boolean needsWallClock() {
    return false;
  }

  /**
   * Whether it gives out numbers that must not repeat, even if replicas start on older copies of
   * their folders. If so, a leader writes an entry with {@link Entry#gapMillis} wherever another
   * history may have gone further.
   */
  default boolean needsGaps() {
    return false;
  }

  /**
   * The hash of the state. It is equal on replicas that have applied the same entries, and on no
   * others. Empty if this state machine keeps no hash; then replicas do not compare their states.
   */
  default byte[] hash() {
    return new byte[0];
  }

  /**
   * Computes {@link #hash} from all stored data. If the result differs from the hash that is kept
   * up to date, the stored data is damaged. This may take long.
   */
  default byte[] recomputedHash() {
    return hash();
  }

  /**
   * Applies the entries, whose first index is {@code appliedIndex() + 1}, and stores their effects
   * and the new applied index atomically. It may stop after any entry but the first if more would
   * take too much memory or time; the caller then passes the rest again.
   *
   * @return one result for each entry that was applied, in order; the caller ignores results of
   *     entries that are not a {@link EntryKind#COMMAND}
   */
  List<R> apply(List<Entry> entries);

  /**
   * The same, but while an entry takes long because of its size, it calls {@code meanwhile} every
   * few milliseconds. That serves the reads which may overtake it.
   */
  default List<R> apply(List<Entry> entries, Runnable meanwhile) {
    return apply(entries);
  }

  /**
   * Sets what {@code apply} calls every few milliseconds while it waits for its disk. That does the
   * same as {@code meanwhile}, but is no sign of progress.
   */
  default void whileWaiting(Runnable work) {}

  /**
   * Called from {@code meanwhile} or between two batches, with committed entries that reads are
   * about to overtake; those of the running call are among them. Each entry comes once, and counts
   * until it is applied.
   */
  default void preview(List<Entry> entries) {}

  /**
   * Replaces the state with that of a snapshot, which is complete and durable on this replica. The
   * new state is durable when this returns. After a crash in between, the state is either the old
   * or the new one. A state machine without snapshots need not implement this.
   *
   * @throws IOException if the disk fails, or the snapshot turns out to be damaged; the replica
   *     must stop
   */
  default void restore(Snapshot snapshot) throws IOException {
    throw new IOException(
        "this state machine keeps no snapshots; none exists at " + snapshot.index());
  }
}
