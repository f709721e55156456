package dev.palisade.raft.replica.roster;

import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Decides when a node with an empty folder has asked enough peers, none of which knows its id. It
 * may begin at once when all have answered. Otherwise it waits until it and those who answered are
 * a majority of the voters, and then a while longer for the rest. It cannot wait for all: two nodes
 * of three must be able to start a cluster. Not thread-safe.
 */
final class FirstStart {
  /** Twice as long as a peer waits at most between two attempts to connect. */
  static final long PATIENCE_NANOS = 2_000_000_000L;

  /** Limits what strangers can make this node remember. */
  private static final int MOST_PEERS = 2 * Membership.MOST_MEMBERS;

  private final NodeId self;
  private final List<NodeId> ownVoters;

  /** The nodes that this one knows of, and that have not answered. */
  private final TreeSet<NodeId> missing = new TreeSet<>();

  /** The voters according to each peer that counts. The settings of this node may be outdated. */
  private final TreeMap<NodeId, List<NodeId>> votersOf = new TreeMap<>();

  private final TreeSet<NodeId> answered = new TreeSet<>();
  private boolean hasMajority;
  private long majoritySinceNanos;

  FirstStart(NodeId self, Membership membership) {
    this.self = self;
    ownVoters = membership.voters();
    membership.members().forEach(this::expect);
  }

  /** The nodes to ask. */
  SortedSet<NodeId> missing() {
    return new TreeSet<>(missing);
  }

  /** There is such a node, so ask it too. */
  void expect(NodeId peer) {
    if (!peer.equals(self) && !answered.contains(peer) && missing.size() < MOST_PEERS) {
      missing.add(peer);
    }
  }

  /** A peer answered this folder's question, and does not know this node. */
  void answered(NodeId peer, List<NodeId> voters) {
    if (count(peer, voters)) {
      answered.add(peer);
      missing.remove(peer);
      voters.forEach(this::expect);
    }
  }

  /**
   * A peer that keeps no roster sent a message. It counts for the majority, but stays missing: what
   * it knows shows in its heartbeats and beats during the wait.
   */
  void heardWithoutRoster(NodeId peer) {
    knownWithoutRoster(peer, ownVoters);
  }

  /**
   * An answer names such a peer among these voters. It counts too: it cannot answer, and as a
   * follower it sends this node nothing.
   */
  void knownWithoutRoster(NodeId peer, List<NodeId> voters) {
    expect(peer);
    if (!votersOf.containsKey(peer)) {
      count(peer, voters);
    }
  }

  /** Such a peer leads. It names no voters, but a majority follows it. */
  void ledWithoutRoster(NodeId leader) {
    expect(leader);
    count(leader, List.of(leader));
  }

  /** Whether this node may begin. Ask after each turn: the wait starts with the first majority. */
  boolean mayBegin(long nowNanos) {
    if (!hasMajority && votersOf.values().stream().anyMatch(this::isMajorityOf)) {
      hasMajority = true;
      majoritySinceNanos = nowNanos;
    }
    return missing.isEmpty() || hasMajority && nowNanos - majoritySinceNanos >= PATIENCE_NANOS;
  }

  private boolean count(NodeId peer, List<NodeId> voters) {
    boolean hasRoom = votersOf.size() < MOST_PEERS || votersOf.containsKey(peer);
    if (hasRoom) {
      votersOf.put(peer, voters);
    }
    return hasRoom;
  }

  private boolean isMajorityOf(List<NodeId> voters) {
    long heard =
        voters.stream().filter(each -> each.equals(self) || votersOf.containsKey(each)).count();
    return 2 * heard > voters.size();
  }
}
