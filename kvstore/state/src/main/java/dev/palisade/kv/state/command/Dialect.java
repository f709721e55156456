package dev.palisade.kv.state.command;

import dev.palisade.raft.FeatureLevel;

/** The few points in which the callers of a transaction expect different answers. */
public enum Dialect {
  /** As in etcd: a range is complete or refused, and no compare of an absent value holds. */
  WHOLE(FeatureLevel.ANY_NODE),

  /**
   * A range ends where the answer has no more room, and an absent value differs from every value.
   */
  PAGED(FeatureLevel.ONE_TRANSACTION),

  /** Like {@link #PAGED}, in the bytes that every feature level reads. They cannot nest. */
  FLAT(FeatureLevel.OLDEST);

  final int featureLevel;

  Dialect(int featureLevel) {
    this.featureLevel = featureLevel;
  }
}
