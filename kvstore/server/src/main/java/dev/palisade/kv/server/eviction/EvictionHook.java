package dev.palisade.kv.server.eviction;

import static dev.palisade.raft.jobs.Job.OnFailure.REPORT;

import com.google.protobuf.ByteString;
import dev.palisade.internal.tls.Tls;
import dev.palisade.kv.edge.node.Leadership;
import dev.palisade.kv.edge.node.ObserverRead;
import dev.palisade.kv.server.config.FailureSettings;
import dev.palisade.kv.server.eviction.FenceCommand.Answer;
import dev.palisade.proto.kv.EvictionState;
import dev.palisade.proto.kv.KvGrpc;
import dev.palisade.proto.kv.NodeGrpc;
import dev.palisade.proto.kv.PutRequest;
import dev.palisade.proto.kv.StatusRequest;
import dev.palisade.raft.Endpoint;
import dev.palisade.raft.Eviction;
import dev.palisade.raft.MemberAddress;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.core.Effect.Outcome;
import dev.palisade.raft.jobs.Job;
import dev.palisade.raft.jobs.Job.Stop;
import dev.palisade.raft.jobs.Jobs;
import dev.palisade.raft.replica.Replica;
import dev.palisade.raft.replica.health.FencePolicy;
import dev.palisade.raft.replica.health.FencePolicy.Result;
import dev.palisade.raft.replica.health.FencePolicy.Step;
import dev.palisade.raft.runtime.RaftNode;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes sure that evicted nodes stop: calls the operator's command for each of the {@link
 * Evictions}, as the {@link FencePolicy} says. If leadership moves during a call, the next leader
 * reads the result from the status of the node that called. None of this needs a key or a session,
 * so it works when the store is full.
 *
 * <p>The node that calls also copies the state, the reason and the command's output to the key
 * {@code palisade/evictions/ID}, as soon as the store takes it. Operators read that key; no node
 * does.
 */
public final class EvictionHook {
  private static final Logger LOG = LoggerFactory.getLogger("palisade.node");

  /** A stopping node does not wait for a call that runs: its answer is unknown. */
  private static final Job JOB = Job.periodic("evictions", 500, REPORT).atStop(Stop.interrupt(0));

  static final String KEY_PREFIX = "palisade/evictions/";

  private static final long CALL_SECONDS = 5;

  /** More than a call may take. */
  private static final long SILENT_NANOS =
      TimeUnit.SECONDS.toNanos(2 * FenceCommand.TIMEOUT_SECONDS);

  private final Replica<?> replica;
  private final FenceCommand command;
  private final Leadership leadership;
  private final LongSupplier revision;
  private final Evictions evictions;
  private final FencePolicy policy;
  private final SpareReplacement spares;
  private final @Nullable Tls tls;

  /** The values that the keys still lack, by evicted node. */
  private final TreeMap<NodeId, String> uncopied = new TreeMap<>();

  /**
   * @param revision of the state; only the applying thread calls it
   */
  public EvictionHook(
      RaftNode<?> node,
      FailureSettings settings,
      Leadership leadership,
      LongSupplier revision,
      @Nullable Tls tls) {
    replica = node.replica();
    command = new FenceCommand(settings.fenceCommand());
    this.leadership = leadership;
    this.revision = revision;
    evictions = new Evictions(replica, settings);
    policy = new FencePolicy(replica.self(), SILENT_NANOS);
    spares = new SpareReplacement(node, evictions, settings.evictAfterSeconds());
    this.tls = tls;
  }

  /** What it works on. */
  public Evictions evictions() {
    return evictions;
  }

  public void start(Jobs jobs) {
    if (command.isGiven() || spares.isOn()) {
      jobs.start(JOB).repeat(this::runOnce);
    }
  }

  private boolean runOnce() throws InterruptedException {
    try {
      spares.replaceIfDue();
      for (Eviction each : command.isGiven() ? evictions.all() : List.<Eviction>of()) {
        advance(each);
      }
      copyToKeys();
    } catch (IllegalArgumentException e) {
      LOG.debug("evictions are not handled now", e); // An address that cannot be dialled.
    }
    return false;
  }

