package dev.palisade.kv.edge.admission;

import dev.palisade.kv.edge.OneNode;
import dev.palisade.kv.edge.TestClient;
import dev.palisade.proto.kv.OperationBatch;
import dev.palisade.proto.kv.Result;
import dev.palisade.proto.kv.ResultBatch;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.OptionsBuilder;

/**
 * Measures a put from the bytes of its request to those of its answer, when it is refused and when
 * it is applied. The node has no peers, and its log and state are in memory, so a real put costs
 * much more. Run by {@code -Dtest=RefusalBenchmark}, never with the other tests.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Warmup(iterations = 5, time = 2)
@Measurement(iterations = 5, time = 2)
@Fork(
    value = 1,
    jvmArgs = {"-Xmx1g", "-XX:+UseSerialGC", "--sun-misc-unsafe-memory-access=allow"})
public class RefusalBenchmark {
  private static final int BATCH = 64;

  @Param({"true", "false"})
  private boolean isRefused;

  private byte[] request = {};
  private @Nullable OneNode node;
  private @Nullable TestClient client;

  /** Starts a new node, because its log is never shortened. */
  @Setup(Level.Iteration)
  public void start() throws IOException {
    node = OneNode.leading(OneNode.settings(isRefused ? 1 : 20_000, 1));
    client = new TestClient(node);
    if (isRefused) {
      client.sendPuts(BATCH, 1); // It stays in flight, and takes all the room.
    }
    OperationBatch.Builder batch = OperationBatch.newBuilder();
    for (int i = 0; i < BATCH; i++) {
      batch.addOperations(TestClient.put(i, "key/" + i, "v".repeat(128)));
    }
    request = batch.build().toByteArray();
  }

  /** One batch of puts. */
  @Benchmark
  @OperationsPerInvocation(BATCH)
  public byte[] put() throws IOException {
    OneNode leader = Objects.requireNonNull(node, "started before");
    TestClient caller = Objects.requireNonNull(client, "started before");
    caller.stream.take(OperationBatch.parseFrom(request));
    if (isRefused) {
      leader.clientsTurn();
    } else {
      leader.settle();
    }
    Predicate<Result> isExpected = isRefused ? Result::hasError : Result::hasPut;
    if (caller.results.size() != BATCH || !isExpected.test(caller.results.getLast())) {
      throw new IllegalStateException("unexpected results: " + caller.results);
    }
    byte[] answer = ResultBatch.newBuilder().addAllResults(caller.results).build().toByteArray();
    caller.results.clear();
    return answer;
  }

  @Test
  void measure() throws RunnerException {
    new Runner(new OptionsBuilder().include(RefusalBenchmark.class.getSimpleName()).build()).run();
  }
}
