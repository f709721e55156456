package dev.palisade.raft.core;

import dev.palisade.raft.Invariant;
import dev.palisade.raft.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * Linearizable reads without the log (ReadIndex, Ongaro 2014, §6.4): the leader notes its commit
 * index and begins a round of heartbeats for all waiting reads. Once a quorum has answered that
 * round, this replica still led after the reads arrived, so they can be served at that index. Reads
 * that arrive during a round wait for the next one, because an answer to the current round proves
 * nothing for them. The requests of {@link FollowerReads} share these rounds.
 */
final class ReadRounds {
  /** The limit of waiting reads; each may stand for many reads of the caller. */
  private static final int MAX_WAITING = 65_536;

  private final ReplicaState state;
  private List<Long> waiting = new ArrayList<>();
  private List<Long> asking = new ArrayList<>();

  // The id of each follower's request; it has one under way at a time.
  private final TreeMap<NodeId, Long> waitingFollowers = new TreeMap<>();
  private final TreeMap<NodeId, Long> askingFollowers = new TreeMap<>();

  private long round;
  private long readIndex;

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
    return !asking.isEmpty() || !askingFollowers.isEmpty();
  }

  /** Whether there are reads for a next round. */
  boolean areWaiting() {
    return !waiting.isEmpty() || !waitingFollowers.isEmpty();
  }

  /** Begins this round for the waiting reads; its number was never used before in this term. */
  void begin(long freshRound) {
    Invariant.check(
        freshRound > round, "rounds rise within a term: %d after %d", freshRound, round);
    Invariant.check(
        asking.isEmpty(),
        () -> "one round of reads at a time, but " + asking.size() + " still wait");
    round = freshRound;
    readIndex = state.commitIndex();
    asking = waiting;
    waiting = new ArrayList<>();
    askingFollowers.putAll(waitingFollowers);
    waitingFollowers.clear();
  }

  /** A quorum answered this round or a later one. */
  void confirmed(long answeredRound) {
    if (answeredRound < round) {
      return;
    }
    Invariant.check(
        readIndex <= state.commitIndex(),
        "a read sees only what is committed: read index %d, commit index %d",
        readIndex,
        state.commitIndex());
    for (long readId : asking) {
      state.emit(new Effect.AnswerRead(readId, readIndex));
    }
    asking.clear();
    askingFollowers.forEach(
        (node, id) -> state.send(node, new Message.ReadIndexReply(state.term(), id, readIndex)));
    askingFollowers.clear();
  }

  void refuseAll(Effect.Refusal reason) {
    for (long readId : asking) {
      state.emit(new Effect.RefuseRead(readId, reason));
    }
    for (long readId : waiting) {
      state.emit(new Effect.RefuseRead(readId, reason));
    }
    asking.clear();
    waiting.clear();
  }
}
