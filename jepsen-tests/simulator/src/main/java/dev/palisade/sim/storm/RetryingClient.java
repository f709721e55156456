package dev.palisade.sim.storm;

import dev.palisade.client.internal.engine.OperationStream;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.OperationBatch;
import dev.palisade.proto.kv.Result;
import dev.palisade.proto.kv.ResultBatch;
import dev.palisade.sim.client.SimStreams;
import dev.palisade.sim.world.Rng;
import dev.palisade.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A client that speaks the protocol but behaves badly under load: {@link ClientKind#GRPC} or {@link
 * ClientKind#NAIVE}. Not thread-safe.
 */
final class RetryingClient implements StormClient {
  private static final int THREADS = 100;
  private static final int MOST_ATTEMPTS = 5;
  private static final long FIRST_PAUSE_NANOS = 20_000_000;
  private static final long NAIVE_PAUSE_NANOS = 50_000_000;
  private static final long RECONNECT_NANOS = 20_000_000;

  /** One call of the user. */
  private static final class Pending {
    final Request request;
    final Consumer<Result> succeeded;
    final long beganNanos;
    int attempts;
    long id;

    Pending(Request request, Consumer<Result> succeeded, long beganNanos) {
      this.request = request;
      this.succeeded = succeeded;
      this.beganNanos = beganNanos;
    }
  }

  private final World world;
  private final Rng rng;
  private final SimStreams streams;
  private final boolean isNaive;
  private final TreeMap<Long, Pending> sent = new TreeMap<>();
  private final List<Pending> toSend = new ArrayList<>();
  private @Nullable OperationStream stream;
  private boolean isOpen;
  private int node;
  private long lastId;
  private int busy;
  private long retries;

  RetryingClient(World world, Rng rng, ClientKind kind) {
    this.world = world;
    this.rng = rng;
    streams = SimStreams.ofOtherLanguage(world, rng);
    isNaive = kind == ClientKind.NAIVE;
  }

  @Override
  public void call(Request request, Consumer<Result> succeeded) {
    if (!isNaive || busy < THREADS) {
      busy++;
      toSend.add(new Pending(request, succeeded, world.scheduler().nowNanos()));
    }
  }

  @Override
  public void flush() {
    if (stream == null) {
      connect(world.nodes().get(node).endpoint());
    }
    OperationStream current = stream;
    if (!isOpen || current == null || toSend.isEmpty()) {
      return;
    }
    OperationBatch.Builder batch = OperationBatch.newBuilder().setRedirect(true);
    for (Pending call : toSend) {
      call.id = ++lastId;
      call.attempts++;
      long leftNanos = call.beganNanos + Calls.PATIENCE_NANOS - world.scheduler().nowNanos();
      long timeoutMillis = (isNaive ? Calls.PATIENCE_NANOS : leftNanos) / 1_000_000;
      Operation.Builder operation =
          Operation.newBuilder().setId(call.id).setTimeoutMillis((int) Math.max(1, timeoutMillis));
      call.request.fill(operation);
      batch.addOperations(operation);
      sent.put(call.id, call);
      long id = call.id;
      world.scheduler().after(timeoutMillis * 1_000_000, () -> timeOut(id));
    }
    toSend.clear();
    current.send(batch.build());
  }

  @Override
  public long retries() {
    return retries;
  }

  private void timeOut(long id) {
    Pending late = sent.remove(id);
    if (late != null) {
      failed(late, 0);
    }
  }

  /** An attempt failed; another one follows, unless the user has given up. */
  private void failed(Pending call, long pushbackMillis) {
    if (isNaive) {
      repeatAfter(call, NAIVE_PAUSE_NANOS);
      return;
    }
    long pause =
        Math.max(
            pushbackMillis * 1_000_000,
            rng.between(0, FIRST_PAUSE_NANOS << Math.min(call.attempts, 5)));
    long now = world.scheduler().nowNanos();
    if (call.attempts < MOST_ATTEMPTS && now + pause < call.beganNanos + Calls.PATIENCE_NANOS) {
      repeatAfter(call, pause);
    } else {
      busy--;
    }
  }

  private void repeatAfter(Pending call, long pauseNanos) {
    retries++;
    world
        .scheduler()
        .after(
            pauseNanos,
            () -> {
              toSend.add(call);
              flush();
            });
  }

  private void connect(String endpoint) {
    OperationStream opened = streams.create(endpoint);
    stream = opened;
    isOpen = false;
    opened.start(
        new OperationStream.Listener() {
          @Override
          public void ready() {
            if (stream == opened && !isOpen) {
              isOpen = true;
              flush();
            }
          }

          @Override
          public void received(ResultBatch results) {
            results.getResultsList().forEach(RetryingClient.this::received);
          }

          @Override
          public void ended(String reason) {
            if (stream == opened) {
              node = (node + 1) % world.nodes().size();
              reconnect();
            }
          }
        });
  }

  private void received(Result result) {
    Pending call = sent.remove(result.getId());
    if (call == null) {
      return;
    }
    Error error = result.getError();
    if (!result.hasError()) {
      busy--;
      call.succeeded.accept(result);
      return;
    }
    if (error.getCode() == ErrorCode.NOT_LEADER) {
      int leader = error.getNotLeader().getLeader();
      int next = leader > 0 ? leader - 1 : (node + 1) % world.nodes().size();
      if (next != node && isOpen) {
        node = next;
        reconnect();
      }
    }
    failed(call, error.getOverloaded().getRetryAfterMillis());
  }

  private void reconnect() {
    OperationStream old = stream;
    stream = null;
    isOpen = false;
    if (old != null) {
      old.halfClose();
    }
    world
        .scheduler()
        .after(
            RECONNECT_NANOS,
            () -> {
              if (stream == null) {
                flush();
              }
            });
  }
}
