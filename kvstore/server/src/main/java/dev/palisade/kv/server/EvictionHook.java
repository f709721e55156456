package dev.palisade.kv.server;

import com.google.protobuf.ByteString;
import dev.palisade.kv.edge.Leadership;
import dev.palisade.kv.server.FenceCommand.Answer;
import dev.palisade.proto.kv.Compare;
import dev.palisade.proto.kv.KeyValue;
import dev.palisade.proto.kv.KvGrpc;
import dev.palisade.proto.kv.RangeRequest;
import dev.palisade.proto.kv.TxnOperation;
import dev.palisade.proto.kv.TxnPut;
import dev.palisade.proto.kv.TxnRequest;
import dev.palisade.proto.kv.TxnResponse;
import dev.palisade.raft.Endpoint;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.replica.SparePolicy;
import dev.palisade.raft.runtime.RaftNode;
import dev.palisade.tls.Tls;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes sure that evicted nodes stop: calls the operator's command for each of them, once. An
 * eviction is a key, {@code palisade/evictions/ID}, and the removal of the node; both are in the
 * log. The leader writes to the key that it is about to call, calls, and writes the answer. Only
 * the first of these writes can succeed, so a later leader does not call again. The answer reaches
 * the log even if another node leads by then. If the node that called ends before it has written
 * the answer, nobody can know it, and the leader calls again.
 */
final class EvictionHook implements AutoCloseable {
  /** The keys of evictions begin like this. */
  static final String PREFIX = "palisade/evictions/";

  private static final Logger LOG = LoggerFactory.getLogger("palisade.node");
  private static final long PAUSE_MILLIS = 500;
  private static final long CALL_SECONDS = 5;

  /** More than a call may take, together with writing its answer. */
  private static final long SILENT_NANOS =
      TimeUnit.SECONDS.toNanos(2 * FenceCommand.TIMEOUT_SECONDS);

  /** An answer that is not in the log yet. */
  private record Unwritten(KeyValue called, String value) {}

  private final NodeId self;
  private final FenceCommand command;
  private final Leadership leadership;
  private final Supplier<Membership> membership;
  private final SpareReplacement spares;
  private final @Nullable Tls tls;
  private final Thread thread = Thread.ofPlatform().daemon().name("evictions").unstarted(this::run);
  private final List<Unwritten> unwritten = new ArrayList<>();

  /** When this node first saw the calls of others, by revision. */
  private final TreeMap<Long, Long> seenNanos = new TreeMap<>();

  private volatile boolean isClosed;

  EvictionHook(
      RaftNode<?> node, FailureSettings settings, Leadership leadership, @Nullable Tls tls) {
    self = node.replica().self();
    command = new FenceCommand(settings.fenceCommand());
    this.leadership = leadership;
    membership = node.replica()::membership;
    spares = new SpareReplacement(node, settings.evictAfterSeconds());
    this.tls = tls;
  }

  void start() {
    if (command.isGiven() || spares.isOn()) {
      thread.start();
    }
  }

  /** Does not wait for a call that runs: its answer is unknown. */
  @Override
  public void close() {
    isClosed = true;
    thread.interrupt();
  }

  private void run() {
    while (!isClosed) {
      try {
        TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
        if (leadership.isHere() || !unwritten.isEmpty()) {
          look();
        }
      } catch (StatusRuntimeException | IllegalArgumentException e) {
        Status.Code code = Status.fromThrowable(e).getCode();
        if (code == Status.Code.PERMISSION_DENIED || code == Status.Code.UNAUTHENTICATED) {
          LOG.warn("the fence command is not called: {}", e.getMessage());
        }
        LOG.debug("evictions are not handled now", e); // Tries again after the pause.
      } catch (InterruptedException e) {
        return;
      }
    }
  }

  private void look() throws InterruptedException {
    String endpoint = leadership.refusal(System.nanoTime()).getNotLeader().getLeaderEndpoint();
    SparePolicy.Plan plan = spares.due();
    if (endpoint.isEmpty() || plan == null && !command.isGiven()) {
      return;
    }
    ManagedChannel channel = dial(Endpoint.parse(endpoint));
    try {
      KvGrpc.KvBlockingStub kv = KvGrpc.newBlockingStub(channel);
      for (Unwritten each : List.copyOf(unwritten)) {
        replace(kv, each.called, each.value);
        unwritten.remove(each);
      }
      if (plan != null) {
        spares.carryOut(plan, kv);
      }
      if (leadership.isHere() && command.isGiven()) {
        for (KeyValue eviction : evictions(kv)) {
          handle(kv, eviction);
        }
      }
    } finally {
      channel.shutdownNow();
    }
  }

  private ManagedChannel dial(Endpoint leader) {
    NettyChannelBuilder builder = NettyChannelBuilder.forAddress(leader.host(), leader.port());
    return (tls == null ? builder.usePlaintext() : builder.sslContext(tls.toServers())).build();
  }

  private static List<KeyValue> evictions(KvGrpc.KvBlockingStub kv) {
    String end =
        PREFIX.substring(0, PREFIX.length() - 1) + (char) (PREFIX.charAt(PREFIX.length() - 1) + 1);
    return kv.withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS)
        .range(
            RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(PREFIX))
                .setRangeEnd(ByteString.copyFromUtf8(end))
                .build())
        .getKvsList();
  }

  private void handle(KvGrpc.KvBlockingStub kv, KeyValue eviction) throws InterruptedException {
    Eviction now = Eviction.parse(eviction);
    // The removal is in the log before the call: a node that still votes must not be stopped.
    if (now == null || !membership.get().retired().contains(now.node()) || now.isAnswered()) {
      return;
    }
    if (now.isCalled()) {
      long seen = seenNanos.computeIfAbsent(eviction.getModRevision(), _ -> System.nanoTime());
      if (System.nanoTime() - seen < SILENT_NANOS) {
        return;
      }
    }
    KeyValue called = replace(kv, eviction, now.called(self));
    if (called == null) {
      return; // Another leader was first.
    }
    Answer answer = command.call(now.node(), eviction.getCreateRevision(), now.reason());
    LOG.atInfo()
        .addKeyValue("node", now.node().value())
        .log("called the fence command for {}: {}", now.node(), answer);
    Unwritten result = new Unwritten(called, now.answered(answer));
    unwritten.add(result);
    replace(kv, called, result.value);
    unwritten.remove(result);
  }

  /**
   * Replaces the value of a pair. Returns the new version, or null if the pair was changed in the
   * meantime.
   */
  private static @Nullable KeyValue replace(
      KvGrpc.KvBlockingStub kv, KeyValue before, String value) {
    TxnResponse response =
        kv.withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS)
            .txn(
                TxnRequest.newBuilder()
                    .addCompares(
                        Compare.newBuilder()
                            .setKey(before.getKey())
                            .setTarget(Compare.Target.MOD_REVISION)
                            .setNumber(before.getModRevision()))
                    .addSuccess(
                        TxnOperation.newBuilder()
                            .setPut(
                                TxnPut.newBuilder()
                                    .setKey(before.getKey())
                                    .setValue(ByteString.copyFromUtf8(value))))
                    .build());
    return response.getSucceeded()
        ? before.toBuilder().setModRevision(response.getRevision()).build()
        : null;
  }
}
