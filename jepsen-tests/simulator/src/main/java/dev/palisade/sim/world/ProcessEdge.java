package dev.palisade.sim.world;

import dev.palisade.kv.access.Proof;
import dev.palisade.kv.edge.ClientStream;
import dev.palisade.kv.edge.Edge;
import dev.palisade.kv.edge.EdgeSettings;
import dev.palisade.kv.edge.Ports;
import dev.palisade.kv.edge.ResultStream;
import dev.palisade.kv.edge.admission.ClientLimits;
import dev.palisade.kv.edge.admission.Connection;
import dev.palisade.kv.edge.admission.Connections;
import dev.palisade.kv.edge.admission.Space;
import dev.palisade.kv.edge.audit.AuditTrail;
import dev.palisade.kv.edge.node.ClientTurns;
import dev.palisade.kv.edge.node.Leadership;
import dev.palisade.kv.edge.observe.CallObserver;
import dev.palisade.kv.edge.observe.EdgeFigures;
import dev.palisade.kv.edge.read.RangeReader;
import dev.palisade.kv.edge.watch.WatchSink;
import dev.palisade.kv.edge.watch.WatchStream;
import dev.palisade.kv.state.StateView;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.proto.forward.ForwardFrame;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.Member;
import dev.palisade.proto.kv.Operation.RequestCase;
import dev.palisade.proto.kv.StatusResponse;
import dev.palisade.raft.MemberAddress;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.core.Effect.RoleChanged;
import dev.palisade.raft.core.Status;
import dev.palisade.raft.replica.Replica;
import io.grpc.ServerMethodDefinition;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Runs the production server's edge in a simulated process. It passes the streams of clients to the
 * edge and gives the edge its turns. Not thread-safe.
 */
public final class ProcessEdge {
  /** A connection of a client, which ends with the process. */
  public interface Client {
    /** The process ended, and answers nothing more. */
    void processEnded();

    /** The server closes the connection. */
    void disconnected(String why);

    /** The object of the product that the node's transport keeps for it; null if none. */
    default @Nullable Object handler() {
      return null;
    }
  }

  private static final long TICK_NANOS = 50_000_000;

  private final SimNode node;
  private final SimProcess process;
  private final Leadership leadership;
  private final Connections connections;
  private final Turns turns = new Turns();
  private final Map<Client, Connection> clients = new LinkedHashMap<>();
  private @Nullable Edge edge;
  private @Nullable ProcessEtcd etcd;
  private @Nullable Replica<Outcome> replica;

  ProcessEdge(SimNode node, SimProcess process) {
    this.node = node;
    this.process = process;
    TreeMap<NodeId, MemberAddress> addresses = new TreeMap<>();
    for (SimNode each : node.world().nodes()) {
      addresses.put(each.id(), new MemberAddress(each.id() + ":2", each.endpoint()));
    }
    SimClock clock = node.hardware().clock();
    leadership =
        new Leadership(
            addresses,
            3 * node.world().server().timeouts().electionNanos(),
            clock.monotonicNanos());
    connections = new Connections(clock);
  }

  /** Starts to serve clients. */
  void serve(Replica<Outcome> served) {
    replica = served;
    Ports ports =
        new Ports(
            node.hardware().clock(),
            connections,
            turns,
            new Ranges(),
            AuditTrail.NONE,
            CallObserver.NONE,
            new ProcessPeers(node, process, turns, () -> edge().peersReady()));
    edge =
        new Edge(
            served,
            process::machine,
            leadership,
            ports,
            withOwnRequests(node.hardware().sizes().appliedTo(node.world().server().edge())));
  }

  private EdgeSettings withOwnRequests(EdgeSettings settings) {
    ClientLimits.Requests usual = settings.limits().requests();
    int maxBytes =
        node.maxTxnOps() > usual.maxTxnOps() ? Limits.LARGEST_VALUE_BYTES : usual.maxBytes();
    return settings.with(
        settings
            .limits()
            .with(new ClientLimits.Requests(maxBytes, node.maxTxnOps(), usual.openBytes())));
  }

  void start() {
    node.run(process, TICK_NANOS, this::tick);
  }

  private void tick() {
    edge().tick();
    turns.run();
    start();
  }

  private Edge edge() {
    return Objects.requireNonNull(edge, "clients can connect only after the replica was created");
  }

  void roleChanged(RoleChanged change) {
    leadership.changed(change, node.monotonicNanos());
  }

  void suspected(boolean now) {
    leadership.suspected(now);
  }

  void turnEnded() {
    turns.run();
  }

  /** A frame of another node arrived. Called in a turn of the process. */
  void received(NodeId from, ForwardFrame frame) {
    turns.add(() -> edge().received(from, frame));
    turns.run();
  }