  /** Takes steps until the eviction has to wait. A call that failed waits for the next pause. */
  private void advance(Eviction from) throws InterruptedException {
    Eviction now = from;
    while (!now.isStopped() && leadership.isHere()) {
      long number = unusedNumber();
      switch (number == 0 ? null : policy.next(now, resultOf(now), number, System.nanoTime())) {
        case null -> {
          return;
        }
        case Step.Call() -> {
          if (!call(now).isDone()) {
            return;
          }
        }
        case Step.Write(var next) -> {
          BlockingQueue<Outcome> ended = new ArrayBlockingQueue<>(1);
          evictions.replace(now, next, (outcome, _) -> ended.add(outcome));
          if (ended.poll(CALL_SECONDS, TimeUnit.SECONDS) != Outcome.DONE) {
            return;
          }
          now = next;
        }
      }
    }
  }

  /** Above the revision too, which rises across a restore; 0 if the state cannot be read now. */
  private long unusedNumber() throws InterruptedException {
    BlockingQueue<Long> read = new ArrayBlockingQueue<>(1);
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(CALL_SECONDS);
    replica.readForObserver(
        new ObserverRead(deadline, () -> read.add(revision.getAsLong()), () -> {}));
    Long newest = read.poll(CALL_SECONDS, TimeUnit.SECONDS);
    return newest == null
        ? 0
        : 1 + evictions.all().stream().mapToLong(Eviction::number).reduce(newest, Math::max);
  }

  private Answer call(Eviction eviction) throws InterruptedException {
    NodeId node = eviction.node();
    evictions.calls(node);
    uncopied.put(node, "called by " + replica.self() + "\n" + eviction.reason());
    copyToKeys();
    Answer answer = command.call(node, eviction.number(), eviction.reason());
    evictions.called(node, answer.exitCode());
    LOG.atInfo()
        .addKeyValue("node", node.value())
        .log("called the fence command for {}: {}", node, answer);
    String state = answer.isDone() ? "answered" : "failed";
    uncopied.put(
        node,
        "%s with exit code %s\n%s\n%s"
            .formatted(state, answer.exitCode(), eviction.reason(), answer.output()));
    copyToKeys();
    return answer;
  }

  private Result resultOf(Eviction eviction) {
    NodeId caller = eviction.caller();
    return (caller == null ? List.<EvictionState>of() : statesAt(caller))
        .stream()
            .filter(state -> state.getNode() == eviction.node().value() && state.hasExitCode())
            .map(state -> state.getExitCode() == 0 ? Result.SUCCEEDED : Result.FAILED)
            .findFirst()
            .orElse(Result.UNKNOWN);
  }

  /** Empty if that node does not answer. */
  private List<EvictionState> statesAt(NodeId node) {
    if (node.equals(replica.self())) {
      return evictions.states();
    }
    MemberAddress address = replica.membership().addresses().get(node);
    if (address == null || address.client().isEmpty()) {
      return List.of();
    }
    ManagedChannel channel = dial(address.client());
    try {
      return NodeGrpc.newBlockingStub(channel)
          .withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS)
          .status(StatusRequest.getDefaultInstance())
          .getEvictionsList();
    } catch (StatusRuntimeException e) {
      LOG.debug("{} does not say how its call of the fence command ended", node, e);
      return List.of();
    } finally {
      channel.shutdownNow();
    }
  }

  private void copyToKeys() {
    if (uncopied.isEmpty()) {
      return;
    }
    String leader = leadership.refusal(System.nanoTime()).getNotLeader().getLeaderEndpoint();
    if (leader.isEmpty()) {
      return;
    }
    ManagedChannel channel = dial(leader);
    try {
      while (!uncopied.isEmpty()) {
        KvGrpc.newBlockingStub(channel)
            .withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS)
            .put(
                PutRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8(KEY_PREFIX + uncopied.firstKey().value()))
                    .setValue(ByteString.copyFromUtf8(uncopied.firstEntry().getValue()))
                    .build());
        uncopied.pollFirstEntry();
      }
    } catch (StatusRuntimeException e) {
      Status.Code code = e.getStatus().getCode();
      if (code == Status.Code.PERMISSION_DENIED || code == Status.Code.UNAUTHENTICATED) {
        LOG.warn("the state of an eviction is not copied to its key: {}", e.getMessage());
        uncopied.clear();
      }
      LOG.debug("the state of an eviction is not copied now", e); // Tries again after the pause.
    } finally {
      channel.shutdownNow();
    }
  }

  private ManagedChannel dial(String endpoint) {
    Endpoint node = Endpoint.parse(endpoint);
    NettyChannelBuilder builder = NettyChannelBuilder.forAddress(node.host(), node.port());
    return (tls == null ? builder.usePlaintext() : builder.sslContext(tls.toServers())).build();
  }
}
