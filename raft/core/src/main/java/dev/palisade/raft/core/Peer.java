package dev.palisade.raft.core;

import dev.palisade.raft.EntryId;
import dev.palisade.raft.EntryIds;
import dev.palisade.raft.Invariant;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.Snapshot;

/**
 * One follower or learner as its leader sees it, and how the leader sends it the log.
 *
 * <p>With each heartbeat, the leader looks for lost messages: if entries are in flight and none was
 * acknowledged since the last heartbeat, an empty Append asks whether the entry before {@code next}
 * arrived. If only the disk is slow, the follower answers later and the leader sends nothing twice.
 * If an entry is missing, the follower refuses and the leader probes it. The leader repeats the
 * offer of a snapshot with each heartbeat until the follower has it.
 *
 * <p>A replica that was not among the first majority to answer gets its next messages at a {@link
 * Pace}, and so does a bare commit index, unless a client waits there. To Raft, that is a slower
 * network. If a faster replica stalls, this one takes its place after one pause.
 */
final class Peer {
  /** A distant replica never answers a heartbeat before the next; then the search waits for one. */
  private static final int MOST_OVERTAKEN_PULSES = 4;

  private final ReplicaState state;
  private final NodeId node;
  private final Pace appends;
  private final Pace rounds;
  private Progress progress;
  private boolean isPatient;
  private long awaitedIndex;

  /** The latest entry that some other replica waits for, and whose majority may need this one. */
  private long neededIndex;

  /** Where the last entries that it was sent begin. */
  private long lastSentFrom;

  private boolean decidesCommits = true;
  private boolean decidesReads = true;
  private long heardNanos;

  /**
   * Whether it has answered this leader at all: a new leader starts as if it had just heard from
   * everyone.
   */
  private boolean hasAnswered;

  private long answeredRound;
  private long commitSent;

  // One entry at a time is timed until the replica acknowledges it.
  private long timedIndex;
  private long timedSinceNanos;
  private long lastWriteNanos;

  /** The round of the heartbeat that looks for lost messages; 0 once it was answered. */
  private long pulseRound;

  /** What the replica had acknowledged when that heartbeat was sent. */
  private long pulseMatch;

  /** For how many heartbeats in a row it has answered only earlier ones. */
  private int overtakenPulses;

  private boolean hasAnsweredLate;

  /** Index of the configuration that removed this replica; 0 while it is a member. */
  private long leftAt;

  private long leftNanos;

  /** The first round whose heartbeat told it that its removal is committed; 0 before. */
  private long toldRound;

  Peer(ReplicaState state, NodeId node, long next) {
    this.state = state;
    this.node = node;
    appends = new Pace(state.config().timeouts().paceNanos());
    rounds = new Pace(state.config().timeouts().paceNanos());
    progress = new Progress.Probe(0, next, false);
    heardNanos = state.nowNanos();
  }

  NodeId node() {
    return node;
  }

  Progress progress() {
    return progress;
  }

  long match() {
    return progress.match();
  }

  long heardNanos() {
    return heardNanos;
  }

  /** The highest heartbeat round of this term that it answered. */
  long answeredRound() {
    return answeredRound;
  }

  void heard() {
    heardNanos = state.nowNanos();
    hasAnswered = true;
  }

  /** Whether it has answered this leader within the last election timeout. */
  boolean isInContact() {
    return hasAnswered && state.nowNanos() - heardNanos < state.config().timeouts().electionNanos();
  }

  /** How long it took to acknowledge an entry, the last time that this was measured. */
  long lastWriteNanos() {
    return lastWriteNanos;
  }

  /** How long it takes now to acknowledge an entry; Long.MAX_VALUE if it is silent. */
  long writeNanos() {
    if (!hasAnswered || state.nowNanos() - heardNanos >= state.electionNanos()) {
      return Long.MAX_VALUE;
    }
    return Math.max(lastWriteNanos, timedIndex == 0 ? 0 : state.nowNanos() - timedSinceNanos);
  }

  private void timeWrites() {
    if (timedIndex > 0 && match() >= timedIndex) {
      lastWriteNanos = state.nowNanos() - timedSinceNanos;
      timedIndex = 0;
    }
    if (timedIndex == 0 && match() < state.log().lastIndex()) {
      timedIndex = state.log().lastIndex();
      timedSinceNanos = state.nowNanos();
    }
  }

  /** A client waits there until this entry is applied. */
  void awaits(long index) {
    awaitedIndex = Math.max(awaitedIndex, index);
  }

  /** The majority for this entry may include this replica. */
  void neededThrough(long index) {
    neededIndex = index;
  }

  /** A read waits there for all committed entries. It gets the commit index with its answer. */
  void hurryForRead() {
    awaits(state.commitIndex());
    if (appends.dueNanos() != Long.MAX_VALUE && progress.next() <= state.commitIndex()) {
      feed();
    }
  }

