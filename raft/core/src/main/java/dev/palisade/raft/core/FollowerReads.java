package dev.palisade.raft.core;

import dev.palisade.raft.NodeId;
import dev.palisade.raft.SeededRandom;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Linearizable reads at a follower or learner (Ongaro 2014, §6.4): it asks its leader for a read
 * index, once for all waiting reads. Reads that arrive while a request is under way wait for the
 * next one, because the leader may have answered before they arrived. The leader's heartbeats
 * trigger the repetition of a request that was lost.
 */
final class FollowerReads {
  /** For so many election timeouts, reads wait for a leader that is known to answer late. */
  private static final int TIMEOUTS_IF_LATE = 8;

  private final ReplicaState state;
  private List<Long> waiting = new ArrayList<>();
  private List<Long> asking = new ArrayList<>();
  private long waitingAsOfHlc;
  private long askingAsOfHlc;

  /** Begins at random, so that no answer to an earlier run of this replica matches. */
  private long requestId;

  private long askedNanos;
  private long sentNanos;
  private long givenUpId = -1;
  private boolean answersLate;

  FollowerReads(ReplicaState state, long seed) {
    this.state = state;
    requestId = new SeededRandom(~seed).below(MessageCheck.MAX_NUMBER / 2);
  }

  /** Adds reads, or refuses them if there is no leader. */
  void add(@Nullable NodeId leader, long readId, long asOfHlc) {
    if (leader == null) {
      state.emit(new Effect.RefuseRead(readId, Effect.Refusal.NOT_LEADER));
      return;
    }
    waiting.add(readId);
    waitingAsOfHlc = Math.max(waitingAsOfHlc, asOfHlc);
    askForWaiting(leader);
  }

  /** A message of the leader arrived. */
  void heard(NodeId leader, Message.FromLeader message) {
    answersLate |= message instanceof Message.ReadIndexReply reply && reply.id() <= givenUpId;
    if (asking.isEmpty()) {
      return;
    }
    CoreConfig.Timeouts timeouts = state.config().timeouts();
    long lateNanos = answersLate ? TIMEOUTS_IF_LATE * timeouts.electionNanos() : 0;
    if (message instanceof Message.ReadIndexReply(_, var id, var readIndex) && id == requestId) {
      asking.forEach(readId -> state.emit(new Effect.AnswerRead(readId, readIndex)));
      asking.clear();
      askForWaiting(leader);
    } else if (state.nowNanos() - askedNanos > Math.max(lateNanos, state.electionNanos())) {
      givenUpId = requestId;
      refuseAll(); // Otherwise they would pile up while the leader does not hear this replica.
    } else if (message instanceof Message.Heartbeat
        && state.nowNanos() - sentNanos >= timeouts.heartbeatNanos()) {
      send(leader);
    }
  }

  void leaderChanged() {
    refuseAll();
    givenUpId = -1;
    answersLate = false;
  }

  /** No answer is to be expected; the callers may ask again. */
  void refuseAll() {
    asking.addAll(waiting);
    asking.forEach(readId -> state.emit(new Effect.RefuseRead(readId, Effect.Refusal.NOT_LEADER)));
    asking.clear();
    waiting.clear();
    waitingAsOfHlc = 0;
  }

  private void askForWaiting(NodeId leader) {
    if (!asking.isEmpty() || waiting.isEmpty()) {
      return;
    }
    asking = waiting;
    askingAsOfHlc = waitingAsOfHlc;
    waiting = new ArrayList<>();
    waitingAsOfHlc = 0;
    requestId++;
    askedNanos = state.nowNanos();
    send(leader);
  }

  private void send(NodeId leader) {
    sentNanos = state.nowNanos();
    state.send(leader, new Message.ReadIndexRequest(state.term(), requestId, askingAsOfHlc));
  }
}
