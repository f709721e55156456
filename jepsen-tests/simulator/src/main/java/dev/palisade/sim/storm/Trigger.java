package dev.palisade.sim.storm;

import java.util.Locale;

/**
 * What disturbs the cluster for some time. A metastable failure starts with such a trigger, and
 * persists after it.
 */
public enum Trigger {
  /** Clients make three times as many calls as the cluster can answer. */
  LOAD,
  /** The leader's process ends, and starts again. */
  LEADER,
  /** A follower's process ends, and starts again at the end. */
  NODE,
  /** Each write of the leader's disk takes 50 ms longer. */
  SLOW_DISK,
  /** All sessions expire at once, so all clients open new ones. */
  SESSIONS,
  /** All nodes end and start again. */
  RESTART,
  /** Many Java clients come, each with so few calls that its send window hardly holds one back. */
  CROWD,
  /** Clients request far more large ranges than the cluster can read. */
  RANGES,
  /** One more client comes, and alone makes more calls than the cluster can answer. */
  GREEDY;

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
