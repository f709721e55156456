package dev.palisade.raft.replica;

import dev.palisade.raft.core.Pace;
import java.util.function.LongConsumer;

/**
 * Tells the applier what is committed: at once if a client waits, and otherwise at a {@link Pace},
 * because a batch costs little more than one entry. Only the replica's turn calls it.
 */
final class PacedApplying {
  private static final long NOTHING = 0;

  private final Pace pace;
  private final LongConsumer applier;
  private long heldIndex = NOTHING;

  PacedApplying(long paceNanos, LongConsumer applier) {
    pace = new Pace(paceNanos);
    this.applier = applier;
  }

  void committed(long toIndex, boolean isAwaited, long nowNanos) {
    heldIndex = toIndex;
    release(isAwaited, nowNanos);
  }

  /** Passes on what was held back, if it is awaited or due. */
  void release(boolean isAwaited, long nowNanos) {
    if (heldIndex != NOTHING && pace.allows(isAwaited, nowNanos)) {
      applier.accept(heldIndex);
      heldIndex = NOTHING;
    }
  }

  long dueNanos() {
    return pace.dueNanos();
  }
}
