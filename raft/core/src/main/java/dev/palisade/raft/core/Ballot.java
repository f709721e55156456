package dev.palisade.raft.core;

import dev.palisade.raft.LogFlag;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import java.util.TreeSet;

/**
 * The answers that a candidate has got, to its pre-vote or in its election. Each voter counts once.
 *
 * <p>A voter with an {@link OutdatedLog} is part of no majority, since it may have forgotten a vote
 * or an entry that the candidate lacks. But if all voters agree, so does every one that remembers.
 */
final class Ballot {
  private final ReplicaState state;

  private final TreeSet<NodeId> granted = new TreeSet<>();
  private final TreeSet<NodeId> refused = new TreeSet<>();
  private final TreeSet<NodeId> conditional = new TreeSet<>();

  Ballot(ReplicaState state) {
    this.state = state;
  }

  /** Sends the request to all other voters, and counts this replica's own answer. */
  void open(Message request) {
    (state.has(LogFlag.OUTDATED) ? conditional : granted).add(state.self());
    for (NodeId member : state.members()) {
      if (state.membership().isVoter(member) && !member.equals(state.self())) {
        state.send(member, request);
      }
    }
  }

  /** Whether this replica has granted its own vote, and has asked the others. */
  boolean isOpen() {
    return agrees(state.self());
  }

  void count(NodeId voter, boolean isGranted) {
    (isGranted ? granted : refused).add(voter);
  }

  void countConditional(NodeId voter) {
    conditional.add(voter);
  }

  Quorum.VoteResult result() {
    Membership membership = state.membership();
    if (Quorum.isUnanimous(membership, this::agrees)) {
      return Quorum.VoteResult.WON;
    }
    return Quorum.vote(membership, granted::contains, refused::contains);
  }

  private boolean agrees(NodeId voter) {
    return granted.contains(voter) || conditional.contains(voter);
  }
}
