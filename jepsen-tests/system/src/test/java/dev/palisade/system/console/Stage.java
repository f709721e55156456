package dev.palisade.system.console;

import dev.palisade.cli.Palisade;
import dev.palisade.cli.base.CommandEnvironment;
import dev.palisade.cli.local.ServerProgram;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.PalisadeException;
import dev.palisade.harness.cluster.Cluster;
import dev.palisade.harness.cluster.ClusterShape;
import dev.palisade.harness.cluster.Libraries;
import dev.palisade.harness.cluster.Preload;
import dev.palisade.harness.internal.palisade.PalisadeSystem;
import dev.palisade.harness.net.NetKind;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Assumptions;

/** A cluster of three real nodes on which tests inject their faults. */
final class Stage implements AutoCloseable {
  private static final Duration START = Duration.ofSeconds(90);
  private static final long CLUSTER_ID = 4711;

  private final PalisadeSystem system;
  private final Cluster cluster;
  private final PalisadeClient client;
  private final List<Thread> loads = new ArrayList<>();

  private Stage(PalisadeSystem system, Cluster cluster) {
    this.system = system;
    this.cluster = cluster;
    client = PalisadeClient.builder().endpoints(endpoints()).timeout(START).build();
  }

  static Stage open(Path folder, Map<String, String> settings) throws Exception {
    for (Preload each : Preload.values()) {
      Libraries.unavailableReason(each).ifPresent(Assumptions::abort);
    }
    List<String> server = new ArrayList<>(ServerProgram.command());
    server.add("--until-stdin-closes");
    PalisadeSystem system = new PalisadeSystem(server, CLUSTER_ID, settings);
    Stage stage =
        new Stage(
            system,
            Cluster.start(
                system,
                new ClusterShape(3, NetKind.PROXY, folder, EnumSet.allOf(Preload.class), 1)));
    if (!stage.cluster.awaitReady(START)) {
      stage.close();
      throw new IllegalStateException("the cluster in " + folder + " is not ready after " + START);
    }
    return stage;
  }

  /** Does something again and again until the end, whether or not it fails. */
  void repeat(int pauseMillis, Runnable action) {
    loads.add(
        Thread.ofVirtual()
            .start(
                () -> {
                  while (!Thread.interrupted()) {
                    try {
                      action.run();
                    } catch (PalisadeException expected) {
                      // The drill shows how operators learn of it.
                    }
                    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(pauseMillis));
                  }
                }));
  }

  /** What a command writes to a terminal, with its problems. */
  String palisade(Map<String, String> environment, String... args) {
    Map<String, String> variables = new HashMap<>(environment);
    variables.put("PALISADE_ENDPOINTS", String.join(",", endpoints()));
    return run(variables, args);
  }

  /** The same for any cluster. */
  static String run(Map<String, String> variables, String... args) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    PrintStream both = new PrintStream(out, true, StandardCharsets.UTF_8);
    Palisade.run(
        new CommandEnvironment(
            new ByteArrayInputStream(new byte[0]), both, both, false, variables, Path.of("")),
        args);
    return out.toString(StandardCharsets.UTF_8);
  }

  Cluster cluster() {
    return cluster;
  }

  PalisadeClient client() {
    return client;
  }

  String[] endpoints() {
    return cluster.nodes().stream()
        .map(node -> cluster.clientAddress(node).toString())
        .toArray(String[]::new);
  }

  int leader() {
    return cluster.leader().orElseThrow();
  }

  int follower() {
    int leader = leader();
    return cluster.nodes().stream().filter(node -> node != leader).findFirst().orElseThrow();
  }

  @Override
  public void close() {
    loads.forEach(Thread::interrupt);
    client.close();
    cluster.close();
    system.close();
  }
}
