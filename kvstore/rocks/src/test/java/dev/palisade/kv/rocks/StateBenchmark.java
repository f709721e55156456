package dev.palisade.kv.rocks;

import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.codec.RequestCodec;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Command.KeyRange;
import dev.palisade.kv.state.command.Condition;
import dev.palisade.kv.state.command.Dialect;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Query;
import dev.palisade.kv.state.command.Query.At;
import dev.palisade.kv.state.command.RangeQuery;
import dev.palisade.kv.state.command.RangeQuery.Shape;
import dev.palisade.kv.state.command.Request;
import dev.palisade.kv.state.command.Step;
import dev.palisade.kv.state.store.Store.Direction;
import dev.palisade.raft.Entry;
import dev.palisade.raft.EntryId;
import dev.palisade.raft.EntryKind;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.OptionsBuilder;

/**
 * Measures reads, retries of a session, and the encoding of a put, with 100,000 keys with values of
 * 128 bytes in RocksDB. Run by {@code -Dtest=StateBenchmark}, never with the other tests; {@code
 * ApplyBenchmark} measures puts.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Warmup(iterations = 3, time = 3)
@Measurement(iterations = 5, time = 3)
@Fork(
    value = 1,
    jvmArgs = {
      "-Xmx192m",
      "-XX:+UseSerialGC",
      "--enable-native-access=ALL-UNNAMED",
      "--sun-misc-unsafe-memory-access=allow"
    })
public class StateBenchmark {
  private static final int KEYS = 100_000;
  private static final int HOT_KEYS = 1_000;
  private static final int BATCH = 64;
  private static final int RANGE = 100;
  private static final long SESSION = 1;

  private final SplittableRandom random = new SplittableRandom(1);
  private final byte[] value = new byte[128];
  private final Request put = new Request(new Request.Once(SESSION, 7, 1), put(7));
  private Path folder = Path.of("");
  private @Nullable RocksStore store;
  private @Nullable KvStateMachine machine;
  private long index;

  /** Fills the store. */
  @Setup
  public void fill() throws IOException {
    folder = Files.createTempDirectory("state");
    RocksStore opened = new RocksStore(folder.resolve("state"));
    store = opened;
    machine = new KvStateMachine(opened);
    apply(List.of(entry(new Request(null, new Command.OpenSession(86_400_000)))));
    for (int key = 0; key < KEYS; key += BATCH) {
      List<Entry> batch = new ArrayList<>();
      for (int i = key; i < Math.min(KEYS, key + BATCH); i++) {
        batch.add(entry(new Request(null, put(i))));
      }
      apply(batch);
    }
    apply(repeats()); // For the first time.
  }

  /** Ends. */
  @TearDown
  public void remove() throws IOException {
    Objects.requireNonNull(store, "filled before").close();
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }

  /** One of a few keys. */
  @Benchmark
  public Query.Answer getOfAFewKeys() {
    return machine().read(new Query.Get(name(random.nextInt(HOT_KEYS)), new At.Newest()));
  }

  /** One of all keys. */
  @Benchmark
  public Query.Answer getOfAllKeys() {
    return machine().read(new Query.Get(name(random.nextInt(KEYS)), new At.Newest()));
  }

  /** A hundred pairs that follow one another. */
  @Benchmark
  public Query.Answer rangeOfAHundred() {
    KeyRange range = new KeyRange(name(random.nextInt(KEYS - RANGE)), null);
    RangeQuery query = new RangeQuery(range, RANGE, Direction.ASCENDING, Shape.PAIRS);
    return machine().read(new Query.Range(query, new At.Newest()));
  }

  /** The newest version of a key, as the applier looks it up for a put or a comparison. */
  @Benchmark
  @OperationsPerInvocation(BATCH)
  public List<Outcome> latestVersions() {
    List<Condition> exist = new ArrayList<>(BATCH);
    for (int i = 0; i < BATCH; i++) {
      byte[] key = name(random.nextInt(KEYS));
      exist.add(
          new Condition.Number(
              KeyRange.ofKey(key), Condition.Operator.GREATER, Condition.Field.VERSION, 0));
    }
    Command txn =
        new Command.Txn(new Step.Choice(exist, List.of(), List.of()), List.of(), Dialect.FLAT);
    return apply(List.of(entry(new Request(null, txn))));
  }

  /** A put that was applied before: its answer is looked up. */
  @Benchmark
  @OperationsPerInvocation(BATCH)
  public List<Outcome> repeatedPuts() {
    return apply(repeats());
  }

  /** The request of a client, as the log stores it. */
  @Benchmark
  public ByteBuffer encode() {
    return RequestCodec.encode(put);
  }

  private List<Entry> repeats() {
    List<Entry> batch = new ArrayList<>(BATCH);
    for (int i = 1; i <= BATCH; i++) {
      batch.add(entry(new Request(new Request.Once(SESSION, i, 1), put(i))));
    }
    return batch;
  }

  private KvStateMachine machine() {
    return Objects.requireNonNull(machine, "filled before");
  }

  private List<Outcome> apply(List<Entry> batch) {
    return machine().apply(batch);
  }

  private Command put(int key) {
    return new Command.Put(name(key), value, List.of(), false);
  }

  private static byte[] name(int key) {
    byte[] name = "key/00000000".getBytes(StandardCharsets.US_ASCII);
    for (int at = name.length - 1, rest = key; rest > 0; at--, rest /= 10) {
      name[at] = (byte) ('0' + rest % 10);
    }
    return name;
  }

  private Entry entry(Request request) {
    index++;
    return new Entry(new EntryId(index, 1), EntryKind.COMMAND, index, RequestCodec.encode(request));
  }

  @Test
  void measure() throws RunnerException {
    new Runner(new OptionsBuilder().include(StateBenchmark.class.getSimpleName()).build()).run();
  }
}
