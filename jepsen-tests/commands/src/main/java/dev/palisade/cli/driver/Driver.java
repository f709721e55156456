package dev.palisade.cli.driver;

import dev.palisade.cli.bench.BenchKeys;
import dev.palisade.cli.bench.ClosedLoop;
import dev.palisade.cli.bench.KeyFill;
import dev.palisade.cli.bench.Load;
import dev.palisade.cli.bench.LoadResult;
import dev.palisade.cli.bench.Workload;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.IntFunction;

/** Measures one system as a {@link DriverPlan} says, with {@link ClosedLoop}. */
public final class Driver {
  /** A cluster that has just been started may need this long until it serves. */
  private static final long PATIENCE_SECONDS = 60;

  /** After this long a driver reconnects, because the leader may have changed. */
  private static final long ATTEMPT_SECONDS = 5;

  private static final long PAUSE_MILLIS = 100;
  private static final int LONGEST_REASON = 60;

  private final DriverPlan plan;
  private final Workload workload;
  private final BenchKeys content;
  private final PrintStream out;
  private final Executor workers =
      Executors.newCachedThreadPool(Thread.ofPlatform().daemon().factory());

  private Driver(DriverPlan plan, Workload workload, PrintStream out) {
    this.plan = plan;
    this.workload = workload;
    this.content = new BenchKeys(plan.valueBytes(), new Random(1));
    this.out = out;
  }

  /**
   * Writes all keys, then warms up and measures one operation after the other.
   *
   * @param out gets one line for each measurement
   * @throws TimeoutException when the system never answers an operation
   */
  public static void run(DriverPlan plan, Workload workload, PrintStream out)
      throws InterruptedException, TimeoutException {
    new Driver(plan, workload, out).run();
  }

  /**
   * The main method of a driver's process: waits until the system serves, and runs the plan. Then
   * it measures once more for each line {@code OPERATION IN-FLIGHT} of its input, and exits.
   *
   * @param connect makes the workload
   */
  public static void main(DriverPlan plan, Connect connect) {
    try (Workload workload = serving(connect)) {
      Driver driver = new Driver(plan, workload, System.out);
      driver.run();
      BufferedReader orders =
          new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
      for (String order = orders.readLine(); order != null; order = orders.readLine()) {
        String[] words = order.split(" ", 2);
        driver.measure(Operation.valueOf(words[0]), Integer.parseInt(words[1]));
      }
    } catch (InterruptedException | TimeoutException | RuntimeException | IOException e) {
      String message = e.getMessage();
      System.err.println(message == null ? e.getClass().getSimpleName() : message);
      System.exit(1);
    }
    System.exit(0); // Clients may leave threads behind.
  }

  /** Makes a workload. */
  @FunctionalInterface
  public interface Connect {
    /** Connects to a cluster that may still be starting. */
    Workload connect() throws IOException, InterruptedException, TimeoutException;
  }

  private void run() throws InterruptedException, TimeoutException {
    KeyFill.run(workload, content, plan.keys(), Driver::reason);
    for (Operation operation : plan.operations()) {
      if (operation == Operation.update) {
        kubernetes().watch(plan.keys());
      }
      warmUp(operation);
      for (int inFlight : plan.levels(operation)) {
        measure(operation, inFlight);
      }
    }
  }

  private void measure(Operation operation, int inFlight)
      throws InterruptedException, TimeoutException {
    LoadResult result = loop(operation, inFlight, plan.seconds());
    out.println(Measurement.of(operation, result).json());
    out.flush();
    if (result.failed() > 0) {
      System.err.println(operation + ", " + inFlight + " in flight: " + result.errors());
    }
  }

  /** Half of the time at the highest level and half at the lowest, which run different code. */
  private void warmUp(Operation operation) throws InterruptedException, TimeoutException {
    int seconds = operation == Operation.put ? plan.putWarmUpSeconds() : plan.warmUpSeconds();
    int half = seconds / 2;
    if (seconds > 0) {
      loop(operation, Collections.max(plan.levels(operation)), seconds - half);
    }
    if (half > 0) {
      loop(operation, Collections.min(plan.levels(operation)), half);
    }
  }

