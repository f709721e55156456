package dev.palisade.raft.core;

import dev.palisade.raft.EntryId;
import dev.palisade.raft.NodeId;

/**
 * Chooses when a follower campaigns after its leader's process has ended. All followers learn of it
 * at about the same time and would split the votes. So voters take turns by id, each a tenth of the
 * election timeout long, which is enough for an election. In the first third of its turn, a voter
 * waits until the others have learned of it too. It campaigns at a random time in the second third.
 */
final class CampaignDelay {
  private static final int TURNS = 10;

  private CampaignDelay() {}

  /**
   * Another node campaigns. If this voter is the better candidate, it does not wait for its
   * timeout: the rival may be unable to win without it.
   *
   * @param isSplit whether both have voted for themselves in this term
   */
  static void outbid(ReplicaState state, Role role, NodeId rival, EntryId last, boolean isSplit) {
    EntryId own = state.log().last();
    boolean isBetter =
        own.equals(last)
            ? isSplit && state.self().compareTo(rival) < 0
            : own.isAtLeastAsUpToDateAs(last);
    boolean mayStillWin = role instanceof Candidate && !isSplit;
    if (isBetter && !mayStillWin && state.config().timeouts().adapt() && !role.hearsLeader()) {
      long third = Math.max(1, state.electionNanos() / TURNS / 3);
      // After a split vote, a third voter may still decide.
      role.campaignBy(state.nowNanos() + (isSplit ? 5 : 1) * third + state.draw(third));
    }
  }

  /** The time to campaign, before the election timeout ends. */
  static long drawDeadlineNanos(ReplicaState state, NodeId gone) {
    long turn = state.config().timeouts().electionNanos() / TURNS;
    long third = Math.max(1, turn / 3);
    long earlier =
        state.membership().voters().stream()
            .filter(voter -> voter.compareTo(state.self()) < 0 && !voter.equals(gone))
            .count();
    return state.nowNanos() + Math.min(earlier, TURNS - 1) * turn + third + state.draw(third);
  }
}
