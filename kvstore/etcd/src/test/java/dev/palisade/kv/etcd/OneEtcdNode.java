package dev.palisade.kv.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Futures;
import dev.palisade.kv.access.Credential;
import dev.palisade.kv.access.Proof;
import dev.palisade.kv.edge.OneNode;
import dev.palisade.kv.edge.admission.ClientLimits;
import dev.palisade.kv.edge.admission.Connection;
import dev.palisade.kv.edge.admission.Space;
import dev.palisade.kv.etcd.auth.CurrentRoles;
import dev.palisade.kv.etcd.auth.EtcdAuth;
import dev.palisade.kv.etcd.auth.LoginLife;
import dev.palisade.kv.etcd.auth.LoginTokens.Login;
import dev.palisade.kv.etcd.auth.PasswordChecks;
import dev.palisade.kv.etcd.call.EtcdNode;
import dev.palisade.kv.etcd.call.Scheduler;
import dev.palisade.kv.etcd.cluster.EtcdMaintenance;
import dev.palisade.kv.etcd.cluster.EtcdMembers;
import dev.palisade.kv.etcd.kv.EtcdKv;
import dev.palisade.kv.etcd.lease.EtcdLeases;
import dev.palisade.kv.etcd.lock.EtcdElections;
import dev.palisade.kv.etcd.lock.EtcdLocks;
import dev.palisade.kv.etcd.watch.EtcdWatches;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.Result;
import dev.palisade.proto.kv.TxnOperation;
import dev.palisade.proto.kv.TxnRequest;
import dev.palisade.proto.kv.TxnTakeFence;
import dev.palisade.raft.core.Effect;
import dev.palisade.raft.core.Effect.RoleName;
import io.grpc.BindableService;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The services of etcd's API on a {@link OneNode}: in the test's thread, without sockets, and with
 * simulated time. Tests call them through gRPC's usual stubs. When a stub returns, the node has
 * done all that it can do at that moment. Time passes while a test waits for an answer.
 */
public final class OneEtcdNode implements Scheduler {
  private static final long PATIENCE_MILLIS = 60_000;
  private static final long TICK_MILLIS = 10;

  private record Due(long nanos, long number, Runnable task) {}

  private final OneNode node;
  private final Map<String, ServerMethodDefinition<?, ?>> methods = new HashMap<>();
  private final Queue<Due> timers =
      new PriorityQueue<>(Comparator.comparingLong(Due::nanos).thenComparingLong(Due::number));
  private final Channel channel;
  private long tasks;
  private boolean isHeld;
  private int longMessages;

  public OneEtcdNode() {
    this(ClientLimits.STANDARD);
  }

  public OneEtcdNode(ClientLimits limits) {
    try {
      node = OneNode.atTheNewestLevel(OneNode.SETTINGS.with(limits));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    for (BindableService service : services()) {
      for (ServerMethodDefinition<?, ?> method : service.bindService().getMethods()) {
        methods.put(method.getMethodDescriptor().getFullMethodName(), method);
      }
    }
    channel = connect();
  }

  /** The usual connection. Its calls may have the headers token, hasleader and palisade-fence. */
  public Channel channel() {
    return channel;
  }

  public long unreadAnswerBytes() {
    return node.edge.figures().answerBytes().used();
  }

  public Space space() {
    return node.edge.space();
  }

  /** Opens another connection. */
  public Channel connect() {
    Connection connection = open();
    return new Channel() {
      @Override
      public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
        return new DirectCall<>(OneEtcdNode.this, connection, method, options);
      }

      @Override
      public String authority() {
        return "n1";
      }
    };
  }

  /** Takes the answers of one call. */
  public <Q, A> EtcdAnswers<Q, A> answers() {
    return new EtcdAnswers<>(this::await);
  }

  public TestUsers users() {
    return new TestUsers(channel, change -> run(Operation.newBuilder().setChangeAccess(change)));
  }

  /** Runs an operation of the native API as root; it must succeed. */
  public Result run(Operation.Builder operation) {
    CompletableFuture<Result> result = new CompletableFuture<>();
    var call =
        node.edge.call(open(), new Proof.Token(TestUsers.digestOf("root")), result::complete);
    act(() -> call.runWaiting(operation.build(), 0));
    assertThat(resultOf(result).hasError()).as("%s", result.join()).isFalse();
    call.over();
    return result.join();
  }

  /** What the test sends in this block reaches the node in one turn, so the calls overlap. */
  public void together(Runnable sends) {
    isHeld = true;
    sends.run();
    isHeld = false;
    settle(0);
  }

