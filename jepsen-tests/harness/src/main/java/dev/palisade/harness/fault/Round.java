package dev.palisade.harness.fault;

import java.util.List;

/**
 * Up to three faults that overlap for a moment and are then healed.
 *
 * @param steps in order of their start
 * @param then what follows once all are healed
 * @param quietMillis time from then until the next round
 */
record Round(List<Step> steps, Then then, int quietMillis) {
  /** What follows once all faults of a round are healed. */
  enum Then {
    /** More faults; nodes may still be starting or catching up. */
    NEXT,
    /** The cluster must serve again with all its nodes before the next fault. */
    RECOVERY
  }

  /**
   * A fault of a round.
   *
   * @param afterMillis from the start of the round
   * @param holdMillis how long it lasts
   */
  record Step(Fault fault, int afterMillis, int holdMillis) {
    boolean isAttack() {
      return fault.family() == Family.HOSTILE;
    }
  }
}
