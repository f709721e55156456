package dev.palisade.raft.replica.spi;

import dev.palisade.raft.EntryId;
import dev.palisade.raft.LogFlag;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.Snapshot;
import dev.palisade.raft.core.Effect;
import dev.palisade.raft.detect.Verdict;
import dev.palisade.raft.log.LogDamage;
import org.jspecify.annotations.Nullable;

/** Gets the events of a replica. Called within a turn; must not block. */
public interface ReplicaListener {
  /** The role, the term or the known leader changed. */
  default void roleChanged(Effect.RoleChanged change) {}

  /** This configuration is in force from now on, committed or not: connect to its members. */
  default void membershipChanged(Membership membership) {}

  /** This replica is no longer a member; it can be stopped permanently. */
  default void removed() {}

  /**
   * This replica lacks entries that others may rely on. It serves nothing and does not lead until
   * {@link #lossRepaired}.
   *
   * @param lostUpTo the last of them
   * @param damage the damage of the log that took them; null if it was found earlier, or if the
   *     state was lost
   */
  default void lossDetected(EntryId lostUpTo, @Nullable LogDamage damage) {}

  /** The log has recovered the lost entries, or a snapshot covers them. */
  default void lossRepaired() {}

  /** The log has got or lost this flag, or has it at the start. */
  default void flagChanged(LogFlag flag, boolean isRaised) {}

  /**
   * A leader sent this entry, and it or the one before it has other content than in this log: one
   * of the two logs is wrong. This replica does not accept the entries.
   */
  default void contradicted(NodeId from, EntryId entry) {}

  /**
   * This replica refused a message of a peer and changed nothing, since no correct replica sends
   * it.
   */
  default void messageRefused(NodeId from, String why) {}

  /** This replica leads and has compared the states of all members. */
  default void statesCompared(StateComparison comparison) {}

  /** A snapshot has replaced this replica's state and log. */
  default void snapshotInstalled(Snapshot snapshot) {}

  /** This replica took a snapshot of its state. */
  default void snapshotTaken(Snapshot snapshot) {}

  /** Entries from a peer have timestamps this far ahead of the local clock; they are not merged. */
  default void clockRefused(NodeId from, long aheadMillis) {}

  /** This replica leads, and the timestamps of the log are this far ahead of its clock. */
  default void timestampsAhead(long aheadMillis) {}

  /** This follower has on disk what a traced call waits for, this long after it heard of it. */
  default void tracedEntryDurable(TracedEntry entry, long tookNanos) {}

  /** The nodes observe a failure. Called by the {@code HealthMonitor}. */
  default void failureFound(Verdict verdict) {}

  /** A failure has ended. Called by the {@code HealthMonitor}. */
  default void failureEnded(Verdict verdict) {}

  /**
   * This node leads but has a failure, and hands leadership over. Called by the {@code
   * HealthMonitor}.
   */
  default void evacuating(NodeId to, Verdict why) {}

  /**
   * A turn of the replica or of the applier did something and has ended; so two threads call this.
   * Collected answers can be sent now.
   */
  default void turnEnded() {}
}