  /** The commit index has risen. */
  void committed() {
    decidesCommits = match() >= state.commitIndex();
  }

  /** A quorum has answered this round, which is the latest. */
  void confirmed(long round) {
    decidesReads = answeredRound >= round;
    rounds.cancel();
  }

  /** Reads wait for this round. */
  void askForReads(long round) {
    if (rounds.allows(decidesReads, state.nowNanos())) {
      heartbeat(round);
    }
  }

  /** When {@link #sendHeld} has something to send. */
  long heldUntilNanos() {
    return Math.min(appends.dueNanos(), rounds.dueNanos());
  }

  /** Sends what has been held back for long enough. */
  void sendHeld(long round) {
    if (state.nowNanos() >= appends.dueNanos()) {
      feed();
    }
    if (state.nowNanos() >= rounds.dueNanos()) {
      askForReads(round);
    }
  }

  /** Sends what may be sent now. */
  void feed() {
    timeWrites();
    appends.cancel();
    if (needsSnapshot()) {
      progress = new Progress.Snapshotting(match());
      offerSnapshot();
    }
    progress =
        switch (progress) {
          case Progress.Probe probe -> probe(probe);
          case Progress.Replicate replicate -> replicate(replicate);
          case Progress.Snapshotting snapshotting -> snapshotting;
        };
  }

  /** Whether the log no longer contains the entry that it needs next, or the id before that. */
  private boolean needsSnapshot() {
    return !(progress instanceof Progress.Snapshotting)
        && progress.next() <= state.log().baseIndex();
  }

  private void offerSnapshot() {
    Snapshot snapshot = state.snapshots().newest();
    if (snapshot != null) {
      state.send(node, new Message.InstallSnapshot(state.term(), snapshot));
    }
  }

  /** It is a member of the configuration in force. */
  void stay() {
    leftAt = 0;
    toldRound = 0;
  }

  /** The configuration at {@code index} removed it; it gets entries until it knows. */
  void leave(long index) {
    if (leftAt == 0) {
      leftAt = index;
      leftNanos = state.nowNanos();
    }
  }

  /** Whether it has answered a heartbeat that told it that its removal is committed. */
  boolean knowsItLeft() {
    return toldRound > 0 && answeredRound >= toldRound;
  }

  /**
   * Whether it was removed long ago. If it returns, it asks for votes, and the answers tell it of
   * its removal.
   */
  boolean isGivenUp() {
    long patience = 10 * state.config().timeouts().electionNanos();
    return leftAt > 0 && state.nowNanos() - leftNanos > patience;
  }

  private void heartbeat(long round) {
    long commitIndex = Math.min(match(), state.commitIndex());
    if (leftAt > 0 && toldRound == 0 && commitIndex >= leftAt) {
      toldRound = round;
    }
    LogIndex log = state.log();
    EntryId acknowledged = match() < log.baseIndex() ? new EntryId(match(), 0) : log.idAt(match());
    EntryId committed = log.idAt(state.commitIndex());
    state.send(
        node, new Message.Heartbeat(state.term(), commitIndex, round, acknowledged, committed));
  }

  /** Sends a heartbeat, and checks whether messages were lost. */
  void pulse(long round) {
    overtakenPulses = pulseRound == 0 ? 0 : overtakenPulses + (hasAnsweredLate ? 1 : 0);
    hasAnsweredLate = false;
    if (overtakenPulses < MOST_OVERTAKEN_PULSES) {
      pulseRound = round;
      pulseMatch = match();
    }
    heartbeat(round);
  }

  void answered(Message.HeartbeatReply reply) {
    answeredRound = Math.max(answeredRound, reply.round());
    if (pulseRound == 0 || reply.round() < pulseRound) {
      hasAnsweredLate = true;
      return;
    }
    pulseRound = 0;
    if (match() != pulseMatch || !awaitsAnswer()) {
      return;
    }
    if (progress instanceof Progress.Snapshotting) {
      offerSnapshot();
    } else if (needsSnapshot()) {
      feed();
    } else {
      sendAppend(progress.next(), progress.next());
    }
  }

  /** The follower holds the log durably up to {@code durableIndex}. */
  void acknowledged(long durableIndex, boolean isPatientNow) {
    isPatient = isPatientNow;
    // Keeps R6.
    Invariant.check(
        durableIndex <= state.log().lastIndex(),
        "a follower acknowledges only entries of its leader: durable index %d, last index of the"
            + " leader %d",
        durableIndex,
        state.log().lastIndex());
    long match = Math.max(match(), durableIndex);
    progress =
        switch (progress) {
          case Progress.Probe(_, var next, var awaiting) ->
              match >= next - 1
                  ? new Progress.Replicate(match, match + 1)
                  : new Progress.Probe(match, next, awaiting);
          case Progress.Replicate(_, var next) ->
              new Progress.Replicate(match, Math.max(next, match + 1));
          case Progress.Snapshotting _ ->
              match >= state.log().baseIndex()
                  ? new Progress.Replicate(match, match + 1)
                  : new Progress.Snapshotting(match);
        };
  }

