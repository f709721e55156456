package dev.palisade.kv.admin;

import dev.palisade.raft.DurationCounts;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.core.Effect.RoleChanged;
import dev.palisade.raft.core.Effect.RoleName;
import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.Nullable;

/** Counts the events of a node, for metrics. Thread-safe, apart from {@link #roleChanged}. */
public final class EventCounts {
  private final AtomicLongArray counts = new AtomicLongArray(CountedEvent.values().length);
  private final DurationCounts canaries = new DurationCounts();

  // Only the replica's turn touches them.
  private @Nullable NodeId lastLeader;
  private long lastLeadersTerm;
  private RoleName lastRole = RoleName.FOLLOWER;

  /** The role, the term or the known leader changed. */
  public void roleChanged(RoleChanged change) {
    NodeId leader = change.leader();
    if (leader != null && (!leader.equals(lastLeader) || change.term() != lastLeadersTerm)) {
      add(CountedEvent.LEADER_CHANGE);
      lastLeader = leader;
      lastLeadersTerm = change.term();
    }
    if (change.role() == RoleName.PRE_CANDIDATE && lastRole != RoleName.PRE_CANDIDATE) {
      add(CountedEvent.ELECTION);
    }
    lastRole = change.role();
  }

  public void add(CountedEvent event) {
    counts.incrementAndGet(event.ordinal());
  }

  /** How long the write and the read of each deep health check took. */
  public DurationCounts canaries() {
    return canaries;
  }

  /** This many traces did not reach the collector. */
  public void tracesDropped(long traces) {
    counts.addAndGet(CountedEvent.TRACE_DROPPED.ordinal(), traces);
  }

  long of(CountedEvent event) {
    return counts.get(event.ordinal());
  }

  void show(Exposition into) {
    for (CountedEvent event : CountedEvent.values()) {
      into.counter(event.metric, event.help, of(event));
    }
  }
}
