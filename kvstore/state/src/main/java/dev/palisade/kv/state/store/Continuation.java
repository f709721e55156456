package dev.palisade.kv.state.store;

import org.jspecify.annotations.Nullable;

/** How tokens, revisions and session ids continue after a restore. */
public enum Continuation {
  /**
   * Above everything that the old cluster can have issued, which becomes invalid. The jump is large
   * if an older version can have restored the same state, and otherwise small.
   *
   * <p>That version knows only the large jump, so a small one from the same backup could give lower
   * tokens.
   */
  NEW_EPOCH,
  /** A new epoch with a {@link RevisionJump#SMALL} jump, also for a state below feature level 6. */
  SMALL_JUMP,
  /** A new epoch above all earlier restores, also those that made a large jump. */
  LARGE_JUMP,
  /** As after a restart: tokens and sessions stay valid, and the first leader leaves a gap. */
  SAME_EPOCH,
  /**
   * Directly after the backup. The new cluster may issue again what the old one has issued since.
   */
  KEPT_REVISIONS;

  /** The jump of a state with these rules and this revision; null for none. */
  public @Nullable RevisionJump jumpOf(Rules rules, long revision) {
    boolean isOld = !rules.jumpsLittle();
    RevisionJump large = isOld ? RevisionJump.BY_TIMESTAMP : RevisionJump.LARGE;
    RevisionJump smallest = revision < RevisionJump.SMALL_BELOW ? RevisionJump.SMALL : large;
    return switch (this) {
      case NEW_EPOCH -> isOld ? large : smallest;
      case SMALL_JUMP -> smallest;
      case LARGE_JUMP -> large;
      case SAME_EPOCH, KEPT_REVISIONS -> null;
    };
  }
}
