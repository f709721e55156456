package dev.palisade.cli.steered;

import dev.palisade.cli.base.CommandEnvironment;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.base.Reasons;
import dev.palisade.cli.local.ServerProgram;
import dev.palisade.harness.cluster.Cluster;
import dev.palisade.harness.cluster.ClusterShape;
import dev.palisade.harness.internal.palisade.PalisadeSystem;
import dev.palisade.harness.net.NetKind;
import dev.palisade.kv.rocks.DurableFiles;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Runs a temporary cluster and carries out orders from standard input. Each order is a line of
 * words separated by tabs, and gets one line back: {@code ok} or {@code error}, a tab, and a text.
 * The cluster ends with the input.
 */
@Command(
    name = "steered-cluster",
    hidden = true,
    description = "Run a temporary cluster that another program controls.")
public final class SteeredClusterCommand implements Callable<Integer> {
  private final GlobalOptions options;

  @Option(names = "--nodes", paramLabel = "N", defaultValue = "3", description = "1 to 9 nodes.")
  private int nodes;

  @Option(
      names = "--set",
      paramLabel = "NAME=VALUE",
      description = "A setting of the server, for all nodes.")
  private Map<String, String> settings = new LinkedHashMap<>();

  /** With the options of all commands. */
  public SteeredClusterCommand(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public Integer call() throws IOException {
    List<String> server = new ArrayList<>(ServerProgram.command());
    server.add("--until-stdin-closes");
    ThreadLocalRandom random = ThreadLocalRandom.current();
    Path folder = Files.createTempDirectory("palisade-test-");
    ClusterShape shape =
        new ClusterShape(nodes, NetKind.PROXY, folder, Set.of(), random.nextLong());
    try (PalisadeSystem system =
            new PalisadeSystem(server, random.nextLong(1, Long.MAX_VALUE), settings);
        Cluster cluster = Cluster.start(system, shape)) {
      obey(new Orders(cluster));
    } finally {
      DurableFiles.delete(folder);
    }
    return ExitCode.OK;
  }

  private void obey(Orders orders) throws IOException {
    CommandEnvironment environment = options.environment();
    BufferedReader lines =
        new BufferedReader(new InputStreamReader(environment.in(), StandardCharsets.UTF_8));
    for (String line = lines.readLine(); line != null; line = lines.readLine()) {
      environment.out().println(answer(orders, List.of(line.split("\t", -1))));
      environment.out().flush();
    }
  }

  /** Any failure becomes an answer, which the controlling program reports. */
  private static String answer(Orders orders, List<String> order) {
    try {
      return "ok\t" + orders.carryOut(order);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return "error\tinterrupted";
    } catch (IOException | RuntimeException e) {
      return "error\t" + Reasons.of(e).replaceAll("\\s*\\R\\s*", " ");
    }
  }
}
