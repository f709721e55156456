package dev.palisade.kv.backup.rehearsal;

import java.util.Optional;

/** What the {@link Rehearser} needs of its node; a port. */
public interface RehearsingNode {
  /** How a restore ended. */
  sealed interface Result {
    /** It gave rows with this hash. */
    record Restored(String stateHash) implements Result {}

    /** It met an object that is missing or damaged, even if others could replace it. */
    record Damaged(String object, String why) implements Result {}

    /** Its objects were intact, but do not make a state. */
    record Unusable(String why) implements Result {}

    /** The target or this machine failed, which says nothing about the archive. */
    record Failed(String why) implements Result {}
  }

  /** The current state of the node; empty if it cannot tell now. */
  Optional<Reference> reference();

  /**
   * The newest entry that the archive restores; 0 unless this node leads and continues it, and
   * while a repair goes on.
   */
  long restorableIndex();

  /**
   * Restores the state after this entry, and removes it again.
   *
   * @param progress is called between pieces of the work
   */
  Result restore(long index, Runnable progress);

  /** Has this object read again, and repaired if it is damaged. */
  void suspect(String object);

  /** Has a whole new snapshot sent. */
  void renewBase();
}
