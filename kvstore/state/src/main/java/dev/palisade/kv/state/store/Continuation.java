package dev.palisade.kv.state.store;

/** How tokens, revisions and session ids continue after a restore. */
public enum Continuation {
  /** Above everything that the old cluster can have issued, which becomes invalid. */
  NEW_EPOCH,
  /**
   * Directly after the backup. The new cluster may issue again what the old one has issued since.
   */
  SAME_EPOCH
}
