package dev.palisade.raft.replica.roster;

import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.Roster;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a node with an empty folder has asked enough peers, none of which knows its id. A
 * founder begins in one of three ways:
 *
 * <ul>
 *   <li>F1: every founder answers, and the empty ones cannot outvote a log that is older than its
 *       roster, such as a restored one.
 *   <li>F2: a peer has founded the cluster by F1, and counted this folder as empty. A node that
 *       starts by F2 tells the other founders, so they can start even if that peer dies.
 *   <li>F3: the peers that answer and have run are a majority without this node.
 * </ul>
 *
 * <p>A node that joins founds nothing, and a bootstrap has heard all founders already. For these
 * two, any majority is enough. While a known node is silent, the node waits a little longer for it.
 * Not thread-safe.
 */
final class FirstStart {
  /** Twice as long as a peer waits at most between two attempts to connect. */
  private static final long PATIENCE_NANOS = 2_000_000_000L;

  /** A peer that was empty earlier may have its volume again. */
  private static final long MAX_ANSWER_AGE_NANOS = 5_000_000_000L;

  /** Limits what strangers can make this node remember. */
  private static final int MAX_PEERS = 2 * Membership.MOST_MEMBERS;

  /**
   * What a peer has last said.
   *
   * @param voters according to that peer; the settings of this node may be outdated
   * @param level the highest feature level that it supports
   */
  private record Answer(long folder, boolean hasRun, List<NodeId> voters, int level, long atNanos) {
    /** Whether it may have data although its roster names no other member. */
    boolean hasOlderLog() {
      return hasRun && folder == Roster.OLDER_FOLDER;
    }
  }

  private final NodeId self;
  private final Membership own;
  private final int ownLevel;
  private final boolean needsAllFounders;
  private final TreeSet<NodeId> peers = new TreeSet<>();
  private final TreeMap<NodeId, Answer> answers = new TreeMap<>();
  private int foundingLevel;

  /** As a peer has told them; this node is among them, or there are none. */
  private Roster cofounders = Roster.EMPTY;

  private @Nullable Long enoughSinceNanos;

  /**
   * @param ownLevel the highest feature level that this program supports
   * @param foundingLevel as a bootstrap has recorded it; 0 if none has heard all founders
   */
  FirstStart(NodeId self, Membership own, int ownLevel, int foundingLevel) {
    this.self = self;
    this.own = own;
    this.ownLevel = ownLevel;
    this.foundingLevel = foundingLevel;
    needsAllFounders = isFounder() && foundingLevel == 0;
    own.members().forEach(this::expect);
  }

  boolean isFounder() {
    return own.isVoter(self);
  }

  /** The nodes to ask. */
  SortedSet<NodeId> peers() {
    return new TreeSet<>(peers);
  }

  /** There is such a node, so ask it too. */
  void expect(NodeId peer) {
    if (!peer.equals(self) && peers.size() < MAX_PEERS) {
      peers.add(peer);
    }
  }

  /** A peer answered this folder's question, and does not know this node. */
  void answered(NodeId peer, long folder, RosterMessage.Known known, long nowNanos) {
    List<NodeId> voters = known.voters();
    Roster roster = known.roster();
    put(peer, new Answer(folder, roster.has(peer), voters, known.supportedLevel(), nowNanos));
    foundingLevel = Math.max(foundingLevel, known.foundingLevel());
    if (known.cofounders().has(self)) {
      cofounders = known.cofounders();
    }
    voters.forEach(this::expect);
  }

  /** Whether this node may begin. Ask after each turn: the wait starts with enough answers. */
  boolean mayBegin(long nowNanos) {
    answers.values().removeIf(answer -> nowNanos - answer.atNanos() > MAX_ANSWER_AGE_NANOS);
    if (cofounders.has(self)) {
      return true; // F2.
    }
    boolean isEnough =
        (missingFounders().isEmpty() && outvotedPeer() == null) // F1.
            || answers.values().stream().anyMatch(each -> isMajority(each.voters(), this::counts));
    if (!isEnough) {
      enoughSinceNanos = null;
      return false;
    }
    if (enoughSinceNanos == null) {
      enoughSinceNanos = nowNanos;
    }
    return answers.keySet().containsAll(peers) || nowNanos - enoughSinceNanos >= PATIENCE_NANOS;
  }

  /** The level that all founders support; 0 if it is unknown, or this node joins. */
  int foundingLevel() {
    if (!foundsCluster()) {
      return isFounder() ? Math.min(foundingLevel, ownLevel) : 0;
    }
    return answers.values().stream().mapToInt(Answer::level).reduce(ownLevel, Math::min);
  }

  /** The folders with which the cluster is founded; none if this node enters it later. */
  Roster cofounders() {
    if (!foundsCluster()) {
      return cofounders;
    }
    TreeMap<NodeId, Long> folders = new TreeMap<>();
    answers.forEach((peer, answer) -> folders.put(peer, answer.folder()));
    return new Roster(folders);
  }

  /** Why this node cannot begin, and what to do; null if it only needs a moment. */
  @Nullable String obstacle() {
    if (cofounders.has(self) || enoughSinceNanos != null) {
      return null;
    }
    if (outvotedPeer() instanceof NodeId peer) {
      return "%s has data, but a majority of the nodes is empty; restore the backup on them too, or mount their volumes, and start them again"
          .formatted(peer);
    }
    return needsAllFounders
        ? MissingFounders.describe(missingFounders())
        : "no answer from %s, and this empty node needs a majority; start them, or correct members"
            .formatted(missingFounders());
  }

  private boolean foundsCluster() {
    return isFounder()
        && missingFounders().isEmpty()
        && answers.values().stream().noneMatch(Answer::hasRun);
  }

  private SortedSet<NodeId> missingFounders() {
    TreeSet<NodeId> missing = new TreeSet<>(own.members());
    answers.values().forEach(answer -> missing.addAll(answer.voters()));
    missing.removeIf(node -> node.equals(self) || answers.containsKey(node));
    return missing;
  }

  /** A peer whose data the empty nodes would hide; null if there is none. */
  private @Nullable NodeId outvotedPeer() {
    for (Map.Entry<NodeId, Answer> each : answers.entrySet()) {
      if (each.getValue().hasOlderLog() && isMajority(each.getValue().voters(), this::isEmpty)) {
        return each.getKey();
      }
    }
    return null;
  }

  /** Keeps F3. */
  private boolean counts(NodeId node) {
    boolean isHeard = node.equals(self) || answers.containsKey(node);
    return isHeard && !(needsAllFounders && isEmpty(node));
  }

  private boolean isEmpty(NodeId node) {
    return node.equals(self) || (answers.get(node) instanceof Answer answer && !answer.hasRun());
  }

  private void put(NodeId peer, Answer answer) {
    expect(peer);
    if (peers.contains(peer)) {
      answers.put(peer, answer);
    }
  }

  private static boolean isMajority(List<NodeId> voters, Predicate<NodeId> counts) {
    return 2 * voters.stream().filter(counts).count() > voters.size();
  }
}
