package dev.palisade.raft.core;

import dev.palisade.raft.EntryId;
import dev.palisade.raft.Eviction;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.Snapshot;
import java.util.List;

/** What can happen to a replica. */
public sealed interface Event {
  /** The replica's first event after it was made or restarted. */
  record Started() implements Event {}

  /** A message arrived. The caller keeps the bytes of an Append's entries. */
  record Received(NodeId from, Message message) implements Event {}

  /**
   * Commands to replicate in this order, at least one.
   *
   * @param storedBytes the size of each one's record in the log
   * @param awaitedAt the replicas at which their clients wait
   */
  record Proposed(int[] storedBytes, List<NodeId> awaitedAt) implements Event {
    public Proposed(int[] storedBytes) {
      this(storedBytes, List.of());
    }
  }

  /** No client waits at this replica for every entry any more, or one does, as at the start. */
  record PatienceChanged(boolean isPatient) implements Event {}

  /**
   * Evidence from outside the cluster limits who may lead, until the next such event. It may
   * precede {@link Started}.
   *
   * @param mayLead if false, this replica does not campaign, and steps down
   * @param committedIndex it votes for no candidate whose log ends before this index
   */
  record Restrained(boolean mayLead, long committedIndex) implements Event {
    public static final Restrained NOT = new Restrained(true, 0);
  }

  /**
   * From now on, the replica waits this much longer than configured for its leader, its quorum and
   * its disk, up to the ceiling. Any value is safe: no rule about votes or logs depends on time.
   */
  record TimeoutsAdvised(long extraNanos) implements Event {}

  /**
   * Linearizable reads are waiting; one number stands for all of them.
   *
   * @param readId unique within the replica's run
   */
  record ReadRequested(long readId) implements Event {}

  /**
   * The same for reads that a follower may serve too, once it has asked its leader.
   *
   * @param asOfHlc the latest timestamp as of which they read; 0 for none
   */
  record FollowerReadRequested(long readId, long asOfHlc) implements Event {}

  /** Everything up to and including this {@link Effect.Persist} is durable. */
  record Persisted(long sequence) implements Event {}

  /** The state machine has applied everything up to this index. */
  record Applied(long index) implements Event {}

  /** No input, but {@link RaftCore#nextDeadlineNanos} has passed. */
  record TimePassed() implements Event {}

  /** A leader has sent this entry, and it or the one before it has other content in this log. */
  record Contradicted(NodeId from, EntryId entry) implements Event {}

  /**
   * A hint that the process of this replica has ended: every connection to and from it was closed,
   * and its port refused a new one. The hint may be late. It may also be wrong: the process may
   * have restarted, or a device in between may have answered in its place.
   */
  record PeerGone(NodeId peer) implements Event {}

  /** A process of this replica has connected for the first time, before any of its messages. */
  record PeerRestarted(NodeId peer) implements Event {}

  /** The proposal that was just accepted is the gap that {@link RaftCore#gapNeed} asked for. */
  record GapProposed() implements Event {}

  /** Transfer leadership to this voter. */
  record TransferRequested(NodeId to) implements Event {}

  /**
   * Change the configuration, by any number of voters and learners at once; answered by {@link
   * Effect.MembershipEnded}. A new voter must be a learner that has caught up. For a change of
   * voters, a majority of the current and a majority of the new voters must answer and keep up with
   * the log.
   *
   * @param from the configuration from which the target was computed; the change is refused if
   *     another one is in force by now, since the target would undo the change in between
   * @param target not joint; its retired nodes are ignored, and its addresses are used only for new
   *     members
   */
  record MembershipRequested(Membership from, Membership target, Caution caution) implements Event {
    /** The same change, which also records this eviction. */
    public MembershipRequested with(Eviction eviction) {
      return new MembershipRequested(from, target.with(eviction), caution);
    }
  }

  /** How much risk a membership change may take. */
  enum Caution {
    /** Refuse the change unless the majorities before and after it answer and keep up. */
    WAIT_FOR_MAJORITIES,
    /**
     * Begin it anyway. While too few voters answer, the cluster commits nothing and elects no
     * leader.
     */
    FORCE
  }

  /** Events about snapshots. The core never sees their bytes. */
  sealed interface SnapshotEvent extends Event {}

  /**
   * A snapshot of this replica's own state is durable, and may be offered to others. It does not
   * exceed the applied index. The core ignores it if it is older than the previous one.
   */
  record SnapshotTaken(Snapshot snapshot) implements SnapshotEvent {}

  /**
   * The log dropped its entries up to and including this one.
   *
   * @param toIndex not beyond the newest snapshot
   */
  record Compacted(long toIndex) implements SnapshotEvent {}

  /** The bytes of an {@link Effect.FetchSnapshot} have arrived and are durable and checked. */
  record SnapshotFetched(Snapshot snapshot) implements SnapshotEvent {}

  /**
   * Fetching the bytes of an {@link Effect.FetchSnapshot} failed; the leader will offer a snapshot
   * again.
   */
  record SnapshotFailed(Snapshot snapshot) implements SnapshotEvent {}

  /**
   * An {@link Effect.InstallSnapshot} is done: the state machine has the snapshot's state, and the
   * log is empty and starts after it. Both are durable.
   */
  record SnapshotInstalled(Snapshot snapshot) implements SnapshotEvent {}
}
