package dev.palisade.raft.core;

import dev.palisade.raft.EntryId;
import dev.palisade.raft.EntryIds;
import dev.palisade.raft.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * Checks every message of a peer before it changes anything, so that no message can break an
 * invariant, whatever its values. So a faulty peer, or one with a false identity, can do no more
 * harm than a dead one.
 *
 * <p>It cannot find false statements that look valid: those of a leader about its own entries, or
 * of a follower about what is durable. Raft trusts members that far.
 */
final class MessageCheck {
  /** No term and no index ever gets this high, and sums with other numbers do not overflow. */
  static final long MAX_NUMBER = 1L << 62;

  /**
   * How much later a term may be than this replica's own. Each term takes at least an election
   * timeout, so a replica would have to be away for days while the others only held elections.
   */
  static final long MAX_TERM_JUMP = 1L << 20;

  private final ReplicaState state;
  private final TermJumps jumps;

  MessageCheck(ReplicaState state) {
    this.state = state;
    jumps = new TermJumps(state);
  }

  /** Why the message is refused, as a sentence; null if it is accepted. */
  @Nullable String defectOf(NodeId from, Message message, Role role) {
    String defect = ofNumbers(message);
    if (defect == null) {
      defect = ofSender(from, message, role);
    }
    if (defect == null) {
      defect = jumps.defectOf(from, message.term());
    }
    if (defect != null) {
      return defect;
    }
    return switch (message) {
      case Message.PreVote(var term, var last) -> ofCandidate(from, term, last);
      case Message.Vote(var term, var last, _) -> ofCandidate(from, term, last);
      case Message.ReadIndexRequest _ -> null;
      case Message.FromLeader order -> ofLeader(from, order, role);
      case Message.Answer answer -> ofAnswer(answer, role);
    };
  }

  // Checks that need no state.

  private static @Nullable String ofNumbers(Message message) {
    boolean inRange =
        switch (message) {
          case Message.PreVote(var term, var last) -> isNumber(term) && isId(last);
          case Message.PreVoteReply(var term, _) -> isNumber(term);
          case Message.Vote(var term, var last, _) -> isNumber(term) && isId(last);
          case Message.VoteReply(var term, _) -> isNumber(term);
          case Message.Append(var term, var base, _, var commitIndex) ->
              isNumber(term) && isId(base) && isNumber(commitIndex);
          case Message.AppendReply(var term, var durableIndex, _) ->
              isNumber(term) && isNumber(durableIndex);
          case Message.AppendRefused(var term, var base, var hint) ->
              isNumber(term) && isId(base) && isId(hint);
          case Message.Heartbeat(var term, var commitIndex, var round, var last, var committed) ->
              isNumber(term)
                  && isNumber(commitIndex)
                  && isNumber(round)
                  && (last == null || isId(last))
                  && isId(committed);
          case Message.Outdated(var term, var last, var nonce, var round) ->
              isNumber(term) && isId(last) && isNumber(nonce) && isNumber(round);
          case Message.Confirmed(var term, var nonce, var lastIndex) ->
              isNumber(term) && isNumber(nonce) && isNumber(lastIndex);
          case Message.ConditionalVote(var term, _) -> isNumber(term);
          case Message.HeartbeatReply(var term, var round) -> isNumber(term) && isNumber(round);
          case Message.ReadIndexRequest(var term, var id, var asOfHlc) ->
              isNumber(term) && isNumber(id) && asOfHlc >= 0;
          case Message.ReadIndexReply(var term, var id, var readIndex) ->
              isNumber(term) && isNumber(id) && isNumber(readIndex);
          case Message.InstallSnapshot(var term, var snapshot) ->
              isNumber(term) && isId(snapshot.lastIncluded()) && snapshot.index() > 0;
          case Message.Lost(var term, var last) -> isNumber(term) && isId(last);
          case Message.Removed(var term, var configuration) ->
              isNumber(term) && isId(configuration);
          case Message.TimeoutNow(var term) -> isNumber(term);
        };
    return inRange ? null : "a number is out of range";
  }

  private static boolean isNumber(long value) {
    return value >= 0 && value <= MAX_NUMBER;
  }

  private static boolean isId(EntryId id) {
    return isNumber(id.index()) && isNumber(id.term());
  }

  // Checks of the sender.

  /**
   * A replica may have to follow or vote for a replica that is in no configuration it knows, since
   * it may have missed a change (Ongaro 2014, §4.1). But it need not do so while it hears a leader
   * that it knows.
   */
  private @Nullable String ofSender(NodeId from, Message message, Role role) {
    if (isKnown(from)) {
      return null;
    }
    return switch (message) {
      case Message.PreVote _ -> null; // The answer tells a removed replica of its removal.
      case Message.ReadIndexRequest _ -> "the sender is not a member";
      case Message.Answer _ -> "the sender is not a member, and this node sent it no request";
      case Message.Vote _, Message.FromLeader _ ->
          role.hearsLeader() && !from.equals(role.leader())
              ? "the sender is not a member, and this node hears from a leader"
              : null;
    };
  }

