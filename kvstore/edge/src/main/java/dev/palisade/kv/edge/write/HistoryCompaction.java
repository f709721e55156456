package dev.palisade.kv.edge.write;

import dev.palisade.kv.edge.EdgeSettings;
import dev.palisade.kv.edge.admission.Space;
import dev.palisade.kv.edge.node.InternalCommand;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.raft.clock.TimeSource;
import dev.palisade.raft.replica.PendingProposal;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * On the leader, compacts versions that are older than the history to keep. It drops a few at a
 * time, so that later entries wait only a few milliseconds. Each compaction is a log entry, so that
 * all replicas keep the same versions. Thread-safe.
 */
public final class HistoryCompaction {
  /** How many revisions one compaction drops. */
  static final long MOST_AT_ONCE = 1_000;

  /** Fewer are not worth a log entry, unless the history is very short. */
  private static final long WORTH_AN_ENTRY = 800;

  private final long keepRevisions;
  private final boolean keepsSum;
  private final boolean keepsAll;
  private final LeastAge leastAge;
  private final AtomicBoolean underWay = new AtomicBoolean();

  private final Space space;

  /** The state's timestamp when young revisions were last dropped for lack of room; 0 for never. */
  private volatile long cutAtHlc;

  /**
   * Creates it for this length of history.
   *
   * @param keepRevisions how many of the newest revisions stay readable; 0 for all
   * @param keepSeconds younger revisions stay too, while there is room. With {@link
   *     EdgeSettings#KEEP_ALL}, the default applies only while a node lacks room
   * @param keepsSum whether {@code keepRevisions} counts only the revisions that are older
   */
  public HistoryCompaction(
      long keepRevisions, long keepSeconds, boolean keepsSum, Space space, TimeSource time) {
    this.keepRevisions = keepRevisions;
    this.keepsSum = keepsSum;
    this.space = space;
    keepsAll = keepSeconds == EdgeSettings.KEEP_ALL;
    leastAge = new LeastAge(keepsAll ? EdgeSettings.DEFAULT_KEEP_SECONDS : keepSeconds, time);
  }

  /** Lets the revisions age, in every role. One caller at a time. */
  public void tick(long nowNanos, long appliedHlc) {
    leastAge.tick(nowNanos, appliedHlc);
  }

  /** Whether this node has dropped young revisions for lack of room, within the time to keep. */
  public boolean isCutShort() {
    return !leastAge.isOld(cutAtHlc);
  }

  /** Whether it ever has anything to do. */
  public boolean isIdle() {
    return keepRevisions == 0;
  }

  /** The next compaction of this state, or null. Called by the applying thread. */
  public @Nullable PendingProposal<Outcome> next(KvStateMachine machine, long deadlineNanos) {
    if (keepsAll && !space.cutsHistory() && !space.cutsHistoryForPeer()) {
      return null;
    }
    long newest = machine.ordinalOf(machine.revision());
    long compacted = machine.ordinalOf(machine.compactedRevision());
    if (newest - keepRevisions <= compacted) {
      return null;
    }
    long mostToCompact = machine.ordinalOf(leastAge.mostToCompact(machine));
    long counted = keepsSum ? mostToCompact : Math.min(newest, mostToCompact + keepRevisions);
    PendingProposal<Outcome> due = next(counted, compacted, machine::revisionOf, deadlineNanos);
    if (due != null && keepsAll) {
      cutAtHlc = machine.lastHlc();
    }
    if (due != null || counted == newest || !space.cutsHistory()) {
      return due;
    }
    PendingProposal<Outcome> early = next(newest, compacted, machine::revisionOf, deadlineNanos);
    if (early != null) {
      cutAtHlc = machine.lastHlc();
    }
    return early;
  }

  /**
   * The next compaction; null if none is due or one is in progress. Revisions that a restore
   * skipped do not count.
   *
   * @param newest revision of the state
   * @param compacted the compacted revision; 0 at first
   * @param revisionOf maps a count of revisions to a revision
   */
  public @Nullable PendingProposal<Outcome> next(
      long newest, long compacted, LongUnaryOperator revisionOf, long deadlineNanos) {
    long surplus = newest - keepRevisions - compacted;
    long worth = Math.clamp(keepRevisions / 10, 1, WORTH_AN_ENTRY);
    if (isIdle() || surplus < worth || !underWay.compareAndSet(false, true)) {
      return null;
    }
    long revision = revisionOf.applyAsLong(compacted + Math.min(surplus, MOST_AT_ONCE));
    return new InternalCommand(
        new Command.Compact(revision), deadlineNanos, () -> underWay.set(false));
  }
}
