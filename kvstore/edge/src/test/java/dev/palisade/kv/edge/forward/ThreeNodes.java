package dev.palisade.kv.edge.forward;

import dev.palisade.kv.access.Proof;
import dev.palisade.kv.edge.ClientCall;
import dev.palisade.kv.edge.Edge;
import dev.palisade.kv.edge.EdgeSettings;
import dev.palisade.kv.edge.OneNode;
import dev.palisade.kv.edge.Ports;
import dev.palisade.kv.edge.admission.Connection;
import dev.palisade.kv.edge.admission.Connections;
import dev.palisade.kv.edge.audit.AuditTrail;
import dev.palisade.kv.edge.audit.AuditedAction;
import dev.palisade.kv.edge.node.ClientTurns;
import dev.palisade.kv.edge.node.Leadership;
import dev.palisade.kv.edge.observe.CallObserver;
import dev.palisade.kv.edge.read.RangeReader;
import dev.palisade.kv.server.StoreWithoutSnapshots;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.RestorableStateMachine;
import dev.palisade.kv.state.StateView;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.store.MemoryStore;
import dev.palisade.proto.forward.ForwardFrame;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.Result;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.clock.TimeSource;
import dev.palisade.raft.core.CoreConfig;
import dev.palisade.raft.core.Effect;
import dev.palisade.raft.core.Message;
import dev.palisade.raft.log.FaultDisk;
import dev.palisade.raft.log.Wal;
import dev.palisade.raft.log.WalOptions;
import dev.palisade.raft.log.format.EntryBatch;
import dev.palisade.raft.log.format.LogIdentity;
import dev.palisade.raft.replica.NoSnapshots;
import dev.palisade.raft.replica.Replica;
import dev.palisade.raft.replica.ReplicaParts;
import dev.palisade.raft.replica.snapshot.SnapshotOptions;
import dev.palisade.raft.replica.spi.ReplicaListener;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/** Three nodes with their edges, in one thread and with a manual clock. */
final class ThreeNodes implements TimeSource {
  private static final List<NodeId> IDS = List.of(new NodeId(1), new NodeId(2), new NodeId(3));

  final List<Node> nodes = new ArrayList<>();

  /** All frames that were sent. */
  final List<ForwardFrame> frames = new ArrayList<>();

  /** How often each frame arrives. */
  ToIntFunction<ForwardFrame> copies = _ -> 1;

  private long nowNanos = 1_000_000_000;

  /** A cluster that has a leader, and has reached this feature level. */
  ThreeNodes(int featureLevel) {
    this(featureLevel, OneNode.SETTINGS);
  }

