package dev.palisade.sim.oracle;

import dev.palisade.raft.MemberProfile;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Checks the named members of each applied configuration against what was asked for. Not
 * thread-safe.
 */
public final class LoggedMembers {
  private final TreeMap<NodeId, MemberProfile> last = new TreeMap<>();
  private final TreeSet<NodeId> learners = new TreeSet<>();
  private final TreeSet<NodeId> gone = new TreeSet<>();
  private final TreeSet<NodeId> mayVote = new TreeSet<>();
  private final TreeSet<NodeId> successors = new TreeSet<>();
  private final TreeSet<String> names = new TreeSet<>();
  private final TreeSet<String> moves = new TreeSet<>();

  /** The node runs under this name. */
  public void started(NodeId node, String name) {
    names.add(node + " " + name);
  }

  /** A leader wants the node in the place of the member with this name. */
  public void succeeds(NodeId node, String name) {
    started(node, name);
    askedToVote(node);
    successors.add(node);
  }

  /** An operator has asked to promote the node, or to add it as a voter. */
  public void askedToVote(NodeId node) {
    mayVote.add(node);
  }

  /** An operator has asked for these peer URLs, which no member has had. */
  public void askedToMove(NodeId node, List<String> peerUrls) {
    moves.add(node + " " + peerUrls);
  }

  void applied(Membership now) {
    last.keySet().stream().filter(node -> !now.isMember(node)).forEach(gone::add);
    TreeSet<String> urls = new TreeSet<>();
    for (NodeId node : now.members()) {
      MemberProfile profile = now.profileOf(node);
      if (profile == null) {
        require(!last.containsKey(node), node, "has lost its name and URLs");
        continue;
      }
      MemberProfile before = Objects.requireNonNullElse(last.put(node, profile), profile);
      require(!gone.contains(node), node, "is a member again");
      // A successor shares its URLs with one member, and never votes beside it.
      boolean isApart =
          !now.voters().contains(node)
              && (successors.contains(node) || (now.isRetired(node) && !successors.isEmpty()));
      require(
          profile.peerUrls().stream().allMatch(url -> urls.add(url + " " + isApart)),
          node,
          "shares a peer URL");
      require(
          profile.name().isEmpty()
              ? before.name().isEmpty()
              : names.contains(node + " " + profile.name()),
          node,
          "has not run under the name '" + profile.name() + "'");
      require(
          profile.peerUrls().equals(before.peerUrls())
              || moves.remove(node + " " + profile.peerUrls()),
          node,
          "moves unasked to " + profile.peerUrls());
      require(
          !learners.contains(node) || !now.isVoter(node) || mayVote.contains(node),
          node,
          "is promoted unasked");
    }
    learners.addAll(now.learners());
  }

  private static void require(boolean holds, NodeId node, String otherwise) {
    if (!holds) {
      throw new Violation(Oracle.MEMBERSHIP, node + " " + otherwise);
    }
  }
}
