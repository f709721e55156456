package dev.palisade.kv.etcd.call;

import dev.palisade.kv.edge.ClientCall;
import dev.palisade.kv.edge.Edge;
import dev.palisade.kv.edge.node.Leadership;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.proto.etcd.ResponseHeader;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.Result;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The node on which the services run. They share one, because it holds the calls that wait. */
public final class EtcdNode {
  private final long clusterId;
  private final int self;
  private final Edge edge;
  private final Supplier<KvStateMachine> state;
  private final Leadership leadership;
  private final Scheduler clients;
  private final WaitingRoom room;

  /**
   * @param state the current state machine, which a snapshot may replace
   * @param clients the thread that serves clients; all calls and their answers run on it
   */
  public EtcdNode(
      long clusterId,
      int self,
      Edge edge,
      Supplier<KvStateMachine> state,
      Leadership leadership,
      Scheduler clients) {
    this.clusterId = clusterId;
    this.self = self;
    this.edge = edge;
    this.state = state;
    this.leadership = leadership;
    this.clients = clients;
    room = new WaitingRoom(new Here(), 2 * edge.figures().operationBytes().limit());
  }

  public long clusterId() {
    return clusterId;
  }

  public int self() {
    return self;
  }

  public Edge edge() {
    return edge;
  }

  public Supplier<KvStateMachine> state() {
    return state;
  }

  public Leadership leadership() {
    return leadership;
  }

  public Scheduler clients() {
    return clients;
  }

  /** The header of an answer at this revision. */
  public ResponseHeader header(long revision) {
    return ResponseHeader.newBuilder()
        .setClusterId(clusterId)
        .setMemberId(self)
        .setRevision(revision)
        .setRaftTerm(leadership.term())
        .build();
  }

  /** The header of an answer that has no revision of its own. */
  public ResponseHeader header() {
    return header(state.get().revision());
  }

  /**
   * The compacted revision as etcd counts it. Its clients may watch from that revision, so it is
   * the first whose changes the store has kept; 0 before the first compaction.
   */
  public long compactedRevision() {
    long compacted = state.get().compactedRevision();
    return compacted == 0 ? 0 : compacted + 1;
  }

  /**
   * Runs an operation that belongs to no call, such as the clean-up after a caller has gone. It
   * waits for room and for a leader like any other.
   */
  public void runDetached(EtcdCaller caller, Operation.Builder operation, Consumer<Result> then) {
    WaitingRoom.Ticket ticket =
        room.ticket(caller, operation.build(), WaitingRoom.DEFAULT_TIMEOUT_NANOS);
    ticket.run(
        result -> {
          ticket.giveBack();
          then.accept(result);
        });
  }

  WaitingRoom room() {
    return room;
  }

  private final class Here implements WaitingRoom.Node {
    @Override
    public WaitingRoom.Sending prepare(EtcdCaller caller, Consumer<Result> then) {
      ClientCall call = edge.call(caller.connection(), caller.proof(), then);
      return new WaitingRoom.Sending(call::run, call::over);
    }

    @Override
    public boolean knowsLeader() {
      return leadership.isKnown();
    }

    @Override
    public long nowNanos() {
      return clients.nowNanos();
    }

    @Override
    public Scheduler.Timer after(long nanos, Runnable work) {
      return clients.schedule(work, nanos, TimeUnit.NANOSECONDS);
    }
  }
}
