package dev.palisade.raft.replica.roster;

import dev.palisade.raft.NodeId;
import dev.palisade.raft.Roster;
import java.util.List;

/** The messages between {@link RosterKeeper}s. The link adds the id of the sender's folder. */
public sealed interface RosterMessage {
  /** My folder is empty: which nodes have run? */
  record Question() implements RosterMessage {}

  /**
   * The sender's roster: as an answer, or unasked.
   *
   * @param askedBy the folder whose question this answers, so that an answer to an earlier folder
   *     does not count; {@link Roster#UNKNOWN_FOLDER} if nobody asked
   * @param voters of the sender's configuration
   * @param roster has the sender itself unless it is still asking
   * @param supportedLevel the highest feature level of the sender's program
   * @param foundingLevel the level that all founders support; 0 if the sender does not know it
   * @param cofounders the folders with which the cluster was founded, if the one that asked is
   *     among them; otherwise none
   */
  record Known(
      long askedBy,
      List<NodeId> voters,
      Roster roster,
      int supportedLevel,
      int foundingLevel,
      Roster cofounders)
      implements RosterMessage {
    public Known {
      voters = List.copyOf(voters);
    }
  }
}
