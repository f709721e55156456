package dev.palisade.sim.world;

import dev.palisade.raft.EntryId;
import dev.palisade.sim.oracle.Oracle;
import dev.palisade.sim.oracle.Violation;

/** One node keeps its folder, while all others go on from older copies. Not thread-safe. */
public final class KeptHistory {
  private final SimNode keeper;
  private final long sharedIndex;
  private final EntryId own;

  /**
   * Call it just before the keeper stops. Its record of the commit index is never synced, so this
   * writes it back; a power cut could otherwise take it, which is a known limit.
   *
   * @param sharedIndex the others have kept the entries up to here
   * @param own a later entry that the keeper has on record as committed
   */
  public KeptHistory(SimNode keeper, long sharedIndex, EntryId own) {
    this.keeper = keeper;
    this.sharedIndex = sharedIndex;
    this.own = own;
    keeper.oldCopy().expectOtherHistory();
    keeper.hardware().disk().writeBack("COMMITTED");
  }

  /**
   * Throws a Violation unless the keeper has its entry and serves nothing. It cannot tell from a
   * snapshot where the histories part, so the leader's log must reach back that far.
   */
  public void require(SimNode leader) {
    SimProcess kept = keeper.process();
    SimProcess leading = leader.process();
    if (kept == null || leading == null || leading.wal().base().index() > sharedIndex) {
      return;
    }
    boolean hasEntry = kept.wal().holds(own) || kept.wal().base().term() == own.term();
    if (!hasEntry || !kept.replica().isRepairing()) {
      throw new Violation(
          Oracle.KEPT_HISTORY,
          "%s had committed %s, which %s lacks, but %s"
              .formatted(keeper.id(), own, leader.id(), hasEntry ? "serves" : "has lost it"));
    }
  }
}