  /** The follower does not have {@code base}: continue at its hint. */
  void refused(EntryId base, EntryId hint) {
    Invariant.check(
        hint.index() <= base.index(),
        "a refusal does not hint at a later entry: hint %d, refused %d",
        hint.index(),
        base.index());
    Invariant.check(
        hint.term() <= base.term(),
        "a refusal does not hint at a later term: term of the hint %d, term of the refused entry"
            + " %d",
        hint.term(),
        base.term());
    Invariant.check(!hint.equals(base), () -> "a refusal hints at the refused entry " + base);
    boolean isLate =
        switch (progress) {
          case Progress.Probe(_, var next, _) -> base.index() != next - 1;
          case Progress.Replicate(var match, var next) ->
              base.index() <= match || base.index() >= next;
          case Progress.Snapshotting _ -> true;
        };
    if (isLate) {
      return;
    }
    // The leader's own entry there may have a later term than the hint; then it cannot match.
    long agreed = state.log().lastIndexAtOrBefore(hint.index(), hint.term());
    progress = new Progress.Probe(match(), Math.max(match(), agreed) + 1, false);
  }

  /**
   * The follower's disk lost the entries that it had acknowledged after {@code last}, and perhaps
   * that one too: probe again what it has. Entries that its acknowledgement helped to commit stay
   * committed, since it votes only for candidates that have them.
   */
  void lost(EntryId last) {
    if (match() > last.index()) {
      long agreed = state.log().lastIndexAtOrBefore(last.index(), last.term());
      progress = new Progress.Probe(0, Math.max(0, agreed) + 1, false);
    }
  }

  private Progress probe(Progress.Probe probe) {
    if (probe.awaiting()) {
      return probe;
    }
    long next = probe.next();
    sendAppend(next, chunkEnd(next));
    return new Progress.Probe(probe.match(), next, true);
  }

  private Progress replicate(Progress.Replicate replicate) {
    long match = replicate.match();
    long next = replicate.next();
    long last = state.log().lastIndex();
    if (next <= last && !appends.allows(isUrgent(match, next), state.nowNanos())) {
      return replicate;
    }
    while (next <= last && mayBeSentAhead(match, next)) {
      long end = chunkEnd(next);
      sendAppend(next, end);
      lastSentFrom = next;
      next = end;
    }
    boolean idle = next == match + 1;
    if (idle
        && commitSent < state.commitIndex()
        && appends.allows(awaitsCommit(), state.nowNanos())) {
      sendAppend(next, next); // No other message will soon tell it the commit index.
    }
    return new Progress.Replicate(match, next);
  }

  /** Behind two open messages, entries would only wait at its disk; here they become one batch. */
  private boolean isUrgent(long match, long next) {
    boolean isWanted =
        awaitsCommit() || next <= awaitedIndex || (decidesCommits && next <= neededIndex);
    return isWanted && lastSentFrom <= match + 1;
  }

  private boolean awaitsCommit() {
    return !isPatient || commitSent < Math.min(awaitedIndex, state.commitIndex());
  }

  /** Whether it accepts entries, and misses no more than may be in flight to it. */
  boolean keepsUp() {
    LogIndex log = state.log();
    return progress instanceof Progress.Replicate && mayBeSentAhead(match(), log.lastIndex() + 1);
  }

  private boolean mayBeSentAhead(long match, long next) {
    CoreConfig.Limits limits = state.config().limits();
    LogIndex log = state.log();
    long from = Math.max(match, log.baseIndex());
    long inflightBytes = log.storedBytesUpTo(next - 1) - log.storedBytesUpTo(from);
    long inflightEntries = next - 1 - match;
    return inflightBytes < limits.inflightBytes() && inflightEntries < limits.inflightEntries();
  }

  private long chunkEnd(long from) {
    CoreConfig.Limits limits = state.config().limits();
    return state.log().chunkEnd(from, limits.appendBytes(), limits.appendEntries());
  }

  private boolean awaitsAnswer() {
    return switch (progress) {
      case Progress.Probe probe -> probe.awaiting();
      case Progress.Replicate(var match, var next) -> next > match + 1;
      case Progress.Snapshotting _ -> true;
    };
  }

  private void sendAppend(long from, long toExclusive) {
    commitSent = state.commitIndex();
    EntryId base = state.log().idAt(from - 1);
    EntryIds entries = state.entries(from, toExclusive);
    state.send(node, new Message.Append(state.term(), base, entries, commitSent));
  }
}
