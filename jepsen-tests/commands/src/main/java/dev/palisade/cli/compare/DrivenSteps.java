package dev.palisade.cli.compare;

import dev.palisade.cli.bench.BenchKeys;
import dev.palisade.cli.bench.Workload;
import dev.palisade.cli.driver.DriverPlan;
import dev.palisade.cli.rig.MeasuredSystem;
import dev.palisade.cli.rig.ProcessUse;
import dev.palisade.cli.rig.RigCluster;
import dev.palisade.cli.rig.TemporaryFolder;
import dev.palisade.harness.cluster.Cluster;
import dev.palisade.harness.cluster.NodePlan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A {@link ScenarioDriver} makes the calls. Then the nodes are measured, killed and started again.
 *
 * @param name that of the scenario
 * @param plan the arguments of the driver
 */
record DrivenSteps(String name, DriverPlan plan) implements Scenario.Steps {
  private static final long PATIENCE_SECONDS = 1_800;
  private static final long RESTART_SECONDS = 300;
  private static final long PAUSE_MILLIS = 50;
  private static final double MIB = 1 << 20;

  @Override
  public List<Figure> turn(
      EtcdApiContender system, TemporaryFolder folder, Consumer<String> progress)
      throws IOException, InterruptedException {
    RigCluster cluster = system.startNodes(folder);
    List<Figure> figures =
        new ArrayList<>(
            DriverRun.run(
                ScenarioDriver.command(name, cluster.etcdEndpoints(), plan),
                PATIENCE_SECONDS
                    + 2L * (plan.warmUpSeconds() + plan.seconds()) * plan.inFlight().size(),
                folder.path(),
                Figure::parse,
                each -> progress.accept(each.title() + ": " + Figure.text(each.value()))));
    long memory = 0;
    for (ProcessHandle node : cluster.processes()) {
      memory = Math.max(memory, ProcessUse.ownResidentBytes(node.pid()));
    }
    figures.add(new Figure("memory_mib", "a node's own memory, MiB", memory / MIB));
    awaitPut(cluster); // Loads the client's classes before its time counts.
    Cluster nodes = cluster.nodes();
    nodes.nodes().forEach(nodes::kill);
    figures.add(new Figure("files_mib", "a node's files, MiB", mostFileBytes(nodes) / MIB));
    long start = System.nanoTime();
    nodes.revive();
    awaitPut(cluster);
    figures.add(Figure.secondsSince(start, "restart", "all nodes killed, until the next put"));
    return figures;
  }

  private static long mostFileBytes(Cluster nodes) throws IOException {
    long most = 0;
    for (int node : nodes.nodes()) {
      NodePlan paths = nodes.plan(node);
      most =
          Math.max(
              most,
              bytes(nodes.system().logDirectory(paths))
                  + bytes(nodes.system().stateDirectory(paths)));
    }
    return most;
  }

  /** Counts a file with several links once: snapshots share their files with the state. */
  private static long bytes(Path folder) throws IOException {
    Map<Object, Long> sizes = new LinkedHashMap<>();
    try (Stream<Path> paths = Files.walk(folder)) {
      for (Path file : paths.filter(Files::isRegularFile).toList()) {
        sizes.put(Files.getAttribute(file, "fileKey"), Files.size(file));
      }
    }
    return sizes.values().stream().mapToLong(Long::longValue).sum();
  }

  /** Each attempt opens a new connection, so that gRPC's backoff does not count. */
  private static void awaitPut(RigCluster cluster) throws IOException, InterruptedException {
    List<String> endpoints = cluster.etcdEndpoints();
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(RESTART_SECONDS);
    for (int attempt = 0; System.nanoTime() - deadline < 0; attempt++) {
      List<String> node = List.of(endpoints.get(attempt % endpoints.size()));
      try (Workload client = MeasuredSystem.etcd.connect(node, Duration.ofSeconds(1))) {
        CompletionStage<?> put = client.put(BenchKeys.key(0), new byte[1]);
        if (put.handle((_, failure) -> failure == null).toCompletableFuture().join()) {
          return;
        }
      }
      if (!cluster.nodes().unexpectedExits().isEmpty()) {
        throw new IOException(String.join("; ", cluster.nodes().unexpectedExits()));
      }
      Thread.sleep(PAUSE_MILLIS);
    }
    throw new IOException("no put succeeded within " + RESTART_SECONDS + " s");
  }
}
