package dev.palisade.cli.compare;

import dev.palisade.checker.history.MalformedHistoryException;
import dev.palisade.checker.internal.json.JsonText;
import dev.palisade.cli.driver.DriverPlan;
import dev.palisade.cli.driver.Measurement;
import dev.palisade.cli.driver.Operation;
import dev.palisade.cli.rig.TiedProcesses;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Runs the process of a driver and reads its output. */
final class DriverRun implements AutoCloseable {
  /** For the start of a cluster and the writing of all keys. */
  private static final long PREPARATION_SECONDS = 300;

  /** A loop may wait this long for its last answers. */
  private static final long DRAIN_SECONDS = 20;

  /** Reads one line of a driver. */
  interface Parser<T> {
    T parse(String line) throws IOException;
  }

  private final Path log;
  private final Process driver;
  private final Thread atExit;
  private final Thread watchdog;

  /** Starts a driver, which is killed after this time. Its standard error goes into the folder. */
  DriverRun(List<String> command, long patienceSeconds, Path folder) throws IOException {
    log = folder.resolve(TiedProcesses.DRIVER_LOG);
    driver =
        new ProcessBuilder(command).directory(folder.toFile()).redirectError(log.toFile()).start();
    atExit = new Thread(driver::destroyForcibly, "end-driver");
    Runtime.getRuntime().addShutdownHook(atExit);
    watchdog = watchdog(driver, patienceSeconds);
  }

  /**
   * Runs a driver to its end.
   *
   * @param folder what the driver writes to standard error goes into a log there
   * @param seen receives each measurement at once
   * @throws IOException when the driver fails, with what it says
   */
  static List<Measurement> run(
      List<String> command, DriverPlan plan, Path folder, Consumer<Measurement> seen)
      throws IOException, InterruptedException {
    return run(command, patienceSeconds(plan), folder, DriverRun::parse, seen);
  }

  /** The same for a driver that prints other results, and is killed after this time. */
  static <T> List<T> run(
      List<String> command, long patienceSeconds, Path folder, Parser<T> parser, Consumer<T> seen)
      throws IOException, InterruptedException {
    try (DriverRun run = new DriverRun(command, patienceSeconds, folder)) {
      run.driver.getOutputStream().close();
      List<T> measurements = new ArrayList<>();
      for (String line = run.nextLine(); line != null; line = run.nextLine()) {
        T measurement = parser.parse(line);
        seen.accept(measurement);
        measurements.add(measurement);
      }
      return measurements;
    }
  }

  /** Waits for the driver's next measurement. */
  Measurement next() throws IOException, InterruptedException {
    String line = nextLine();
    if (line == null) {
      throw new IOException("its driver ended early");
    }
    return parse(line);
  }

  /** Lets a driver that has finished its plan measure once more. */
  Measurement measure(Operation operation, int inFlight) throws IOException, InterruptedException {
    driver.outputWriter().append(operation + " " + inFlight + "\n").flush();
    return next();
  }

  /** Null if the driver has ended well. */
  private @Nullable String nextLine() throws IOException, InterruptedException {
    BufferedReader lines = driver.inputReader();
    for (String line = lines.readLine(); line != null; line = lines.readLine()) {
      if (line.startsWith("{")) { // Libraries may print whatever they like.
        return line;
      }
    }
    int exitCode = driver.waitFor();
    if (exitCode != 0) {
      throw new IOException("its driver failed: " + lastLine(log, exitCode));
    }
    return null;
  }

  @Override
  public void close() {
    driver.destroyForcibly().onExit().join();
    watchdog.interrupt();
    forget(atExit);
  }

  /**
   * The measurement that a driver printed.
   *
   * @throws IOException if the line is not a measurement
   */
  static Measurement parse(String line) throws IOException {
    try {
      if (JsonText.parse(line, 1) instanceof Map<?, ?> fields) {
        return new Measurement(
            Operation.valueOf(String.valueOf(fields.get("operation"))),
            (int) number(fields, "in_flight"),
            number(fields, "ops_per_second"),
            number(fields, "p50_ms"),
            number(fields, "p99_ms"),
            number(fields, "p999_ms"),
            (long) number(fields, "errors"));
      }
      throw new IOException("a driver printed an invalid measurement: " + line);
    } catch (MalformedHistoryException | IllegalArgumentException e) {
      throw new IOException(
          "a driver printed an invalid measurement (" + e.getMessage() + "): " + line, e);
    }
  }

  private static double number(Map<?, ?> fields, String name) {
    if (fields.get(name) instanceof Number number) {
      return number.doubleValue();
    }
    throw new IllegalArgumentException("'" + name + "' is " + fields.get(name) + ", not a number");
  }

  static long patienceSeconds(DriverPlan plan) {
    long level = plan.seconds() + DRAIN_SECONDS;
    long operation = plan.warmUpSeconds() + DRAIN_SECONDS + level * plan.inFlight().size();
    return PREPARATION_SECONDS + plan.putWarmUpSeconds() + operation * plan.operations().size();
  }

  private static Thread watchdog(Process driver, long seconds) {
    return Thread.ofPlatform()
        .daemon()
        .name("driver-watchdog")
        .start(
            () -> {
              try {
                if (!driver.waitFor(seconds, TimeUnit.SECONDS)) {
                  driver.destroyForcibly();
                }
              } catch (InterruptedException over) {
                Thread.currentThread().interrupt();
              }
            });
  }

  private static String lastLine(Path log, int exitCode) throws IOException {
    List<String> lines =
        new String(Files.readAllBytes(log), StandardCharsets.UTF_8)
            .lines()
            .filter(line -> !line.isBlank() && !line.startsWith("WARNING"))
            .toList();
    return lines.isEmpty() ? "it ended with exit code " + exitCode : lines.getLast().strip();
  }

  private static void forget(Thread hook) {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException exiting) {
      return; // The hook runs anyway and finds nothing to do.
    }
  }
}
