package dev.palisade.kv.edge.forward;

import dev.palisade.kv.access.Policy;
import dev.palisade.kv.edge.admission.Connections;
import dev.palisade.kv.edge.call.Arrival;
import dev.palisade.kv.edge.call.Calls;
import dev.palisade.kv.edge.call.InFlight;
import dev.palisade.kv.edge.call.Routing;
import dev.palisade.kv.edge.node.ClientTurns;
import dev.palisade.proto.forward.ForwardFrame;
import dev.palisade.proto.kv.Operation;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.clock.TimeSource;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/** Both ends of forwarding on one node, and their periodic work. */
public final class Forwarding {
  private static final long LEADER_ROUND_NANOS = 1_000_000_000;

  private final Calls calls;
  private final ClientTurns turns;
  private final TimeSource time;
  private final Forwarder forwarder;
  private final AdminRequests adminRequests;
  private final FollowerCalls followers;
  private final AtomicBoolean isRoundDue = new AtomicBoolean();
  private volatile long leaderRoundNanos;

  public Forwarding(
      Calls calls,
      Supplier<Policy> policy,
      Peers peers,
      ClientTurns turns,
      Connections connections,
      TimeSource time) {
    this.calls = calls;
    this.turns = turns;
    this.time = time;
    Routing routing = calls.routing();
    forwarder = new Forwarder(routing.replica(), routing.leadership(), peers, time);
    adminRequests = new AdminRequests(routing, forwarder, policy, turns, time);
    followers = new FollowerCalls(calls, adminRequests, peers, turns, connections);
    leaderRoundNanos = time.monotonicNanos();
  }

  public Forwarder forwarder() {
    return forwarder;
  }

  public AdminRequests adminRequests() {
    return adminRequests;
  }

  /**
   * Admits or refuses a reading if it has to go to the leader; returns false if it does not. Only
   * in a turn that serves clients.
   */
  public boolean takes(Operation operation, Arrival arrival) {
    Routing routing = calls.routing();
    if (!Routing.readsAtLeader(operation)
        || routing.leadership().isHere()
        || !routing.mayForward(arrival.reply())) {
      return false;
    }
    InFlight reading = new ForwardedReading(operation, arrival, calls, forwarder);
    calls.admitAndSubmit(operation, reading, arrival);
    return true;
  }

  /** A frame of another node arrived. Only in a turn that serves clients. */
  public void received(NodeId from, ForwardFrame frame) {
    if (frame.getAnswersCount() > 0) {
      forwarder.received(from, frame);
    } else {
      followers.received(from, frame, time.monotonicNanos());
    }
  }

  /** A link accepts frames again. Only in a turn that serves clients. */
  public void ready() {
    forwarder.flush();
    followers.flush();
  }

  /** Call it every few milliseconds, on any thread. */
  public void tick(long nowNanos) {
    if ((forwarder.isBusy() || isLeaderRoundDue(nowNanos))
        && isRoundDue.compareAndSet(false, true)) {
      turns.add(this::round);
    }
  }

  private boolean isLeaderRoundDue(long nowNanos) {
    return followers.isBusy() && nowNanos - leaderRoundNanos >= 0;
  }

  private void round() {
    isRoundDue.set(false);
    forwarder.round();
    long now = time.monotonicNanos();
    if (isLeaderRoundDue(now)) {
      leaderRoundNanos = now + LEADER_ROUND_NANOS;
      followers.round(now);
    }
  }

  /** How many attempts this node has sent to leaders. Any thread. */
  public long sent() {
    return forwarder.departures();
  }

  /** How many attempts of followers this node has taken as the leader. Any thread. */
  public long received() {
    return followers.arrivals();
  }
}
