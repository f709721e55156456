package dev.palisade.raft.core;

import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * How a leader changes the configuration: by joint consensus (Ongaro 2014, §4.3), any number of
 * voters at once. The joint configuration is in force as soon as it is in the log. Once it is
 * committed, the leader appends the new configuration; once that is committed, the change is done.
 * A change of learners alone needs no joint phase, since learners do not vote.
 *
 * <pre>
 *   {1 2 3}  ->  {1 2 4} and {1 2 3}  ->  {1 2 4}
 * </pre>
 */
final class MembershipChanges {
  private final ReplicaState state;
  private final TreeMap<NodeId, Peer> peers;

  /** Whether a caller waits for the end of the current change. */
  private boolean isAsked;

  /**
   * @param peers the replicas to which the leader sends entries: all members, and removed ones that
   *     do not know of their removal yet
   */
  MembershipChanges(ReplicaState state, TreeMap<NodeId, Peer> peers) {
    this.state = state;
    this.peers = peers;
  }

  /** The configuration to append; null if there is none, and then the caller has its answer. */
  @Nullable Membership begin(
      Event.MembershipRequested request,
      long firstIndexOfTerm,
      @Nullable LeadershipTransfer transfer) {
    Membership current = state.membership();
    String obstacle = obstacle(request, firstIndexOfTerm, transfer);
    Effect.MembershipEnded refusal =
        obstacle == null
            ? refusalOfVoters(request)
            : new Effect.MembershipEnded(Effect.Outcome.REFUSED, obstacle);
    if (refusal != null) {
      state.emit(refusal);
      return null;
    }
    Membership next = request.target().after(current);
    if (next.equals(current)) {
      state.emit(new Effect.MembershipEnded(Effect.Outcome.DONE, "this is already the membership"));
      return null;
    }
    isAsked = true;
    return next.voters().equals(current.voters()) ? next : current.jointWith(next);
  }

  /** Size of the record in the log: that of a no-op plus the payload, each a multiple of 8. */
  int storedBytes(Membership membership) {
    return state.config().noOpStoredBytes() + (membership.payloadBytes() + 7) / 8 * 8;
  }

  /**
   * Called when the commit index rose. Returns the configuration to append: the new one once the
   * joint one is committed, otherwise null.
   */
  @Nullable Membership committed() {
    if (!state.isMembershipCommitted()) {
      return null;
    }
    Membership membership = state.membership();
    if (membership.isJoint()) {
      return membership.left();
    }
    if (isAsked) {
      isAsked = false;
      state.emit(new Effect.MembershipEnded(Effect.Outcome.DONE, membership.toString()));
    }
    return null;
  }

  /** Leadership ends: the caller that waits learns that the outcome of the change is unknown. */
  void end() {
    if (isAsked) {
      isAsked = false;
      String detail = "this replica stepped down: another leader may complete the change";
      state.emit(new Effect.MembershipEnded(Effect.Outcome.UNKNOWN, detail));
    }
  }

  // Who gets entries.

  /** Sends entries to all current members, and to removed ones until they know of their removal. */
  void feedMembers(long next) {
    for (NodeId member : state.members()) {
      if (!member.equals(state.self())) {
        peers.computeIfAbsent(member, _ -> new Peer(state, member, next)).stay();
      }
    }
    for (Peer peer : peers.values()) {
      if (!state.membership().isMember(peer.node())) {
        peer.leave(state.configurations().latestIndex());
      }
    }
  }

  /** A replica answered a heartbeat; it may have told a removed replica of its removal. */
  void heardOf(Peer peer) {
    if (peer.knowsItLeft()) {
      peers.remove(peer.node());
    }
  }

  /** Gives up on removed replicas that do not answer. */
  void forgetRemoved() {
    peers.values().removeIf(Peer::isGivenUp);
  }

  private @Nullable String obstacle(
      Event.MembershipRequested request,
      long firstIndexOfTerm,
      @Nullable LeadershipTransfer transfer) {
    Membership current = state.membership();
    Membership target = request.target();
    String defect = MembershipDefect.of(current, target);
    if (defect != null) {
      return defect;
    }
    if (state.commitIndex() < firstIndexOfTerm) {
      return "this leader has committed nothing in its term yet: try again soon";
    }
    if (current.isJoint() || !state.isMembershipCommitted()) {
      return "another membership change is in progress, to " + current.left();
    }
    if (transfer != null) {
      return "leadership is being transferred to " + transfer.to();
    }
    if (!request.from().equals(current)) {
      return "the membership has changed in the meantime: it is now "
          + current
          + "; check it and try again";
    }
    return null;
  }

  private Effect.@Nullable MembershipEnded refusalOfVoters(Event.MembershipRequested request) {
    Membership current = state.membership();
    Membership target = request.target();
    boolean isCautious = request.caution() == Event.Caution.WAIT_FOR_MAJORITIES;
    for (NodeId voter : target.voters()) {
      var lag = current.voters().contains(voter) ? null : lagOf(voter, isCautious);
      if (lag != null) {
        return lag;
      }
    }
    // Ensures that the majorities that will decide can be reached (Ongaro 2014, §4.3).
    return isCautious && !target.voters().equals(current.voters())
        ? new MajorityCheck(state, peers).refusal(current, target)
        : null;
  }

  /**
   * Why this learner cannot become a voter yet: a new voter that is far behind could block all
   * commits for a long time.
   */
  private Effect.@Nullable MembershipEnded lagOf(NodeId node, boolean isCautious) {
    Peer peer = peers.get(node);
    if (peer == null || !state.membership().learners().contains(node)) {
      return new Effect.MembershipEnded(
          Effect.Outcome.REFUSED,
          node + " is not a learner: add it as one first, and promote it when it has caught up");
    }
    if (!isCautious) {
      return null;
    }
    LogIndex log = state.log();
    long entries = log.lastIndex() - peer.match();
    if (peer.progress() instanceof Progress.Snapshotting) {
      return new Effect.MembershipEnded(
          Effect.Outcome.LEARNER_BEHIND,
          node + " is " + entries + " entries behind and waits for a snapshot");
    }
    long bytes = log.storedBytesUpTo(log.lastIndex());
    bytes -= log.storedBytesUpTo(Math.max(peer.match(), log.baseIndex()));
    CoreConfig.Limits limits = state.config().limits();
    boolean isNear = entries <= limits.appendEntries() && bytes <= limits.appendBytes();
    if (isNear && peer.progress() instanceof Progress.Replicate && peer.isInContact()) {
      return null;
    }
    return new Effect.MembershipEnded(
        Effect.Outcome.LEARNER_BEHIND,
        "%s is %d entries (%d bytes) behind; a new voter must answer the leader and be at most %d entries and %d bytes behind"
            .formatted(node, entries, bytes, limits.appendEntries(), limits.appendBytes()));
  }
}
