package dev.palisade.raft.core;

import dev.palisade.raft.NodeId;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Tells a leader when to confirm a follower with an {@link OutdatedLog}. That follower may have
 * helped to elect a later leader. So voters must show that they are still in this term, after it
 * has asked: enough of them that it has no majority with the others, or else all.
 */
final class OutdatedPeers {
  /** The confirmation needs two round trips, which may be long. */
  private static final int ROUNDS_OF_GRACE = 100;

  /**
   * @param arrivedInRound the leader's last round when it first saw this nonce
   * @param answeredRound the latest heartbeat that the follower has answered with it
   */
  private record Request(long nonce, long arrivedInRound, long answeredRound) {}

  private final ReplicaState state;
  private final SortedMap<NodeId, Peer> peers;
  private final TreeMap<NodeId, Request> requests = new TreeMap<>();

  OutdatedPeers(ReplicaState state, SortedMap<NodeId, Peer> peers) {
    this.state = state;
    this.peers = peers;
  }

  /**
   * Confirms the follower if it may; the follower asks again with each heartbeat.
   *
   * @param round the highest that the leader has sent
   */
  void asked(NodeId follower, Message.Outdated request, long round) {
    Request known = requests.get(follower);
    long since = known != null && known.nonce() == request.nonce() ? known.arrivedInRound() : round;
    requests.keySet().retainAll(peers.keySet());
    requests.put(follower, new Request(request.nonce(), since, request.round()));
    boolean isOutvoted =
        Quorum.vote(
                state.membership(),
                _ -> false,
                voter -> !voter.equals(follower) && hasAnswered(voter, since))
            == Quorum.VoteResult.LOST;
    if (isOutvoted
        || Quorum.isUnanimous(
            state.membership(), voter -> hasAnswered(voter, since) || hasAsked(voter, since))) {
      long lastIndex = state.log().lastIndex();
      state.send(follower, new Message.Confirmed(state.term(), request.nonce(), lastIndex));
    }
  }

  /** Such a follower is of no use to this leader, and must not keep it from stepping down. */
  boolean waitsInVain(NodeId follower, Message.Answer answer) {
    return answer instanceof Message.Outdated request
        && requests.get(follower) instanceof Request known
        && known.nonce() == request.nonce()
        && request.round() - known.arrivedInRound() > ROUNDS_OF_GRACE;
  }

  private boolean hasAnswered(NodeId voter, long afterRound) {
    Peer peer = peers.get(voter);
    return peer == null ? voter.equals(state.self()) : peer.answeredRound() > afterRound;
  }

  private boolean hasAsked(NodeId voter, long afterRound) {
    Request request = requests.get(voter);
    return request != null && request.answeredRound() > afterRound;
  }
}
