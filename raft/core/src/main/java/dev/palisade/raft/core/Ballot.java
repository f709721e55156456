package dev.palisade.raft.core;

import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import java.util.TreeSet;

/**
 * The answers that a candidate has got, to its pre-vote or in its election. Each voter counts once.
 */
final class Ballot {
  private final ReplicaState state;

  private final TreeSet<NodeId> granted = new TreeSet<>();
  private final TreeSet<NodeId> refused = new TreeSet<>();

  Ballot(ReplicaState state) {
    this.state = state;
  }

  /** Sends the request to all other voters, and counts this replica's own answer. */
  void open(Message request) {
    granted.add(state.self());
    for (NodeId member : state.members()) {
      if (state.membership().isVoter(member) && !member.equals(state.self())) {
        state.send(member, request);
      }
    }
  }

  /** Whether this replica has granted its own vote, and has asked the others. */
  boolean isOpen() {
    return granted.contains(state.self());
  }

  void count(NodeId voter, boolean isGranted) {
    (isGranted ? granted : refused).add(voter);
  }

  Quorum.VoteResult result() {
    Membership membership = state.membership();
    return Quorum.vote(membership, granted::contains, refused::contains);
  }
}