  /** Lets this much time pass. */
  public void pass(long millis) {
    long endNanos = nowNanos() + millis * 1_000_000;
    await(() -> nowNanos() >= endNanos);
  }

  /** While this is false, no write becomes durable. */
  public void letSync(boolean syncs) {
    node.syncs = syncs;
  }

  /** The node takes what the test sends in this block, and then applies nothing for this long. */
  public void withStalledApplier(long millis, Runnable sends) {
    together(
        () -> {
          sends.run();
          node.clientsTurn();
          node.sleep(millis);
        });
  }

  public <T> T resultOf(Future<T> call) {
    await(call::isDone);
    return Futures.getUnchecked(call);
  }

  /** Lets time pass until this holds, and fails after a simulated minute. */
  public void await(BooleanSupplier condition) {
    for (long millis = 0; !condition.getAsBoolean(); millis += TICK_MILLIS) {
      assertThat(millis).as("simulated milliseconds of waiting").isLessThan(PATIENCE_MILLIS);
      settle(TICK_MILLIS);
    }
  }

  /**
   * Leaves the store's first gap, by a grant in a branch that does not run. Returns the gap's
   * revision.
   */
  public long leaveGap() {
    node.stepClock(Instant.parse("2027-01-01T00:00:00Z").toEpochMilli());
    TxnOperation.Builder take =
        TxnOperation.newBuilder().setTakeFence(TxnTakeFence.newBuilder().setFence("gap"));
    run(Operation.newBuilder().setTxn(TxnRequest.newBuilder().setWhole(true).addFailure(take)));
    return node.machine().revision();
  }

  /** From now on, the edge knows no leader. */
  public void loseLeader() {
    node.roleChanged(new Effect.RoleChanged(RoleName.FOLLOWER, 9, null));
  }

  /** How many messages the node has begun to send in pieces. */
  public int longMessages() {
    return longMessages;
  }

  @Override
  public long nowNanos() {
    return node.monotonicNanos();
  }

  @Override
  public void execute(Runnable task) {
    tasks++;
    node.add(task);
  }

  @Override
  public Timer schedule(Runnable task, long delay, TimeUnit unit) {
    Due due = new Due(nowNanos() + unit.toNanos(delay), tasks++, task);
    timers.add(due);
    return () -> timers.remove(due);
  }

  ServerMethodDefinition<?, ?> method(String fullName) {
    return Objects.requireNonNull(methods.get(fullName), fullName);
  }

  void countLongMessage() {
    longMessages++;
  }

  /** Runs a client's action, and all that follows from it. */
  void act(Runnable action) {
    execute(action);
    if (!isHeld) {
      settle(0);
    }
  }

  private void settle(long afterMillis) {
    isHeld = true;
    try {
      node.pass(afterMillis);
      long before;
      do {
        before = activity();
        while (!timers.isEmpty() && timers.peek().nanos <= nowNanos()) {
          timers.remove().task.run();
        }
        node.settle();
      } while (activity() != before || node.hasWork());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      isHeld = false;
    }
  }

  private long activity() {
    return tasks + node.replica.applier().appliedIndex();
  }

  private Connection open() {
    Connection connection =
        new Connection(nowNanos()) {
          @Override
          public void close(String why) {
            throw new AssertionError("the node closes a connection: " + why);
          }
        };
    node.connections.opened(connection);
    return connection;
  }

  private List<BindableService> services() {
    EtcdNode served =
        new EtcdNode(
            7,
            () -> 1,
            node.replica::membership,
            node.edge,
            node::machine,
            node.leadership,
            this,
            false);
    var noFiles =
        new EtcdMaintenance.Storage(
            Runnable::run, caller -> caller.onError(Status.UNIMPLEMENTED.asException()));
    return List.of(
        new EtcdKv(served),
        new EtcdLeases(served),
        new EtcdWatches(served, 5_000),
        new EtcdLocks(served),
        new EtcdElections(served),
        new EtcdAuth(served, new CurrentRoles(served), new NoPasswords(), LoginLife.USUAL),
        new EtcdMembers(served, node.replica, "http", _ -> ""),
        new EtcdMaintenance(served, node.replica, noFiles));
  }

  /** Only the server hashes passwords. */
  private static final class NoPasswords implements PasswordChecks {
    @Override
    public Runnable check(Connection from, Login login, Consumer<Proof> then) {
      throw new AssertionError("the node checks the password of " + login.name());
    }

    @Override
    public void hash(Connection from, Login login, Consumer<Credential.Hashed> then) {
      throw new AssertionError("the node hashes the password of " + login.name());
    }
  }
}