  /**
   * A workload that has written the first key.
   *
   * @throws TimeoutException when the system does not serve in time
   */
  static Workload serving(Connect connect)
      throws IOException, InterruptedException, TimeoutException {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
    while (true) {
      Workload workload = connect.connect();
      Optional<String> problem = tryFor(ATTEMPT_SECONDS, workload);
      if (problem.isEmpty()) {
        return workload;
      }
      workload.close();
      if (System.nanoTime() - deadline >= 0) {
        throw new TimeoutException(
            "wrote no key within %d s; the last attempt said: %s"
                .formatted(PATIENCE_SECONDS, problem.get()));
      }
    }
  }

  /** Writes the first key until that succeeds; returns why it did not. */
  private static Optional<String> tryFor(long seconds, Workload workload)
      throws InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    while (true) {
      String problem;
      try {
        first(workload).get(seconds, TimeUnit.SECONDS);
        return Optional.empty();
      } catch (ExecutionException e) {
        problem = reason(e.getCause() == null ? e : e.getCause());
      } catch (TimeoutException e) {
        problem = "no answer within " + seconds + " s";
      }
      if (System.nanoTime() - deadline >= 0) {
        return Optional.of(problem);
      }
      Thread.sleep(PAUSE_MILLIS);
    }
  }

  private static CompletableFuture<?> first(Workload workload) {
    try {
      return workload.create(BenchKeys.key(0), new byte[] {0}).toCompletableFuture();
    } catch (RuntimeException refused) {
      return CompletableFuture.failedFuture(refused);
    }
  }

  private LoadResult loop(Operation operation, int inFlight, int seconds)
      throws InterruptedException, TimeoutException {
    IntFunction<CompletionStage<?>> start =
        slot -> {
          int number = ThreadLocalRandom.current().nextInt(plan.keys());
          byte[] key = BenchKeys.key(number);
          return switch (operation) {
            case put -> workload.put(key, content.value(number));
            case get -> workload.get(key);
            case update -> kubernetes().update(number, content.value(number));
            case list -> kubernetes().listPage(slot);
            case job, loop -> job(operation, "lock-" + slot, key, content.value(number));
            case queue -> job(operation, "lock", key, content.value(number));
          };
        };
    Load load = new Load(start, Driver::reason, Load.Progress.NONE);
    return ClosedLoop.run(inFlight, TimeUnit.SECONDS.toNanos(seconds), load);
  }

  private CompletionStage<?> job(Operation kind, String lock, byte[] key, byte[] value) {
    if (!(workload instanceof LockWork work)) {
      throw new IllegalArgumentException("this driver takes no locks");
    }
    CompletableFuture<String> done = new CompletableFuture<>();
    workers.execute(
        () -> {
          try {
            if (kind == Operation.loop) {
              work.jobOfLoop(lock, key, value);
            } else {
              work.job(lock, key, value);
            }
            done.complete(lock);
          } catch (Exception failure) {
            done.completeExceptionally(failure);
          }
        });
    return done;
  }

  private KubernetesWork kubernetes() {
    if (workload instanceof KubernetesWork work) {
      return work;
    }
    throw new IllegalArgumentException(
        "this driver can only put and get, not " + plan.operations());
  }

  /** The first line of what a failure says, without the key that it names. */
  static String reason(Throwable failure) {
    String message = String.valueOf(failure.getMessage()).strip();
    if (failure.getMessage() == null || message.isEmpty()) {
      return failure.getClass().getSimpleName();
    }
    String line = message.lines().findFirst().orElse(message).replaceFirst(" for /.*", "");
    return line.length() <= LONGEST_REASON ? line : line.substring(0, LONGEST_REASON) + "…";
  }
}
