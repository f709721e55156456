package dev.palisade.cli.storm;

import dev.palisade.cli.bench.ClosedLoop;
import dev.palisade.cli.bench.Load;
import dev.palisade.cli.bench.OpenLoop;
import dev.palisade.cli.rig.PlainCall;
import dev.palisade.cli.rig.PlainNodes;
import dev.palisade.cli.rig.Protocol;
import dev.palisade.sim.storm.ClientKind;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** What the clients of a drill do. Thread-safe. */
final class StormLoad implements AutoCloseable {
  private static final int IN_FLIGHT = 256;
  private static final int TICKS_PER_SECOND = 200;
  private static final int READERS = 8;
  private static final int RANGES = 64;
  private static final int KEYS_OF_RANGE = 5_000;
  private static final long LONG_CALL_NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final CompletionStage<?> STARTED = CompletableFuture.completedFuture(null);

  private final Protocol protocol;
  private final List<String> endpoints;
  private final Users users;

  StormLoad(Protocol protocol, List<String> endpoints, ClientKind kind) {
    this.protocol = protocol;
    this.endpoints = endpoints;
    users = new Users(kind, protocol, endpoints);
  }

  /** How many puts per second the cluster can answer. */
  double capacity(long nanos) throws InterruptedException, TimeoutException {
    return ClosedLoop.run(IN_FLIGHT, nanos, load(_ -> users.put())).operationsPerSecond();
  }

  /** Makes both kinds of load, so that all JVMs have compiled their code for both. */
  void warmUp(long nanos) throws InterruptedException, TimeoutException {
    double capacity = capacity(nanos / 2);
    users(Math.max(1, (int) capacity), nanos / 2, new Goodput(() -> 0, 0));
  }

  /** The 99th percentile of puts that are made one after the other. */
  double unloadedP99Millis(long nanos) throws InterruptedException, TimeoutException {
    return ClosedLoop.run(1, nanos, load(_ -> users.put())).millisAt(99);
  }

  /** Makes puts at a fixed rate, however long the answers take. */
  void users(int perSecond, long nanos, Goodput goodput)
      throws InterruptedException, TimeoutException {
    open(
        perSecond,
        nanos,
        _ -> {
          long began = goodput.began(1);
          var unused =
              users
                  .put()
                  .handle(
                      (_, failure) -> {
                        if (failure == null) {
                          goodput.answered(began);
                        }
                        return began; // Unlike thenRun, this makes no further exception of a
                        // failure.
                      });
        });
  }

  /** Sends puts to a node of Palisade, and ignores the answers. */
  void flood(String endpoint, int perSecond, long nanos, Goodput goodput)
      throws InterruptedException, TimeoutException {
    try (Flood flood = new Flood(endpoint, users::request)) {
      open(
          Math.max(1, perSecond / Flood.PUTS_OF_BATCH),
          nanos,
          number -> goodput.began(flood.send(number) ? Flood.PUTS_OF_BATCH : 0));
    }
  }

  /** Reads as many large ranges as possible, and returns their number. */
  long ranges(long nanos) throws InterruptedException {
    return repeat(protocol.range(KEYS_OF_RANGE), READERS, RANGES, nanos);
  }

  /** Opens as many sessions as possible, never uses them, and returns their number. */
  long sessions(long nanos) throws InterruptedException {
    return repeat(protocol.shortSession(), 1, IN_FLIGHT, nanos);
  }

  private long repeat(PlainCall<?> call, int connections, int inFlight, long nanos)
      throws InterruptedException {
    List<PlainNodes> clients =
        Stream.generate(() -> new PlainNodes(endpoints, false)).limit(connections).toList();
    AtomicLong answered = new AtomicLong();
    try {
      for (int i = 0; i < inFlight; i++) {
        untilClosed(clients.get(i % connections), call, answered);
      }
      TimeUnit.NANOSECONDS.sleep(nanos);
      return answered.get();
    } finally {
      clients.forEach(PlainNodes::close);
    }
  }

  private static void untilClosed(PlainNodes client, PlainCall<?> call, AtomicLong answered) {
    var unused =
        client
            .untilItSucceeds(call, LONG_CALL_NANOS)
            .thenRun(answered::incrementAndGet)
            .thenRun(() -> untilClosed(client, call, answered));
  }

  /**
   * Starts the calls of every 5 ms together, because a wake-up for each would take the processors
   * from the nodes. It leaves out those that it is too slow to start in time, so it ends on time.
   */
  static void open(int perSecond, long nanos, IntConsumer call)
      throws InterruptedException, TimeoutException {
    long began = System.nanoTime();
    OpenLoop.run(
        TICKS_PER_SECOND,
        nanos,
        load(
            tick -> {
              long due = began + TimeUnit.SECONDS.toNanos(tick) / TICKS_PER_SECOND;
              if (System.nanoTime() - due < Goodput.PATIENCE_NANOS) {
                IntStream.range(callsBefore(tick, perSecond), callsBefore(tick + 1, perSecond))
                    .forEach(call);
              }
              return STARTED; // The next call does not wait for the answer.
            }));
  }

  private static int callsBefore(int tick, int perSecond) {
    return (int) ((long) tick * perSecond / TICKS_PER_SECOND);
  }

  private static Load load(IntFunction<CompletionStage<?>> operation) {
    return new Load(operation, failure -> failure.getClass().getSimpleName(), Load.Progress.NONE);
  }

  @Override
  public void close() {
    users.close();
  }
}
