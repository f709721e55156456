package dev.palisade.kv.edge.forward;

import dev.palisade.kv.edge.admission.Connection;
import dev.palisade.kv.edge.node.Leadership;
import dev.palisade.proto.forward.Attempt;
import dev.palisade.proto.forward.ForwardFrame;
import dev.palisade.proto.forward.ForwardedAnswer;
import dev.palisade.proto.forward.ForwardedCall;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.Origin;
import dev.palisade.raft.clock.TimeSource;
import dev.palisade.raft.replica.Replica;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The follower's end: sends requests to the leader in batches, as fast as the link takes them. They
 * were admitted here, which bounds their number and their bytes, also for each connection.
 *
 * <p>F1: a request is sent once. If it stays open, a probe asks about it, and the leader says so if
 * it never arrived or if its answer is lost; see {@link Slots}. Only turns that serve clients may
 * call the methods, except those that say otherwise.
 */
public final class Forwarder {
  /** A frame ends with the call or the answer that takes it beyond this size. */
  static final int FRAME_BYTES = 256 << 10;

  static final int FRAME_CALLS = 1_024;

  /** A request gets a probe after this time, and then after twice as long each time. */
  private static final long FIRST_PROBE_NANOS = 100_000_000;

  private static final long LAST_PROBE_NANOS = 800_000_000;

  /** A request that has left. */
  private static final class Sent {
    private final LeaderRequest request;
    private final LeaderRequest.Departure departure;
    private final int slot;
    private long pauseNanos = FIRST_PROBE_NANOS;
    private long probeNanos;
    private boolean hasLostLeader;

    Sent(LeaderRequest request, LeaderRequest.Departure departure, int slot, long nowNanos) {
      this.request = request;
      this.departure = departure;
      this.slot = slot;
      probeNanos = nowNanos + pauseNanos;
    }

    Attempt.Builder attempt() {
      return Attempt.newBuilder().setSlot(slot).setNumber(departure.origin().number());
    }
  }

  private final Replica<?> replica;
  private final Leadership leadership;
  private final Peers peers;
  private final TimeSource time;
  private final long run;
  private final ArrayDeque<LeaderRequest> waiting = new ArrayDeque<>();

  /** By the number of the attempt. */
  private final LinkedHashMap<Long, Sent> sent = new LinkedHashMap<>();

  private final BitSet usedSlots = new BitSet();
  private final AtomicLong departures = new AtomicLong();
  private long lastConnection;
  private long frames;
  private boolean isFlushDue;
  private volatile boolean isBusy;

  Forwarder(Replica<?> replica, Leadership leadership, Peers peers, TimeSource time) {
    this.replica = replica;
    this.leadership = leadership;
    this.peers = peers;
    this.time = time;
    run = replica.awaited().newOrigin().run();
  }

  void add(LeaderRequest request) {
    waiting.addLast(request);
    isBusy = true;
    if (!isFlushDue) {
      isFlushDue = true;
      peers.soon(this::flush);
    }
  }

  /** Runs this in a turn that serves clients. Any thread. */
  void soon(Runnable work) {
    peers.soon(work);
  }

  /**
   * Whether this node's log lacks entries that it once had, so that its answers would be late. The
   * state does not count: if the lost entries were never committed, only new writes take it as far.
   */
  boolean isRepairing() {
    return replica.status().lostUpTo() != null;
  }

  long numberOf(Connection connection) {
    return connection.forwardedAs(() -> ++lastConnection);
  }

  /** Whether {@link #round} has something to do. Any thread. */
  boolean isBusy() {
    return isBusy;
  }

  /** How many requests were sent. Any thread. */
  long departures() {
    return departures.get();
  }

  /** Sends what waits. If no other node leads, the requests are not run. */
  void flush() {
    isFlushDue = false;
    Leadership.View view = leadership.view();
    NodeId leader = view.leader();
    if (leader == null || leader.equals(replica.self())) {
      List<LeaderRequest> all = List.copyOf(waiting);
      waiting.clear();
      all.forEach(LeaderRequest::notRun);
      return;
    }
    while (mayDepart() && peers.isReady(leader)) {
      ForwardFrame.Builder frame = ForwardFrame.newBuilder().setRun(run).setTerm(view.term());
      long bytes = 0;
      while (mayDepart() && bytes < FRAME_BYTES && frame.getCallsCount() < FRAME_CALLS) {
        bytes += depart(waiting.removeFirst(), leader, view.term(), frame);
      }
      if (frame.getCallsCount() > 0) {
        frames++;
        departures.addAndGet(frame.getCallsCount());
        peers.send(leader, frame.build());
      }
    }
  }

  private boolean mayDepart() {
    return !waiting.isEmpty() && sent.size() < Slots.MOST;
  }

  /** Adds the request to the frame, unless it has ended; returns its bytes. Keeps F1. */
  private int depart(LeaderRequest request, NodeId leader, long term, ForwardFrame.Builder frame) {
    Origin origin = replica.awaited().newOrigin();
    LeaderRequest.Departure departure = new LeaderRequest.Departure(leader, term, origin, frames);
    ForwardedCall.Builder call = ForwardedCall.newBuilder();
    if (!request.depart(departure, call)) {
      return 0;
    }
    Sent left = new Sent(request, departure, usedSlots.nextClearBit(0), time.monotonicNanos());
    usedSlots.set(left.slot);
    sent.put(origin.number(), left);
    ForwardedCall built = call.setAttempt(left.attempt()).build();
    frame.addCalls(built);
    return built.getSerializedSize();
  }

  /** Answers of a leader arrived. */
  void received(NodeId from, ForwardFrame frame) {
    if (frame.getRun() != run) {
      return;
    }
    for (ForwardedAnswer answer : frame.getAnswersList()) {
      Sent left = sent.get(answer.getNumber());
      if (left == null || !left.departure.leader().equals(from)) {
        continue;
      }
      sent.remove(answer.getNumber());
      release(left);
      if (answer.getAnswerCase() == ForwardedAnswer.AnswerCase.ANSWER_NOT_SET) {
        left.request.notRun();
      } else {
        left.request.answered(answer);
      }
    }
  }

  /** Drops the requests that are over, tells the others of a change of leader, and sends probes. */
  void round() {
    long now = time.monotonicNanos();
    Leadership.View view = leadership.view();
    NodeId leader = view.leader();
    boolean mayProbe = leader != null && peers.isReady(leader);
    ForwardFrame.Builder probes = ForwardFrame.newBuilder().setRun(run).setTerm(view.term());
    for (Iterator<Sent> each = sent.values().iterator(); each.hasNext(); ) {
      Sent left = each.next();
      boolean isOfLeader = leader != null && left.departure.term() == view.term();
      if (!isOfLeader && !left.hasLostLeader) {
        left.hasLostLeader = true;
        left.request.leaderLost();
      }
      if (left.request.isOver()) {
        each.remove();
        release(left);
      } else if (isOfLeader
          && mayProbe
          && now - left.probeNanos >= 0
          && probes.getProbesCount() < FRAME_CALLS) {
        left.pauseNanos = Math.min(2 * left.pauseNanos, LAST_PROBE_NANOS);
        left.probeNanos = now + left.pauseNanos;
        probes.addProbes(left.attempt());
      }
    }
    if (leader != null && probes.getProbesCount() > 0) {
      peers.send(leader, probes.build());
    }
    waiting.removeIf(LeaderRequest::isOver);
    flush();
    isBusy = !waiting.isEmpty() || !sent.isEmpty();
  }

  private void release(Sent left) {
    usedSlots.clear(left.slot);
    replica.awaited().forget(left.departure.origin());
  }
}
