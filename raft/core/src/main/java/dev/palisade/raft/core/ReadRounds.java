package dev.palisade.raft.core;

import dev.palisade.raft.Invariant;
import dev.palisade.raft.NodeId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * Linearizable reads without the log (ReadIndex, Ongaro 2014, §6.4): the leader notes its commit
 * index and begins a round of heartbeats for all waiting reads. Once a quorum has answered that
 * round, this replica still led after the reads arrived, so they can be served at that index. Reads
 * that arrive during a round wait for the next one, because an answer to the current round proves
 * nothing for them. It begins when the current one ends, or with the next regular heartbeat, so a
 * long round trip is not paid twice. The requests of {@link FollowerReads} share these rounds.
 */
final class ReadRounds {
  /** The limit of waiting reads; each may stand for many reads of the caller. */
  private static final int MAX_WAITING = 65_536;

  /** Beyond so many unanswered rounds, reads wait. */
  private static final int MOST_OPEN = 32;

  private record Round(
      long number, long readIndex, List<Long> reads, TreeMap<NodeId, Long> followers) {}

  private final ReplicaState state;
  private List<Long> waiting = new ArrayList<>();

  // The id of each follower's request; it has one under way at a time.
  private TreeMap<NodeId, Long> waitingFollowers = new TreeMap<>();

  /** The oldest first. */
  private final ArrayDeque<Round> open = new ArrayDeque<>();

  private long round;

  ReadRounds(ReplicaState state) {
    this.state = state;
  }

  void add(long readId) {
    if (waiting.size() == MAX_WAITING) {
      state.emit(new Effect.RefuseRead(readId, Effect.Refusal.OVERLOADED));
    } else {
      waiting.add(readId);
    }
  }

  void add(NodeId follower, long requestId) {
    waitingFollowers.put(follower, requestId);
  }

  /** Whether a round is in progress. */
  boolean areAsked() {
    return !open.isEmpty();
  }

  /** Whether there are reads for a next round. */
  boolean areWaiting() {
    return !waiting.isEmpty() || !waitingFollowers.isEmpty();
  }

  /** A regular heartbeat begins this round; reads that wait only for an earlier one use it. */
  void pulsed(long freshRound) {
    if (areAsked() && areWaiting() && open.size() < MOST_OPEN) {
      begin(freshRound);
    }
  }

  /** Begins this round for the waiting reads; its number was never used before in this term. */
  void begin(long freshRound) {
    Invariant.check(
        freshRound > round, "rounds rise within a term: %d after %d", freshRound, round);
    round = freshRound;
    open.addLast(new Round(round, state.commitIndex(), waiting, waitingFollowers));
    waiting = new ArrayList<>();
    waitingFollowers = new TreeMap<>();
  }

  /** A quorum answered this round or a later one. */
  void confirmed(long answeredRound) {
    while (!open.isEmpty() && open.getFirst().number() <= answeredRound) {
      answer(open.removeFirst());
    }
  }

  private void answer(Round confirmed) {
    long readIndex = confirmed.readIndex();
    Invariant.check(
        readIndex <= state.commitIndex(),
        "a read sees only what is committed: read index %d, commit index %d",
        readIndex,
        state.commitIndex());
    for (long readId : confirmed.reads()) {
      state.emit(new Effect.AnswerRead(readId, readIndex));
    }
    confirmed
        .followers()
        .forEach(
            (node, id) ->
                state.send(node, new Message.ReadIndexReply(state.term(), id, readIndex)));
  }

  void refuseAll(Effect.Refusal reason) {
    for (Round each : open) {
      each.reads().forEach(readId -> state.emit(new Effect.RefuseRead(readId, reason)));
    }
    for (long readId : waiting) {
      state.emit(new Effect.RefuseRead(readId, reason));
    }
    open.clear();
    waiting.clear();
  }
}
