package dev.palisade.raft.replica.bootstrap;

import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.replica.bootstrap.PeerState.Founding;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * One founder's part in choosing the cluster's id: single-decree Paxos (Lamport 2001), in which the
 * founders read each other's votes instead of sending requests. A higher promise of a peer stands
 * for "prepare", and what it has accepted for "accept". Not thread-safe.
 *
 * <ul>
 *   <li>A1: a vote is durable before anybody sees or counts it.
 *   <li>A2: a founder accepts nothing below its promise.
 *   <li>A3: only its owner gives a ballot an id, after a majority has promised it: that of their
 *       highest accepted ballot, or else its own.
 *   <li>A4: an id is chosen when a majority has accepted it in one ballot.
 * </ul>
 */
final class IdAgreement {
  /** A ballot is its round times this, plus the rank of its owner among the voters. */
  private static final int RANKS = Membership.MOST_MEMBERS;

  private static final long ROUND_NANOS = 1_000_000_000;
  private static final long RANK_NANOS = 300_000_000;
  private static final int MOST_BACKOFF = 10;
  private static final int MOST_DOUBLINGS = 10;

  private final List<NodeId> voters;

  /** -1 for a learner. */
  private final int rank;

  private final long ownId;
  private final Consumer<Founding> save;
  private Founding vote;
  private boolean hasBegun;
  private boolean needsAllPromises;
  private long nextBallotNanos;

  /** Each doubles the wait, so that the four saves of a ballot fit however slow the disks are. */
  private int ownBallots;

  IdAgreement(Founding vote, long random, Consumer<Founding> save) {
    this.vote = vote;
    this.save = save;
    voters = vote.charter().members().voters();
    rank = voters.indexOf(vote.node());
    ownId = ClusterIds.of(random);
  }

  /**
   * From now on, the first id is proposed only when every founder has a vote on its disk. A
   * majority can then finish the agreement.
   */
  void needAllPromises() {
    needsAllPromises = true;
  }

  Founding vote() {
    return vote;
  }

  /**
   * Takes the next step.
   *
   * @param peers one vote of each founder with the same charter, however old
   * @return the id, once it is chosen
   */
  OptionalLong step(List<Founding> peers, long nowNanos) {
    if (!hasBegun) {
      hasBegun = true;
      nextBallotNanos = nowNanos + rank * RANK_NANOS;
    }
    peers.forEach(peer -> promise(peer.promised(), nowNanos));
    if (rank >= 0 && nowNanos - nextBallotNanos >= 0) {
      promise((vote.promised() / RANKS + 1) * RANKS + rank, nowNanos);
      ownBallots = Math.min(ownBallots + 1, MOST_DOUBLINGS);
    }
    long ballot = vote.promised();
    for (Founding peer : peers) {
      if (peer.accepted() == ballot && vote.accepted() < ballot) { // Keeps A2.
        accept(peer.clusterId());
      }
    }
    List<Founding> promises = votes(peers, each -> each.promised() == ballot);
    boolean isFirstId = promises.stream().allMatch(each -> each.accepted() == 0);
    if (needsAllPromises && isFirstId && promises.size() < voters.size()) {
      promises = List.of();
    }
    if (ballot % RANKS == rank && vote.accepted() < ballot && isMajority(promises)) {
      Founding highest = Collections.max(promises, Comparator.comparingLong(Founding::accepted));
      accept(highest.accepted() == 0 ? ownId : highest.clusterId()); // Keeps A3.
    }
    // An owner that lost its disk may give its ballot a second id, so compare the ids too.
    List<Founding> same =
        votes(
            peers,
            each -> each.accepted() == vote.accepted() && each.clusterId() == vote.clusterId());
    boolean isChosen = vote.accepted() > 0 && isMajority(same); // Keeps A4.
    return isChosen ? OptionalLong.of(vote.clusterId()) : OptionalLong.empty();
  }

  /** Whether this founder and these peers are enough to choose an id. */
  boolean hasMajorityWith(List<Founding> peers) {
    return isMajority(votes(peers, _ -> true));
  }

  private void promise(long ballot, long nowNanos) {
    if (ballot > vote.promised()) {
      cast(ballot, vote.accepted(), vote.clusterId());
      long backoff = Math.max(Math.min(ballot / RANKS, MOST_BACKOFF), 1L << ownBallots);
      nextBallotNanos = nowNanos + backoff * (ROUND_NANOS + rank * RANK_NANOS);
    }
  }

  private void accept(long clusterId) {
    cast(vote.promised(), vote.promised(), clusterId);
  }

  private void cast(long promised, long accepted, long clusterId) {
    Founding next = new Founding(vote.charter(), vote.node(), promised, accepted, clusterId);
    save.accept(next); // Keeps A1.
    vote = next;
  }

  private List<Founding> votes(List<Founding> peers, Predicate<Founding> counts) {
    return Stream.concat(Stream.of(vote), peers.stream()).filter(counts).toList();
  }

  private boolean isMajority(List<Founding> votes) {
    return 2 * votes.stream().map(Founding::node).distinct().filter(voters::contains).count()
        > voters.size();
  }
}
