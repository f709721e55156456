package dev.palisade.kv.edge.forward;

import dev.palisade.kv.edge.admission.Connection;
import dev.palisade.kv.edge.admission.Connections;
import dev.palisade.kv.edge.call.Arrival;
import dev.palisade.kv.edge.call.Calls;
import dev.palisade.kv.edge.call.Reply;
import dev.palisade.kv.edge.node.ClientTurns;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.proto.forward.Attempt;
import dev.palisade.proto.forward.ForwardFrame;
import dev.palisade.proto.forward.ForwardedAnswer;
import dev.palisade.proto.forward.ForwardedCall;
import dev.palisade.proto.kv.Operation;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.Origin;
import dev.palisade.raft.replica.PendingProposal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The leader's end: runs the calls of followers like those of its own clients, each at most once.
 * It ignores those that are meant for another term, because it may have run them then; their
 * follower learns the truth from its log. Only for turns that serve clients, unless a method says
 * otherwise.
 */
final class FollowerCalls {
  /** The frames of a process can be under way after its end, but not for this many restarts. */
  private static final int MOST_RUNS_OF_A_NODE = 8;

  private final Calls calls;
  private final AdminRequests adminRequests;
  private final Peers peers;
  private final ClientTurns turns;
  private final Connections connections;

  /** By node and run, the most recently heard last. */
  private final TreeMap<NodeId, LinkedHashMap<Long, FollowerRun>> followers = new TreeMap<>();

  private final AtomicLong arrivals = new AtomicLong();

  /** The term to which the followers belong; 0 while there are none. */
  private volatile long term;

  FollowerCalls(
      Calls calls,
      AdminRequests adminRequests,
      Peers peers,
      ClientTurns turns,
      Connections connections) {
    this.calls = calls;
    this.adminRequests = adminRequests;
    this.peers = peers;
    this.turns = turns;
    this.connections = connections;
  }

  /** Calls and probes of a follower arrived. */
  void received(NodeId from, ForwardFrame frame, long nowNanos) {
    long leadingTerm = calls.routing().leadership().leadingTerm();
    if (leadingTerm == 0 || frame.getTerm() != leadingTerm || !isMember(from)) {
      return;
    }
    if (term != leadingTerm) {
      forgetAll();
      term = leadingTerm;
    }
    FollowerRun follower = runOf(from, frame.getRun());
    List<PendingProposal<Outcome>> proposals = new ArrayList<>(frame.getCallsCount());
    Arrival last = null;
    for (ForwardedCall call : frame.getCallsList()) {
      if (follower.slots().begin(call.getAttempt())) {
        arrivals.incrementAndGet();
        FollowerReply reply = replyTo(call, frame, follower, nowNanos);
        last = new Arrival(nowNanos, nowNanos, reply, proposals);
        if (call.hasOperator()) {
          adminRequests.runForFollower(call.getOperator(), reply);
        } else {
          calls.take(operationOf(call), last);
        }
      }
    }
    if (last != null) {
      calls.advance(last);
    }
    frame.getProbesList().forEach(probe -> answer(probe, follower));
  }

  private FollowerReply replyTo(
      ForwardedCall call, ForwardFrame frame, FollowerRun follower, long nowNanos) {
    Origin origin = new Origin(frame.getRun(), call.getAttempt().getNumber());
    Reply.OfFollower wanted =
        new Reply.OfFollower(
            follower.node(),
            origin,
            frame.getTerm(),
            call.getAllowsLongAnswer(),
            call.getInlineBytes());
    Connection connection = follower.connection(call.getConnection(), call.getNetwork(), nowNanos);
    return new FollowerReply(call, wanted, connection, follower, turns);
  }

  private static Operation operationOf(ForwardedCall call) {
    return call.getOperation().toBuilder()
        .setTimeoutMillis(call.getTimeoutMillis())
        .clearExplain()
        .build();
  }

  private static void answer(Attempt probe, FollowerRun follower) {
    if (follower.slots().shouldRepeat(probe)) {
      ForwardedAnswer again = ForwardedAnswer.newBuilder().setNumber(probe.getNumber()).build();
      if (follower.reserve(again)) {
        follower.send(again);
      }
    }
  }

  private FollowerRun runOf(NodeId node, long run) {
    LinkedHashMap<Long, FollowerRun> runs =
        followers.computeIfAbsent(node, _ -> new LinkedHashMap<>());
    FollowerRun follower = runs.get(run);
    if (follower == null) {
      follower = new FollowerRun(node, run, peers, connections);
    }
    runs.putLast(run, follower);
    if (runs.size() > MOST_RUNS_OF_A_NODE) {
      runs.pollFirstEntry().getValue().end();
    }
    return follower;
  }

  /** Sends the answers that wait for their links. */
  void flush() {
    followers.values().forEach(runs -> runs.values().forEach(FollowerRun::flush));
  }

  /** Frees what is no longer needed. Call it about once a second while {@link #isBusy}. */
  void round(long nowNanos) {
    flush();
    if (term != calls.routing().leadership().leadingTerm()) {
      forgetAll();
      return;
    }
    for (NodeId node : List.copyOf(followers.keySet())) {
      if (!isMember(node)) {
        forget(node);
      }
    }
    followers.values().forEach(runs -> runs.values().forEach(run -> run.dropIdle(nowNanos)));
  }

  /** Whether it remembers any follower. Any thread. */
  boolean isBusy() {
    return term != 0;
  }

  /** How many calls of followers it has run. Any thread. */
  long arrivals() {
    return arrivals.get();
  }

  private boolean isMember(NodeId node) {
    return calls.routing().replica().membership().isMember(node);
  }

  private void forgetAll() {
    List.copyOf(followers.keySet()).forEach(this::forget);
    term = 0;
  }

  private void forget(NodeId node) {
    LinkedHashMap<Long, FollowerRun> runs = followers.remove(node);
    if (runs != null) {
      runs.values().forEach(FollowerRun::end);
    }
  }
}
