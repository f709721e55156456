package dev.palisade.cli.storm;

import com.google.protobuf.UnsafeByteOperations;
import dev.palisade.cli.bench.BenchKeys;
import dev.palisade.cli.bench.Workload;
import dev.palisade.cli.load.ClientWorkload;
import dev.palisade.cli.rig.PlainCall;
import dev.palisade.cli.rig.PlainNodes;
import dev.palisade.cli.rig.Protocol;
import dev.palisade.proto.kv.PutRequest;
import dev.palisade.sim.storm.ClientKind;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Makes puts in the way of a {@link ClientKind}. Thread-safe. */
final class Users implements AutoCloseable {
  private static final int KEYS = 10_000;
  private static final int VALUE_BYTES = 100;

  /** Of plain clients. While all wait for answers, further calls fail at once. */
  private static final int THREADS = 1_000;

  private static final CompletionStage<?> ALL_BUSY =
      CompletableFuture.failedStage(new TimeoutException("all threads wait for answers"));

  private final ClientKind kind;
  private final Protocol protocol;
  private final PlainNodes nodes;
  private final @Nullable Workload ours;
  private final Semaphore threads = new Semaphore(THREADS);
  private final BenchKeys keys = new BenchKeys(VALUE_BYTES, ThreadLocalRandom.current());

  Users(ClientKind kind, Protocol protocol, List<String> endpoints) {
    this.kind = kind;
    this.protocol = protocol;
    nodes = new PlainNodes(endpoints, kind == ClientKind.GRPC);
    Duration patience = Duration.ofNanos(Goodput.PATIENCE_NANOS);
    ours = kind == ClientKind.OURS ? new ClientWorkload(endpoints, patience) : null;
  }

  /** Starts the put of a random key. */
  CompletionStage<?> put() {
    int number = ThreadLocalRandom.current().nextInt(KEYS);
    if (ours != null) {
      return ours.put(BenchKeys.key(number), keys.value(number));
    }
    if (!threads.tryAcquire()) {
      return ALL_BUSY;
    }
    PutRequest put = request(number);
    PlainCall<?> call = protocol.put(put.getKey(), put.getValue());
    CompletableFuture<?> answer =
        kind == ClientKind.NAIVE
            ? nodes.untilItSucceeds(call, Goodput.PATIENCE_NANOS)
            : nodes.call(call, Goodput.PATIENCE_NANOS);
    return answer.whenComplete((_, _) -> threads.release());
  }

  /** The put of the key with this number. */
  PutRequest request(int number) {
    return PutRequest.newBuilder()
        .setKey(UnsafeByteOperations.unsafeWrap(BenchKeys.key(number)))
        .setValue(UnsafeByteOperations.unsafeWrap(keys.value(number)))
        .build();
  }

  @Override
  public void close() {
    nodes.close();
    if (ours != null) {
      ours.close();
    }
  }
}
