package dev.palisade.raft.core;

import dev.palisade.raft.Invariant;
import dev.palisade.raft.LogFlag;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.Snapshot;
import org.jspecify.annotations.Nullable;

/**
 * The newest snapshot of this replica, and the one that it is fetching from its leader. Fetching
 * may take minutes and changes nothing. Afterwards the replica installs the snapshot, unless its
 * log has passed it in the meantime.
 */
final class Snapshots {
  private record Fetch(NodeId from, Snapshot snapshot) {}

  private final ReplicaState state;
  private @Nullable Snapshot newest;
  private @Nullable Fetch fetch;
  private @Nullable Snapshot installing;

  Snapshots(ReplicaState state, @Nullable Snapshot newest) {
    this.state = state;
    this.newest = newest;
  }

  /** What can be offered to others. */
  @Nullable Snapshot newest() {
    return newest;
  }

  /** Index of the newest; 0 when there is none. */
  long newestIndex() {
    return newest == null ? 0 : newest.index();
  }

  boolean isInstalling() {
    return installing != null;
  }

  /** One of this replica's own state. */
  void taken(Snapshot snapshot) {
    Invariant.check(
        snapshot.index() <= state.appliedIndex(),
        "a snapshot holds only what is applied: snapshot index %d, applied index %d",
        snapshot.index(),
        state.appliedIndex());
    if (snapshot.index() > newestIndex()) {
      newest = snapshot;
    }
  }

  /**
   * The leader offers a snapshot that is newer than this replica's log. The replica finishes the
   * fetch that it has begun, even if the leader offers a newer snapshot in the meantime. Otherwise
   * a fetch over a slow link might never finish.
   */
  void offered(NodeId leader, Snapshot snapshot) {
    if (installing == null && (fetch == null || !fetch.from().equals(leader))) {
      fetch = new Fetch(leader, snapshot);
      state.emit(new Effect.FetchSnapshot(leader, snapshot));
    }
  }

  /**
   * The bytes have arrived. A replica that is no longer a follower, or has more by now, drops them.
   */
  void fetched(Snapshot snapshot, Role role) {
    if (fetch == null || !fetch.snapshot().equals(snapshot)) {
      return;
    }
    fetch = null;
    if (state.has(LogFlag.DIVERGED)) {
      return;
    }
    if (role instanceof Follower && isNews(snapshot)) {
      Invariant.check(installing == null, "one snapshot is installed at a time");
      installing = snapshot;
      state.emit(new Effect.InstallSnapshot(snapshot));
    }
  }

  void failed(Snapshot snapshot) {
    if (fetch != null && fetch.snapshot().equals(snapshot)) {
      fetch = null;
    }
  }

  void installed(Snapshot snapshot) {
    Invariant.check(snapshot.equals(installing), "what is installed was to be installed");
    installing = null;
    state.installed(snapshot);
    newest = snapshot;
  }

  /** Whether it has anything that neither the state machine nor the log has. */
  boolean isNews(Snapshot snapshot) {
    return snapshot.index() > state.commitIndex() && !state.log().holds(snapshot.lastIncluded());
  }
}
