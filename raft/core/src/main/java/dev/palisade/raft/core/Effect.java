package dev.palisade.raft.core;

import dev.palisade.raft.EntryId;
import dev.palisade.raft.EntryIds;
import dev.palisade.raft.HardState;
import dev.palisade.raft.LogFlag;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.Snapshot;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What a replica asks its caller to do, in this order. One step gives at most one each of {@link
 * RoleChanged}, {@link FlagsChanged}, {@link CreateNoOp}, {@link CreateMembership} or {@link
 * AcceptProposal}, and {@link Persist}, in this order and before all others. So the log has already
 * received the entries that a {@link Send} or an {@link Apply} of the same step names.
 */
public sealed interface Effect {
  /**
   * This replica is now the leader. Create the record of its first entry, an {@link
   * dev.palisade.raft.EntryKind#NO_OP}; the {@link Persist} that follows in the same step names it
   * and nothing else.
   */
  record CreateNoOp(EntryId id) implements Effect {}

  /**
   * Create the record of this configuration, a {@link dev.palisade.raft.EntryKind#MEMBERSHIP}; the
   * {@link Persist} that follows in the same step names it and nothing else.
   */
  record CreateMembership(EntryId id, Membership membership) implements Effect {}

  /**
   * Write to the log, in sequence order; answer with {@link Event.Persisted} when durable. The
   * entries come from the event of this step, or this replica was told to create them. Of an
   * Append, entries that the log already has are left out. They replace everything in the log from
   * their first index on.
   *
   * @param sequence 1, 2, 3, … within the replica's run
   * @param hardState null when unchanged
   * @param entries may be empty; then nothing is replaced
   */
  record Persist(long sequence, @Nullable HardState hardState, EntryIds entries)
      implements Effect {}

  /** The log has these flags; the {@link Persist} of the same step must write them first. */
  record FlagsChanged(Set<LogFlag> flags) implements Effect {}

  /** Send this message. It may be lost, duplicated or reordered. */
  record Send(NodeId to, Message message) implements Effect {}

  /**
   * Apply everything up to and including {@code toIndex}: it is committed, and durable in this
   * replica's own log.
   */
  record Apply(long toIndex) implements Effect {}

  /** The proposed commands are entries [firstIndex, firstIndex + count) of {@code term}. */
  record AcceptProposal(long firstIndex, int count, long term) implements Effect {}

  /** The replica refused all of the proposed commands; none was or will be applied. */
  record RefuseProposal(Refusal reason) implements Effect {}

  /** The reads of {@code readId} may be served once {@code atIndex} is applied. */
  record AnswerRead(long readId, long atIndex) implements Effect {}

  /** The reads of {@code readId} cannot be served here now. */
  record RefuseRead(long readId, Refusal reason) implements Effect {}

  /**
   * The role, the term or the known leader changed.
   *
   * @param whySteppedDown null unless this replica led until now
   */
  record RoleChanged(
      RoleName role, long term, @Nullable NodeId leader, @Nullable String whySteppedDown)
      implements Effect {
    public RoleChanged(RoleName role, long term, @Nullable NodeId leader) {
      this(role, term, leader, null);
    }
  }

  /** The end of a {@link Event.TransferRequested}. */
  record TransferEnded(boolean done, String detail) implements Effect {}

  /** The end of a {@link Event.MembershipRequested}. */
  record MembershipEnded(Outcome outcome, String detail) implements Effect {}

  /**
   * This configuration is in force from now on, committed or not; its entry has this {@code index}.
   */
  record MembershipChanged(long index, Membership membership) implements Effect {}

  /**
   * A committed configuration removed this replica. It never campaigns again and can be stopped
   * permanently.
   */
  record Removed() implements Effect {}

  /** The log has recovered the lost entries, or a snapshot covers them. */
  record LossRepaired() implements Effect {}

  /**
   * This replica refused a message and changed nothing. Either no correct replica sends such a
   * message, or its sender is not one to which this replica must listen.
   *
   * @param why as a sentence
   */
  record MessageRefused(NodeId from, String why) implements Effect {}

  /**
   * Get the bytes of this snapshot from {@code from}; answer with {@link Event.SnapshotFetched} or
   * {@link Event.SnapshotFailed}. This ends a fetch that is still in progress.
   */
  record FetchSnapshot(NodeId from, Snapshot snapshot) implements Effect {}

  /**
   * After every earlier {@link Persist}, durably replace the state machine's state with the fetched
   * snapshot, and empty the log so that it starts after the snapshot. Answer with {@link
   * Event.SnapshotInstalled}; apply nothing until then.
   */
  record InstallSnapshot(Snapshot snapshot) implements Effect {}

  /** How a membership change ended. */
  enum Outcome {
    /** The requested configuration is committed. */
    DONE,
    /** Not begun, for another reason than the next two. */
    REFUSED,
    /** Not begun, because a new voter has not caught up. */
    LEARNER_BEHIND,
    /** Not begun, because too few of the present or of the new voters answer and keep up. */
    NO_MAJORITY,
    /** Begun, but leadership was lost: another leader may complete it. */
    UNKNOWN;

    public boolean isRefusal() {
      return this != DONE && this != UNKNOWN;
    }
  }

  /** Why the replica refused a proposal or a read. */
  enum Refusal {
    /** This replica is not the leader. */
    NOT_LEADER,
    /** The leader is transferring leadership; try again soon. */
    TRANSFERRING,
    /** Too many bytes wait to be committed or applied. */
    OVERLOADED,
    /** No quorum answered before the election timeout. */
    NO_QUORUM,
    /** This replica is fetching data that its disk lost from its peers. */
    REPAIRING
  }

  /** The name of a role, for observers. */
  enum RoleName {
    FOLLOWER,
    PRE_CANDIDATE,
    CANDIDATE,
    LEADER
  }
}
