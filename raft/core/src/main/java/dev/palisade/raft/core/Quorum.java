package dev.palisade.raft.core;

import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * Decides what the majorities of a configuration agree on. In a joint configuration, a majority of
 * the new and a majority of the old voters must agree (Ongaro 2014, §4.3). Learners do not count.
 */
final class Quorum {
  /** The state of an election. */
  enum VoteResult {
    WON,
    LOST,
    PENDING
  }

  private Quorum() {}

  /**
   * The highest value that a quorum has reached. Of match indexes, this is the commit index; of
   * times of last contact, it is the time of the last contact with a quorum.
   */
  static long reached(Membership membership, ToLongFunction<NodeId> value) {
    long reached = reachedByMajority(membership.voters(), value);
    return membership.outgoing().isEmpty()
        ? reached
        : Math.min(reached, reachedByMajority(membership.outgoing(), value));
  }

  /**
   * The state of an election in which these voters granted and those refused; the others have not
   * answered.
   */
  static VoteResult vote(
      Membership membership, Predicate<NodeId> granted, Predicate<NodeId> refused) {
    VoteResult result = voteOfMajority(membership.voters(), granted, refused);
    if (membership.outgoing().isEmpty() || result == VoteResult.LOST) {
      return result;
    }
    VoteResult outgoing = voteOfMajority(membership.outgoing(), granted, refused);
    return result == VoteResult.WON || outgoing == VoteResult.LOST ? outgoing : result;
  }

  /** Whether this holds for every voter, in a joint configuration also for the old ones. */
  static boolean isUnanimous(Membership membership, Predicate<NodeId> agrees) {
    return membership.voters().stream().allMatch(agrees)
        && membership.outgoing().stream().allMatch(agrees);
  }

  private static long reachedByMajority(List<NodeId> voters, ToLongFunction<NodeId> value) {
    long[] ascending = new long[voters.size()];
    for (int i = 0; i < ascending.length; i++) {
      ascending[i] = value.applyAsLong(voters.get(i));
    }
    Arrays.sort(ascending);
    // A majority of n is n / 2 + 1: that many values are at or above this position.
    return ascending[ascending.length - (ascending.length / 2 + 1)];
  }

  private static VoteResult voteOfMajority(
      List<NodeId> voters, Predicate<NodeId> granted, Predicate<NodeId> refused) {
    int majority = voters.size() / 2 + 1;
    int yes = 0;
    int no = 0;
    for (NodeId voter : voters) {
      if (granted.test(voter)) {
        yes++;
      } else if (refused.test(voter)) {
        no++;
      }
    }
    if (yes >= majority) {
      return VoteResult.WON;
    }
    return voters.size() - no < majority ? VoteResult.LOST : VoteResult.PENDING;
  }
}