  private boolean isKnown(NodeId node) {
    return state.configurations().wasMember(node) || state.membership().isRetired(node);
  }

  // Contradictions within the message, or with what this replica knows.

  private @Nullable String ofCandidate(NodeId from, long term, EntryId last) {
    return last.term() > term
        ? "a candidate of term " + term + " says that its log ends with entry " + last
        : state.divergence().defectOfCandidate(from);
  }

  private @Nullable String ofLeader(NodeId from, Message.FromLeader order, Role role) {
    String defect = ofOrder(order);
    if (defect == null) {
      defect = state.divergence().defectOf(from, order, role);
    }
    if (defect != null) {
      return defect;
    }
    NodeId leader = order.term() == state.term() ? state.leaderOfTerm() : null;
    if (leader != null && !leader.equals(from)) {
      return "term " + order.term() + " is led by " + leader;
    }
    return order instanceof Message.Append append ? ofOwnBase(append) : null;
  }

  private @Nullable String ofOrder(Message.FromLeader order) {
    return switch (order) {
      case Message.Append append -> ofEntries(append);
      case Message.Heartbeat heartbeat -> ofClaim(heartbeat);
      case Message.InstallSnapshot(var term, var snapshot) ->
          snapshot.lastIncluded().term() > term
              ? "a leader of term " + term + " offers a snapshot at " + snapshot.lastIncluded()
              : null;
      case Message.ReadIndexReply _, Message.TimeoutNow _, Message.Confirmed _ -> null;
    };
  }

  private @Nullable String ofEntries(Message.Append append) {
    EntryId base = append.base();
    EntryIds entries = append.entries();
    if (entries.firstIndex() != base.index() + 1 && !entries.isEmpty()) {
      return "entries from " + entries.firstIndex() + " on do not follow " + base;
    }
    long before = base.term();
    for (long index = entries.firstIndex(); index < entries.toExclusive(); index++) {
      long term = entries.termAt(index);
      if (term < before) {
        return "terms of entries fall, from " + before + " to " + term + " at index " + index;
      }
      before = term;
    }
    if (before > append.term()) {
      return "a leader of term " + append.term() + " has an entry of term " + before;
    }
    return null;
  }

  /** The entry before this log is committed, and no log compares it. */
  private @Nullable String ofOwnBase(Message.Append append) {
    EntryIds entries = append.entries();
    EntryId ownBase = state.log().idAt(state.log().baseIndex());
    boolean holdsOwnBase =
        append.base().index() < ownBase.index() && entries.toExclusive() > ownBase.index();
    if (holdsOwnBase && entries.termAt(ownBase.index()) != ownBase.term()) {
      return "the entry at index "
          + ownBase.index()
          + " is of term "
          + entries.termAt(ownBase.index())
          + ", but the committed entry here is "
          + ownBase;
    }
    return null;
  }

  /** A leader announces commits only as far as this replica has acknowledged its entries. */
  private static @Nullable String ofClaim(Message.Heartbeat heartbeat) {
    EntryId acknowledged = heartbeat.acknowledged();
    boolean fits =
        heartbeat.commitIndex() <= acknowledged.index()
            && heartbeat.commitIndex() <= heartbeat.committed().index()
            && Math.max(acknowledged.term(), heartbeat.committed().term()) <= heartbeat.term();
    return fits ? null : "the numbers of a heartbeat contradict each other: " + heartbeat;
  }

  private @Nullable String ofAnswer(Message.Answer answer, Role role) {
    if (!(role instanceof Leader leader) || answer.term() != state.term()) {
      return null;
    }
    long lastIndex = state.log().lastIndex();
    return switch (answer) {
      case Message.AppendReply(_, var durableIndex, _) ->
          durableIndex > lastIndex
              ? "the sender acknowledges entries up to %d, but the last entry is %d"
                  .formatted(durableIndex, lastIndex)
              : null;
      case Message.AppendRefused(_, var base, var hint) ->
          hint.index() <= base.index() && hint.term() <= base.term() && !hint.equals(base)
              ? null
              : "a refusal must hint at an earlier entry, but for "
                  + base
                  + " the hint was "
                  + hint;
      case Message.HeartbeatReply(_, var round) -> ofRound(round, leader);
      case Message.Outdated outdated -> ofRound(outdated.round(), leader);
      case Message.Lost _,
          Message.Removed _,
          Message.PreVoteReply _,
          Message.VoteReply _,
          Message.ConditionalVote _ ->
          null;
    };
  }

  private static @Nullable String ofRound(long round, Leader leader) {
    return round > leader.round()
        ? "the sender answers round %d, but the last round is %d".formatted(round, leader.round())
        : null;
  }
}