  ThreeNodes(int featureLevel, EdgeSettings settings) {
    try {
      for (NodeId id : IDS) {
        nodes.add(new Node(id, featureLevel, settings));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    nodes.forEach(node -> IDS.forEach(id -> node.replica.supports(id, featureLevel)));
    until(() -> nodes.stream().allMatch(node -> node.state().featureLevel() == featureLevel));
  }

  Node leader() {
    return nodes.stream()
        .filter(node -> node.isUp && node.leadership.isHere())
        .findFirst()
        .orElseThrow();
  }

  List<Node> followers() {
    return nodes.stream().filter(node -> node.isUp && !node.leadership.isHere()).toList();
  }

  /** Time passes until the condition holds, for 20 s at most. */
  void until(BooleanSupplier condition) {
    settle();
    for (int step = 0; !condition.getAsBoolean(); step++) {
      if (step == 2_000) {
        throw new AssertionError(
            "waited in vain: " + nodes.stream().map(node -> node.replica.status()).toList());
      }
      pass(10);
    }
  }

  void pass(long millis) {
    for (long passed = 0; passed < millis; passed += 10) {
      nowNanos += 10_000_000;
      nodes.stream().filter(node -> node.isUp).forEach(node -> node.edge.tick());
      settle();
    }
  }

  /** Everything happens that needs no time. */
  void settle() {
    boolean worked = true;
    while (worked) {
      worked = false;
      for (Node node : nodes) {
        worked |= node.isUp && node.turn();
      }
    }
  }

  @Override
  public long wallMillis() {
    return 1_000_000 + nowNanos / 1_000_000;
  }

  @Override
  public long monotonicNanos() {
    return nowNanos;
  }

  /** A unary call. */
  final class Call {
    private @Nullable Result result;
    private final ClientCall call;
    private boolean readsAtOnce;

    private Call(Node node, Connection connection, Proof proof) {
      call = node.edge.call(connection, proof, this::answered);
    }

    private void answered(Result answer) {
      if (result != null) {
        throw new AssertionError("answered twice: " + answer);
      }
      result = answer;
      if (readsAtOnce) {
        call.over();
      }
    }

    boolean isAnswered() {
      return result != null;
    }

    void cancel() {
      call.over();
    }

    /** Lets time pass until it is there. */
    Result result() {
      until(this::isAnswered);
      call.over();
      return Objects.requireNonNull(result);
    }
  }

  /** One node. */
  final class Node implements ClientTurns, RangeReader, ReplicaListener, Peers, AuditTrail {
    final NodeId id;
    final Edge edge;
    final Replica<Outcome> replica;
    final Leadership leadership = new Leadership(Map.of(), 2_000_000_000, nowNanos);
    final List<AuditedAction> audited = new ArrayList<>();
    boolean isUp = true;
    boolean applies = true;
    boolean syncs = true;
    boolean forwards = true;
    int applierSignals;

    /** Which of its messages of Raft arrive. */
    Predicate<Message> sends = _ -> true;

    private final Wal wal;
    private final RestorableStateMachine state =
        new RestorableStateMachine(new StoreWithoutSnapshots(new MemoryStore()));
    private final ArrayDeque<Runnable> forClients = new ArrayDeque<>();

    private Node(NodeId id, int featureLevel, EdgeSettings settings) throws IOException {
      this.id = id;
      wal =
          Wal.open(new FaultDisk(), new WalOptions(new LogIdentity(7, id), 256 << 10, 4 << 20, 1));
      Runnable nothing = () -> {};
      replica =
          new Replica<>(
              new ReplicaParts<>(
                  CoreConfig.ofDefaults(id, Replica.NO_OP_STORED_BYTES),
                  Membership.ofVoters(IDS),
                  wal,
                  state,
                  new NoSnapshots(),
                  SnapshotOptions.DEFAULT,
                  Long.MAX_VALUE,
                  featureLevel,
                  this::carry,
                  ThreeNodes.this,
                  new Replica.Signals(nothing, nothing, () -> applierSignals++, nothing),
                  this,
                  500,
                  id.value()));
      replica.start();
      Connections connections = new Connections(ThreeNodes.this);
      Ports ports =
          new Ports(ThreeNodes.this, connections, this, this, this, CallObserver.NONE, this);
      edge = new Edge(replica, state::machine, leadership, ports, settings);
    }

    KvStateMachine state() {
      return state.machine();
    }

    Connection connect() {
      return new Connection(nowNanos) {
        @Override
        public void close(String why) {
          throw new AssertionError("the node closes a connection: " + why);
        }

        @Override
        public String from() {
          return "client of " + id;
        }
      };
    }

    Call call(Operation.Builder operation) {
      return call(connect(), Proof.NOTHING, operation);
    }

    Call call(Connection connection, Proof proof, Operation.Builder operation) {
      Call call = new Call(this, connection, proof);
      call.call.run(operation.build());
      return call;
    }

    /** The call of a client that waits instead of being refused, and reads its answer at once. */
    Call await(Connection connection, Operation.Builder operation, long quorumMillis) {
      return await(connection, Proof.NOTHING, operation, quorumMillis);
    }

    Call await(Connection connection, Proof proof, Operation.Builder operation, long quorumMillis) {
      Call call = new Call(this, connection, proof);
      call.readsAtOnce = true;
      call.call.runWaiting(operation.build(), quorumMillis * 1_000_000);
      return call;
    }

    private boolean turn() {
      try {
        boolean worked = replica.runOnce();
        worked |= syncs && replica.logWriter().runOnce();
        worked |= applies && replica.applier().runOnce();
        for (Runnable work = forClients.poll(); work != null; work = forClients.poll()) {
          work.run();
          worked = true;
        }
        return worked;
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    private void carry(NodeId to, Message message) {
      Node receiver = nodes.get(to.value() - 1);
      if (!receiver.isUp || !sends.test(message)) {
        return;
      }
      try {
        EntryBatch entries =
            message instanceof Message.Append append && !append.entries().isEmpty()
                ? wal.read(append.entries()).orElseThrow()
                : EntryBatch.none(1);
        receiver.replica.receive(id, message, entries);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public boolean isReady(NodeId to) {
      return forwards;
    }

    @Override
    public void send(NodeId to, ForwardFrame frame) {
      frames.add(frame);
      Node receiver = nodes.get(to.value() - 1);
      for (int left = copies.applyAsInt(frame); left > 0; left--) {
        receiver.add(() -> receiver.edge.received(id, frame));
      }
    }

    @Override
    public void soon(Runnable work) {
      add(work);
    }

    @Override
    public void add(Runnable work) {
      forClients.add(work);
    }

    @Override
    public void add(AuditedAction action) {
      audited.add(action);
    }

    @Override
    public boolean wants(AuditedAction.Kind kind) {
      return true;
    }

    @Override
    public void run() {}

    @Override
    public void run(Connection connection, StateView view, LongRead read) {
      add(
          () -> {
            read.run(view, () -> {});
            view.close();
          });
    }

    @Override
    public void roleChanged(Effect.RoleChanged change) {
      leadership.changed(change, nowNanos);
    }
  }
}
