package dev.palisade.raft.detect;

import dev.palisade.raft.NodeId;
import java.util.List;
import java.util.stream.Stream;

/**
 * Divides a large cluster into groups, so that beats cost a node the same at any size. The voters
 * stay together, because a majority of them must agree before one is replaced.
 */
final class Groups {
  static final int MOST_MEMBERS = 8;

  /** Of two nodes, neither can tell which one fails. */
  private static final int FEWEST_MEMBERS = 3;

  private Groups() {}

  /** The group of a node, ascending; that of the voters if the node is no member yet. */
  static List<NodeId> of(NodeId node, List<NodeId> members, List<NodeId> voters) {
    int first = Math.max(voters.size(), MOST_MEMBERS);
    int others = members.size() - first;
    if (others < FEWEST_MEMBERS) {
      return members;
    }
    List<NodeId> order = Stream.concat(voters.stream(), members.stream()).distinct().toList();
    int groups = Math.ceilDiv(others, MOST_MEMBERS);
    int from = 0;
    int to = first;
    for (int group = 1, place = order.indexOf(node); place >= to; group++) {
      from = to;
      to = first + others * group / groups;
    }
    return order.subList(from, to).stream().sorted().toList();
  }
}
