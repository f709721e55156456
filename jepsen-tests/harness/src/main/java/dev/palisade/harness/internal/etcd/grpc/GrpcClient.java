package dev.palisade.harness.internal.etcd.grpc;

import dev.palisade.checker.history.OpType;
import dev.palisade.harness.client.Client;
import dev.palisade.harness.client.Completion;
import dev.palisade.harness.client.Operation;
import dev.palisade.harness.client.UnknownOutcome;
import dev.palisade.harness.internal.revision.RevisionChecks;
import dev.palisade.proto.etcd.KVGrpc;
import dev.palisade.proto.etcd.PutRequest;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Runs the operations of one worker, and decides their outcomes. Each call adds its request to the
 * fields before it sends it, then adds the answer, and returns whether it took effect.
 */
final class GrpcClient implements Client {
  private final Nodes nodes;
  private final Keys keys;
  private final ResumingWatch history;
  private final LeaseCalls lease;
  private final KeyCalls store;
  private final LockCalls locks;

  GrpcClient(Nodes nodes, Keys keys, ResumingWatch history, CompactionLimit compactionLimit) {
    this.nodes = nodes;
    this.keys = keys;
    this.history = history;
    lease = new LeaseCalls(nodes);
    store = new KeyCalls(nodes, keys, compactionLimit);
    locks = new LockCalls(nodes, keys, lease, store);
  }

  /** Waits until the store serves, and starts to record its history. */
  @Override
  public void setup() {
    store.get(RevisionChecks.END_KEY, new HashMap<>());
    history.connect();
  }

  @Override
  public Completion invoke(Operation operation) throws UnknownOutcome {
    Map<String, Object> fields = new LinkedHashMap<>();
    try {
      return new Completion(run(operation, fields) ? OpType.OK : OpType.FAIL, fields, Map.of());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new UnknownOutcome("interrupted", fields, e);
    } catch (StatusRuntimeException e) {
      // gRPC's text for a deadline is long, and differs from call to call.
      String error =
          e.getStatus().getCode() == Status.Code.DEADLINE_EXCEEDED
              ? "deadline exceeded"
              : String.valueOf(e.getMessage());
      if (!hadNoEffect(operation.f(), e)) {
        throw new UnknownOutcome(error, fields, e);
      }
      if (Nodes.says(e, LeaseCalls.NOT_FOUND)) {
        lease.ended(fields);
      }
      return Completion.fail(fields, error);
    }
  }

  private boolean run(Operation operation, Map<String, Object> fields) throws InterruptedException {
    String key = Objects.toString(operation.key(), "");
    long number = operation.value() instanceof Long value ? value : 0;
    String data = Long.toString(number);
    return switch (operation.f()) {
      case "record" -> history.take(0, fields);
      case "catch-up" -> catchUp(fields);
      case "grant" -> lease.grant(number, fields);
      case "renew" -> lease.renew(fields);
      case "revoke" -> lease.revoke(fields);
      case "put" -> store.put(key, data, key.startsWith("events/") ? lease.id() : 0, fields);
      case "delete" -> store.delete(key, fields);
      case "get" -> store.get(key, fields);
      case "list" ->
          store.list(
              key,
              number(operation, 0),
              number(operation, 1),
              operation.list().contains(true),
              fields);
      case "watch" -> store.watch(key, number, fields);
      case "compact" -> store.compact(number, fields);
      case "lock" -> locks.lock(key, Duration.ofMillis(number(operation, 1)), fields);
      case "write" -> locks.write(key + "-state", data, fields);
      case "unlock" -> locks.unlock(fields);
      case "campaign" ->
          locks.campaign(
              key,
              Long.toString(number(operation, 0)),
              Duration.ofMillis(number(operation, 1)),
              fields);
      case "proclaim" -> locks.proclaim(data, fields);
      case "resign" -> locks.resign(fields);
      case "leader" -> locks.leader(key, fields);
      case "observe" -> locks.observe(key, fields);
      default -> throw new IllegalArgumentException("unknown etcd operation " + operation.f());
    };
  }

  private static long number(Operation operation, int index) {
    return (Long) operation.list().get(index);
  }

  private boolean catchUp(Map<String, Object> fields) throws InterruptedException {
    PutRequest put = PutRequest.newBuilder().setKey(keys.onWire(RevisionChecks.END_KEY)).build();
    long revision = nodes.call(KVGrpc.getPutMethod(), put).getHeader().getRevision();
    fields.put("revision", revision);
    return history.take(revision, fields);
  }

  static boolean hadNoEffect(String function, StatusRuntimeException error) {
    return switch (function) {
      case "get", "list", "leader" -> true;
      // They have several steps, and may have joined the queue before any error.
      case "lock", "campaign" -> false;
      // Their failure tells the workload that the lease is gone.
      case "renew", "revoke" -> Nodes.says(error, LeaseCalls.NOT_FOUND);
      default ->
          error.getCause() instanceof ConnectException
              || Stream.of(
                      LeaseCalls.NOT_FOUND,
                      KeyCalls.COMPACTED,
                      "etcdserver: no leader",
                      "too many requests")
                  .anyMatch(text -> Nodes.says(error, text));
    };
  }

  /** The worker gets this client again, and {@link GrpcClients} closes the connections. */
  @Override
  public void close() {}
}
