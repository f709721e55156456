package dev.palisade.raft.replica;

import dev.palisade.raft.EntryId;
import dev.palisade.raft.Invariant;
import dev.palisade.raft.Membership;
import dev.palisade.raft.MembershipEntry;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.Snapshot;
import dev.palisade.raft.StateMachine;
import dev.palisade.raft.core.Recovered;
import dev.palisade.raft.log.LogFailedException;
import dev.palisade.raft.log.Wal;
import dev.palisade.raft.replica.snapshot.SnapshotOptions;
import dev.palisade.raft.replica.spi.SnapshotStore;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Prepares a replica before its first turn. If it ended while a snapshot was replacing its state
 * and its log, the log has a record of that, and the replica completes the installation. If damage
 * took part of the log or the whole state, the replica continues with what is left and fetches the
 * rest from its peers. If the state is ahead of the log for any other reason, the replica refuses
 * to start: the log is then an older copy or another replica's, and may lack its votes.
 */
final class ReplicaRecovery {
  private final NodeId self;
  private final Membership initial;
  private final Wal wal;
  private final StateMachine<?> stateMachine;
  private final SnapshotStore snapshots;
  private @Nullable Snapshot newest;

  /**
   * @param beginning the first membership of the cluster
   */
  ReplicaRecovery(
      NodeId self,
      Membership beginning,
      Wal wal,
      StateMachine<?> stateMachine,
      SnapshotStore snapshots)
      throws IOException {
    this.self = self;
    this.wal = wal;
    this.stateMachine = stateMachine;
    this.snapshots = snapshots;
    newest = usable();
    Membership remembered =
        wal.lostUpTo() == null && !isStateGone() ? null : snapshots.remembered();
    initial = remembered == null ? beginning : remembered;
  }

  /**
   * The configuration in force if neither the log nor a snapshot has one. A replica that dropped
   * its state uses the configuration that it had, not the first one of the cluster.
   */
  Membership initial() {
    return initial;
  }

  private boolean isStateGone() {
    return stateMachine.appliedIndex() < wal.base().index();
  }

  /** The newest usable snapshot; deletes unusable ones. */
  private @Nullable Snapshot usable() throws IOException {
    Snapshot found = snapshots.newest();
    while (found != null && !isUsable(found)) {
      snapshots.drop(found.reference());
      found = snapshots.newest();
    }
    return found;
  }

  /**
   * A snapshot that is ahead of the state must be complete, and the log must have reached it or be
   * about to start after it.
   */
  private boolean isUsable(Snapshot snapshot) throws IOException {
    EntryId last = snapshot.lastIncluded();
    if (last.index() <= stateMachine.appliedIndex()) {
      return last.index() >= wal.base().index();
    }
    boolean isExplained =
        last.equals(wal.installing()) || wal.holds(last) || wal.lostUpTo() != null;
    return isExplained && snapshots.parts(snapshot.reference()).isPresent();
  }

  /**
   * Makes log and state consistent with each other.
   *
   * @throws IOException if the disk fails, or if data was lost that no other replica can have
   * @throws ForeignLogException if log and state do not belong to the same replica
   */
  Recovered run() throws IOException {
    if (newest != null && newest.index() > stateMachine.appliedIndex()) {
      stateMachine.restore(newest);
    }
    try {
      EntryId applied = stateMachine.applied();
      if (!wal.holds(applied)) {
        reconcile(applied);
      }
      if (wal.installing() != null) {
        wal.endInstall();
      }
    } catch (LogFailedException e) {
      throw new IOException(
          e.getMessage(), e); // Report it like any other failure before the first turn.
    }
    newest = usable();
    if (newest == null && wal.base().index() > 0) {
      // Only a snapshot has the configuration that is in force where the log starts.
      newest = snapshots.take(initial);
    }
    if (wal.lostUpTo() != null) {
      requireOthers();
    }
    long applied = stateMachine.appliedIndex();
    Invariant.check(
        applied >= wal.base().index(),
        "the state reaches the log: applied %d, base %d",
        applied,
        wal.base().index());
    Invariant.check(
        wal.installing() == null, "an interrupted installation is complete before the first turn");
    return new Recovered(
        wal.hardState(),
        wal.base(),
        wal.entryIds(),
        newest,
        wal.lostUpTo(),
        stateMachine.appliedIndex(),
        wal.committedIndex(),
        wal.flags());
  }

  /** The state does not end within the log. */
  private void reconcile(EntryId applied) throws IOException {
    if (applied.equals(wal.installing())) {
      wal.reset(applied);
    } else if (applied.index() < wal.base().index()) {
      // The state is missing, or only an older one is left and the log starts after it. The replica
      // fetches the gap and everything after it from its peers.
      requireOthers();
      wal.giveUp(applied);
    } else if (wal.lostUpTo() != null) {
      // The damaged log lost entries that the state already contains.
      if (newest == null || !newest.lastIncluded().equals(applied)) {
        newest = snapshots.take(initial);
      }
      wal.reset(applied);
    } else {
      throw new ForeignLogException(applied, wal.base());
    }
  }

  /** Another replica must have the lost data. */
  private void requireOthers() throws IOException {
    Membership latest = latestKnown();
    if (latest.isOnlyVoter(self)) {
      throw new IOException(
          "this node lost part of its data, and as the only voter of its cluster it cannot get it"
              + " from others; restore a backup into a new cluster, or read the remaining data with"
              + " palisade inspect");
    }
  }

  /**
   * The newest configuration that this replica ever had, even if damage took its entry. It comes
   * from the start of the cluster, a snapshot, the log, or the separate record next to the log.
   */
  private Membership latestKnown() {
    List<MembershipEntry> logged = wal.entryIds().memberships();
    MembershipEntry latest =
        newest == null
            ? new MembershipEntry(0, initial)
            : new MembershipEntry(newest.index(), newest.membership());
    if (!logged.isEmpty()) {
      latest = logged.getLast();
    }
    MembershipEntry recorded = wal.lastMembership();
    return recorded != null && recorded.index() > latest.index()
        ? recorded.membership()
        : latest.membership();
  }

  /** Size of the applied entries that are not in a snapshot. */
  long bytesSinceSnapshot(SnapshotOptions options) {
    long from = Math.max(newest == null ? 0 : newest.index(), wal.base().index()) + 1;
    long toExclusive = stateMachine.appliedIndex() + 1;
    return from >= toExclusive
        ? 0
        : options.counted(
            toExclusive - from, wal.entryIds().range(from, toExclusive).totalStoredBytes());
  }
}
