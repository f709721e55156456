package dev.palisade.compatibility.upgrade;

import static org.awaitility.Awaitility.await;

import dev.palisade.cli.local.ClusterFile;
import dev.palisade.cli.local.ServerProgram;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.PalisadeException;
import dev.palisade.internal.processes.ProcessIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * A cluster whose nodes run as {@code palisade etcd}. They find their ids themselves, and serve
 * both APIs on the etcd port. Of {@link #processes}, they use only the ports and folders.
 */
final class EtcdFlagsCluster extends MixedCluster {
  private final Map<Integer, Process> members = new HashMap<>();

  EtcdFlagsCluster(int nodes, List<String> settings) throws IOException {
    super(nodes, settings);
  }

  @Override
  boolean launch(int node) throws IOException {
    if (members.containsKey(node)) {
      return false;
    }
    ClusterFile file = processes().file();
    Path log = processes().logFile(node);
    Files.createDirectories(log.getParent());
    List<String> command = ServerProgram.command();
    command.set(command.lastIndexOf("server"), "etcd");
    command.addAll(
        List.of(
            "--name=m" + node, // The ids follow the order of the names.
            "--data-dir=" + log.resolveSibling("data"),
            "--listen-client-urls=http://" + endpoint(node),
            "--advertise-client-urls=http://" + endpoint(node),
            "--listen-peer-urls=http://" + file.node(node).peerEndpoint(),
            "--initial-advertise-peer-urls=http://" + file.node(node).peerEndpoint(),
            file.nodes().stream()
                .map(each -> "m" + each.number() + "=http://" + each.peerEndpoint())
                .collect(Collectors.joining(",", "--initial-cluster=", ""))));
    ProcessBuilder member = new ProcessBuilder(command).redirectErrorStream(true);
    for (String setting : settings()) {
      String[] pair = setting.split("=", 2);
      String variable = "PALISADE_" + pair[0].toUpperCase(Locale.ROOT).replace('-', '_');
      member.environment().put(variable, pair[1]);
    }
    members.put(
        node, member.redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile())).start());
    return true;
  }

  @Override
  void awaitLeader() {
    try (PalisadeClient client = client().build()) {
      await("all members know a leader")
          .atMost(PATIENCE)
          .ignoreExceptionsInstanceOf(PalisadeException.class)
          .until(() -> endpoints().stream().allMatch(each -> client.status(each).leader() != 0));
    }
  }

  @Override
  boolean stop(int node) throws IOException, InterruptedException {
    return ProcessIdentity.of(members.remove(node)).stop();
  }

  @Override
  boolean kill(int node) throws IOException, InterruptedException {
    return ProcessIdentity.of(members.remove(node)).kill();
  }

  @Override
  List<String> endpoints() {
    return processes().file().etcdEndpoints();
  }

  @Override
  public void close() {
    members.values().forEach(member -> member.destroyForcibly().onExit().join());
    super.close();
  }
}