  /** A client connects and opens a stream. Called in a turn of the process. */
  public ClientStream open(Client client, Proof proof, ResultStream results) {
    return edge().open(connect(client), proof, results);
  }

  /** A client connects, and opens a stream of watches at once; in a turn of the process. */
  public WatchStream watch(Client client, WatchSink changes) {
    return edge().watch(connect(client), Proof.NOTHING, changes);
  }

  /** The method of etcd's API with this full name. */
  public ServerMethodDefinition<?, ?> etcdMethod(String name) {
    return etcd().method(name);
  }

  /** The thread and the clock of etcd's services. */
  public dev.palisade.kv.etcd.call.Scheduler etcdScheduler() {
    return etcd();
  }

  private ProcessEtcd etcd() {
    if (etcd == null) {
      etcd = new ProcessEtcd(node, process, turns, edge(), leadership);
    }
    return etcd;
  }

  /** Runs a task on the thread that serves clients, after the earlier ones. */
  public void execute(Runnable task) {
    turns.add(task);
    turns.run();
  }

  /** A client connects. */
  public Connection connect(Client client) {
    Connection connection =
        new Connection(node.monotonicNanos()) {
          @Override
          public void close(String why) {
            client.disconnected(why);
          }
        };
    clients.put(client, connection);
    connections.opened(connection);
    return connection;
  }

  /** The client's stream is over. */
  public void closed(Client client) {
    Connection ended = clients.remove(client);
    if (ended != null) {
      connections.ended(ended);
    }
  }

  void processEnded() {
    List<Client> open = List.copyOf(clients.keySet());
    clients.clear();
    open.forEach(Client::processEnded);
  }

  /** Whether there is room for more data; there is until somebody measures it. */
  public Space space() {
    return edge().space();
  }

  /** Compares the room with that of the other nodes, after a measurement. */
  public void compareSpace() {
    edge().peerSpace().look();
  }

  /** The objects of the product from which all that calls keep alive can be reached. */
  public List<Object> roots() {
    List<Object> roots = new ArrayList<>(turns.waiting);
    roots.add(edge());
    clients.keySet().stream().map(Client::handler).filter(Objects::nonNull).forEach(roots::add);
    return roots;
  }

  /** What the edge holds now. */
  public EdgeFigures figures() {
    return edge().figures();
  }

  /** How many puts this process has refused because it had too much to do. */
  public long putsRefusedForOverload() {
    return edge().counts().failedOf(RequestCase.PUT, ErrorCode.OVERLOADED);
  }

  /** The node's status. Called in a turn of the process. */
  public StatusResponse status() {
    Replica<Outcome> asked = Objects.requireNonNull(replica);
    Status status = asked.status();
    NodeId leader = status.leader();
    StatusResponse.Builder response =
        StatusResponse.newBuilder()
            .setNode(node.id().value())
            .setRole(status.role().name().toLowerCase(Locale.ROOT).replace('_', '-'))
            .setTerm(status.term())
            .setLeader(leader == null ? 0 : leader.value());
    for (NodeId member : asked.membership().members()) {
      response.addMembers(
          Member.newBuilder()
              .setNode(member.value())
              .setClientEndpoint(node.world().node(member).endpoint()));
    }
    return response.build();
  }

  /** Runs the edge's own work soon, in a turn of the process. */
  private final class Turns implements ClientTurns {
    private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
    private boolean due;

    @Override
    public void add(Runnable task) {
      waiting.addLast(task);
    }

    @Override
    public void run() {
      if (!due && !waiting.isEmpty()) {
        due = true;
        node.run(process, node.delays().thinkNanos(), this::drain);
      }
    }

    private void drain() {
      if (node.stalls().ignoresClients()) {
        node.run(process, Stalls.LOOK_AGAIN_NANOS, this::drain);
        return;
      }
      due = false;
      for (Runnable task = waiting.poll(); task != null; task = waiting.poll()) {
        task.run();
      }
    }
  }

  /** Reads each range in a separate turn, from the state when the read began. */
  private final class Ranges implements RangeReader {
    private static final int MOST_WAITING = 64;

    private final Busy reader = new Busy(node.world().scheduler());
    private int waiting;

    @Override
    public void run(Connection connection, StateView view, LongRead read) {
      long cost = node.world().costs().rangeNanos();
      if (cost > 0 && waiting == MOST_WAITING) {
        view.close();
        read.failed("too many long reads wait on this node");
        return;
      }
      waiting++;
      node.run(
          process,
          node.delays().thinkNanos() + reader.add(cost),
          () -> {
            waiting--;
            read.run(view, () -> {});
            reader.add(node.hardware().readerWork().take());
            view.close();
          });
    }
  }
}
