package dev.palisade.kv.admin;

import dev.palisade.raft.DurationCounts;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.core.Effect.RoleChanged;
import dev.palisade.raft.core.Effect.RoleName;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Counts the events of a replica, for metrics. The replica's turn counts, any thread reads. */
public final class EventCounts {
  private final AtomicLong leaderChanges = new AtomicLong();
  private final AtomicLong elections = new AtomicLong();
  private final AtomicLong snapshotsInstalled = new AtomicLong();
  private final AtomicLong losses = new AtomicLong();
  private final AtomicLong clockRefusals = new AtomicLong();
  private final AtomicLong refusedMessages = new AtomicLong();
  private final DurationCounts canaries = new DurationCounts();
  private final AtomicLong evacuations = new AtomicLong();
  private final AtomicLong differingStates = new AtomicLong();
  private final AtomicLong droppedTraces = new AtomicLong();

  // Only the replica's turn touches them.
  private @Nullable NodeId lastLeader;
  private long lastLeadersTerm;
  private RoleName lastRole = RoleName.FOLLOWER;

  /** The role, the term or the known leader changed. */
  public void roleChanged(RoleChanged change) {
    NodeId leader = change.leader();
    if (leader != null && (!leader.equals(lastLeader) || change.term() != lastLeadersTerm)) {
      leaderChanges.incrementAndGet();
      lastLeader = leader;
      lastLeadersTerm = change.term();
    }
    if (change.role() == RoleName.PRE_CANDIDATE && lastRole != RoleName.PRE_CANDIDATE) {
      elections.incrementAndGet();
    }
    lastRole = change.role();
  }

  /** A snapshot of another node replaced the state. */
  public void snapshotInstalled() {
    snapshotsInstalled.incrementAndGet();
  }

  /** Damage took entries that others may rely on. */
  public void lossDetected() {
    losses.incrementAndGet();
  }

  /** Timestamps of a peer were too far ahead. */
  public void clockRefused() {
    clockRefusals.incrementAndGet();
  }

  /** A message of a peer was refused. */
  public void messageRefused() {
    refusedMessages.incrementAndGet();
  }

  /** This node leads, fails partially, and asks another one to lead. */
  public void evacuating() {
    evacuations.incrementAndGet();
  }

  /** How long the write and the read of each deep health check took. */
  public DurationCounts canaries() {
    return canaries;
  }

  /** A comparison of the members' states found differences. */
  public void statesDiffered() {
    differingStates.incrementAndGet();
  }

  /** This many traces did not reach the collector. */
  public void tracesDropped(long traces) {
    droppedTraces.addAndGet(traces);
  }

  long droppedTraces() {
    return droppedTraces.get();
  }

  long leaderChanges() {
    return leaderChanges.get();
  }

  long elections() {
    return elections.get();
  }

  long snapshotsInstalled() {
    return snapshotsInstalled.get();
  }

  long losses() {
    return losses.get();
  }

  long clockRefusals() {
    return clockRefusals.get();
  }

  long refusedMessages() {
    return refusedMessages.get();
  }

  long evacuations() {
    return evacuations.get();
  }

  long differingStates() {
    return differingStates.get();
  }
}
