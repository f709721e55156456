package dev.palisade.kv.backup.ship;

import dev.palisade.kv.backup.archive.Base;
import java.io.IOException;
import java.util.NavigableSet;
import org.jspecify.annotations.Nullable;

/** Decides what leaves the archive. Not thread-safe. */
final class Expiry {
  private final Ownership ownership;
  private final Inspection inspection;
  private final Inventory inventory;
  private @Nullable Pruning pruning;

  /** The last base that was considered as the oldest to keep. */
  private @Nullable Base considered;

  /** Once each time that the target fills. */
  private boolean hasSwept;

  Expiry(Ownership ownership, Inspection inspection, Inventory inventory) {
    this.inventory = inventory;
    this.ownership = ownership;
    this.inspection = inspection;
  }

  void forget() {
    pruning = null;
    considered = null;
  }

  /**
   * Returns false if nothing is to do.
   *
   * @param horizonHlc the moments before it have expired
   * @param sweepBefore if the target is full, the least index that the next base can have; else 0
   */
  boolean step(long horizonHlc, long sweepBefore) throws IOException {
    String foreign = inspection.foreign().peek();
    if (foreign != null) {
      ownership.archive().delete(foreign);
      inspection.foreign().remove();
      return true;
    }
    if (pruning == null) {
      pruning = next(horizonHlc, sweepBefore);
    } else if (!pruning.step(ownership.archive())) {
      pruning = null;
    }
    return pruning != null;
  }

  private @Nullable Pruning next(long horizonHlc, long sweepBefore) throws IOException {
    NavigableSet<Base> bases = inspection.bases();
    Base oldestKept =
        bases.stream()
            .takeWhile(base -> base.hlc() <= horizonHlc)
            .reduce((_, later) -> later)
            .orElse(null);
    if (oldestKept != null && !oldestKept.equals(considered)) {
      Inspection.Found found = inspection.examine(oldestKept);
      considered = oldestKept;
      if (found != null && found.broken().isEmpty()) { // Or an older one must stand in for it.
        bases.headSet(oldestKept).clear();
        inventory.reachesBackTo(Math.max(oldestKept.hlc(), inventory.restorable().fromHlc()));
        return Pruning.before(oldestKept, found.contents(), ownership.markOf(oldestKept.index()));
      }
    }
    boolean isSweepDue = sweepBefore != 0 && !hasSwept;
    hasSwept = sweepBefore != 0;
    if (isSweepDue) {
      Inspection.Found newest = inspection.newest();
      long listed = bases.isEmpty() ? 0 : bases.last().index();
      return Pruning.between(
          Math.max(listed, newest == null ? 0 : newest.base().index()), sweepBefore);
    }
    return null;
  }
}
