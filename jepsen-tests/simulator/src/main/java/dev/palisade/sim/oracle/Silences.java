package dev.palisade.sim.oracle;

import dev.palisade.raft.NodeId;
import dev.palisade.raft.replica.health.SparePolicy;
import java.util.TreeMap;

/**
 * Checks the evictions that one process decides by itself, against the beats that the network
 * really delivered to it. Not thread-safe.
 */
public final class Silences {
  /** The detectors judge at every fifth turn, so they may not know of a beat for this many. */
  private static final int UNAWARE_TURNS = 6;

  private final NodeId self;
  private final long waitNanos;
  private final long startNanos;
  private final TreeMap<NodeId, Long> heardNanos = new TreeMap<>();

  /** The turn in which a peer's last long silence ended. */
  private final TreeMap<NodeId, Long> returned = new TreeMap<>();

  private long turns;
  private long evictedNanos;

  /**
   * @param waitNanos for how long a voter must be silent
   */
  public Silences(NodeId self, long waitNanos, long startNanos) {
    this.self = self;
    this.waitNanos = waitNanos;
    this.startNanos = startNanos;
    evictedNanos = startNanos;
  }

  /** The detectors of the process run. */
  public void turn() {
    turns++;
  }

  /** A beat arrived. */
  public void heard(NodeId from, long nowNanos) {
    if (silentNanos(from, nowNanos) >= waitNanos) {
      returned.put(from, turns);
    }
    heardNanos.put(from, nowNanos);
  }

  /** The process replaces a voter. */
  public void evicts(SparePolicy.Plan plan, long nowNanos) {
    long silent = silentNanos(plan.dead(), nowNanos);
    Long back = returned.get(plan.dead());
    if (silent < waitNanos && (back == null || turns - back > UNAWARE_TURNS)) {
      throw violation("%s, which it heard %.1f s ago".formatted(plan.dead(), silent / 1e9));
    }
    if (nowNanos - evictedNanos < waitNanos) {
      throw violation(
          "%s only %.1f s after its start or its last eviction"
              .formatted(plan.dead(), (nowNanos - evictedNanos) / 1e9));
    }
    if (plan.request().target().voters().size() < plan.request().from().voters().size()) {
      throw violation(plan.dead() + " and leaves fewer voters");
    }
    evictedNanos = nowNanos;
  }

  private long silentNanos(NodeId peer, long nowNanos) {
    return nowNanos - heardNanos.getOrDefault(peer, startNanos);
  }

  private Violation violation(String what) {
    return new Violation(Oracle.EVICTION, self + " evicts " + what);
  }
}
