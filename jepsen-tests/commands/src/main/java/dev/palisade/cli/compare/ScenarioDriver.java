package dev.palisade.cli.compare;

import dev.palisade.cli.base.Logging;
import dev.palisade.cli.bench.BenchKeys;
import dev.palisade.cli.bench.ClosedLoop;
import dev.palisade.cli.bench.Load;
import dev.palisade.cli.bench.LoadResult;
import dev.palisade.cli.driver.DriverPlan;
import dev.palisade.cli.local.ServerProgram;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;

/**
 * Makes the calls of a {@link Scenario}, and prints a line for each {@link Figure}. It is a new
 * process in each turn, so that no system meets a warmer client.
 */
final class ScenarioDriver {
  static final String COLD = "cold";
  static final String LARGE = "large";
  private static final int KEYS_IN_A_TRANSACTION = 100;
  private static final int TRANSACTIONS_IN_FLIGHT = 6;

  private final SpreadEtcdClient client;
  private final DriverPlan plan;
  private final BenchKeys content;
  private long failedCalls;

  private ScenarioDriver(SpreadEtcdClient client, DriverPlan plan) {
    this.client = client;
    this.plan = plan;
    content = new BenchKeys(plan.valueBytes(), new Random(1));
  }

  static List<String> command(String scenario, List<String> endpoints, DriverPlan plan)
      throws IOException {
    List<String> command = new ArrayList<>(ServerProgram.loading(ScenarioDriver.class));
    command.addAll(List.of(scenario, String.join(",", endpoints)));
    command.addAll(plan.words());
    return command;
  }

  /** Takes the arguments of {@link #command}, and ends the process. */
  public static void main(String[] args) {
    Logging.silence();
    try (SpreadEtcdClient client = new SpreadEtcdClient(List.of(args[1].split(",")))) {
      ScenarioDriver driver =
          new ScenarioDriver(client, DriverPlan.of(List.of(args).subList(2, args.length)));
      if (args[0].equals(COLD)) {
        driver.coldStart();
      } else {
        driver.largeStore();
      }
      print(new Figure(Figure.FAILED_CALLS, "calls that failed", (double) driver.failedCalls));
    } catch (InterruptedException | TimeoutException | RuntimeException e) {
      System.err.println(e.getMessage());
      System.exit(1);
    }
    System.exit(0);
  }

  /** The plan has a level for each interval. One loop spans all, so slow puts stretch none. */
  private void coldStart() throws InterruptedException, TimeoutException {
    int intervals = plan.inFlight().size();
    AtomicIntegerArray puts = new AtomicIntegerArray(intervals);
    long start = System.nanoTime();
    Runnable count =
        () -> {
          long interval =
              TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - start) / plan.seconds();
          if (interval < intervals) {
            puts.incrementAndGet((int) interval);
          }
        };
    rate(
        intervals * plan.seconds(),
        key -> client.put(BenchKeys.key(key), content.value(key)).thenRun(count));
    for (int i = 0; i < intervals; i++) {
      int to = (i + 1) * plan.seconds();
      String title = "puts a second, " + i * plan.seconds() + " to " + to + " s";
      print(
          new Figure("puts_per_second_until_" + to, title, (double) puts.get(i) / plan.seconds()));
    }
  }

  private void largeStore() throws InterruptedException, TimeoutException {
    timeAllKeys("fill", "fill", this::fill);
    timeAllKeys("count", "the first count", client::count);
    client.watch(plan.keys());
    long before = client.revision();
    printRate("updates", key -> client.update(key, content.value(key)));
    long after = client.revision();
    long start = System.nanoTime();
    long events = client.catchUp(before, after);
    print(
        new Figure(
            "events_per_second",
            "a watch catches up, events a second",
            events * 1e9 / (System.nanoTime() - start)));
    printRate("gets", key -> client.get(BenchKeys.key(key)));
    timeAllKeys("list", "list in pages of 10,000", () -> client.list(after));
    timeAllKeys("old_list", "list again, as before the updates", () -> client.list(before));
  }

  private long fill() {
    Queue<CompletableFuture<?>> open = new ArrayDeque<>();
    for (int from = 0; from < plan.keys(); from += KEYS_IN_A_TRANSACTION) {
      if (open.size() == TRANSACTIONS_IN_FLIGHT) {
        open.remove().join();
      }
      open.add(client.putAll(from, Math.min(plan.keys(), from + KEYS_IN_A_TRANSACTION), content));
    }
    open.forEach(CompletableFuture::join);
    return plan.keys();
  }

  /** Times a step that returns how many keys it met. A fast but wrong answer must not count. */
  private void timeAllKeys(String field, String title, LongSupplier step) {
    long start = System.nanoTime();
    long keys = step.getAsLong();
    if (keys != plan.keys()) {
      throw new IllegalStateException("%s: got %d of %d keys".formatted(title, keys, plan.keys()));
    }
    print(Figure.secondsSince(start, field, title));
  }

  private void printRate(String calls, IntFunction<CompletionStage<?>> call)
      throws InterruptedException, TimeoutException {
    rate(plan.warmUpSeconds(), call);
    print(new Figure(calls + "_per_second", calls + " a second", rate(plan.seconds(), call)));
  }

  /** Runs a closed loop of calls, each with the number of a random key. */
  private double rate(int seconds, IntFunction<CompletionStage<?>> call)
      throws InterruptedException, TimeoutException {
    Load load =
        new Load(
            _ -> call.apply(ThreadLocalRandom.current().nextInt(plan.keys())),
            _ -> "failed",
            Load.Progress.NONE);
    LoadResult result =
        ClosedLoop.run(plan.inFlight().getFirst(), TimeUnit.SECONDS.toNanos(seconds), load);
    failedCalls += result.failed();
    return result.operationsPerSecond();
  }

  private static void print(Figure figure) {
    System.out.println(figure.json());
  }
}
