package dev.palisade.cli.compare;

import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.Connection;
import dev.palisade.cli.base.Logging;
import dev.palisade.cli.bench.Workload;
import dev.palisade.cli.driver.Driver;
import dev.palisade.cli.driver.DriverPlan;
import dev.palisade.cli.load.ClientWorkload;
import dev.palisade.cli.load.UnaryWorkload;
import dev.palisade.cli.local.ServerProgram;
import dev.palisade.cli.rig.EtcdWorkload;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Drives Palisade, etcd or the echo, in a separate process, like the drivers of other systems:
 * {@code LoadDriver client|jobs|unary|etcd|spread|echo HOST:PORT,… PLAN}.
 */
final class LoadDriver {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private static final long PATIENCE_SECONDS = 60;
  private static final long PAUSE_MILLIS = 100;

  private LoadDriver() {}

  /** Its command line, without the plan. */
  static List<String> command(String kind, List<String> endpoints) throws IOException {
    List<String> command = new ArrayList<>(ServerProgram.loading(LoadDriver.class));
    command.add(kind);
    command.add(String.join(",", endpoints));

    return command;
  }

  /** Ends the process. */
  public static void main(String[] args) {
    Logging.silence();
    List<String> words = List.of(args);
    List<String> endpoints = List.of(words.get(1).split(","));
    Driver.main(
        DriverPlan.of(words.subList(2, words.size())), () -> workload(words.getFirst(), endpoints));
  }

  private static Workload workload(String kind, List<String> endpoints)
      throws InterruptedException {
    return switch (kind) {
      case "client" -> new ClientWorkload(endpoints, TIMEOUT);
      case "jobs" ->
          new ClientJobs(Connection.builder(endpoints, TIMEOUT, Optional.empty()).build());
      case "unary" -> atLeader(() -> new UnaryWorkload(endpoints, TIMEOUT));
      case "etcd" -> atLeader(() -> EtcdWorkload.ofLeader(endpoints, TIMEOUT));
      case "spread" -> new SpreadEtcdClient(endpoints);
      case "echo" -> new EchoWorkload(endpoints.getFirst());
      default -> throw new IllegalArgumentException("no workload is called '" + kind + "'");
    };
  }

  /** On a busy machine, nodes that have just started may change their leader again. */
  private static Workload atLeader(Supplier<Workload> connect) throws InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
    while (true) {
      try {
        return connect.get();
      } catch (CommandFailed noLeader) {
        if (System.nanoTime() - deadline >= 0) {
          throw noLeader;
        }
        Thread.sleep(PAUSE_MILLIS);
      }
    }
  }
}
