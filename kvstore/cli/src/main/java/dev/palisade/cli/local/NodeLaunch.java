package dev.palisade.cli.local;

import dev.palisade.kv.rocks.DataFolder;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Starts one node of a local cluster as a process with the same Java and class path as this one.
 */
final class NodeLaunch {
  /** A file in the cluster's folder with settings for all of its nodes; the user's own. */
  static final String SETTINGS = "server.properties";

  private final Path folder;
  private final Lifetime lifetime;

  NodeLaunch(Path folder, Lifetime lifetime) {
    this.folder = folder;
    this.lifetime = lifetime;
  }

  /** The folder of a node: its data and its log file. */
  Path nodeFolder(int node) {
    return folder.resolve("node-" + node);
  }

  /** Whether a node has a log, that is, whether it has run. */
  boolean hasLog(int node) throws IOException {
    Path log = new DataFolder(nodeFolder(node).resolve("data")).log();
    if (!Files.isDirectory(log)) {
      return false;
    }
    try (Stream<Path> files = Files.list(log)) {
      return files.anyMatch(file -> file.getFileName().toString().endsWith(".log"));
    }
  }

  /** Standard output and standard error of a node's process. */
  Path logFile(int node) {
    return nodeFolder(node).resolve("node.log");
  }

  /** Starts the process and returns at once. */
  Process start(ClusterFile cluster, ClusterFile.Node node) throws IOException {
    Files.createDirectories(nodeFolder(node.number()));
    ProcessBuilder builder = new ProcessBuilder(command(cluster, node));
    File log = logFile(node.number()).toFile();
    builder.redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.appendTo(log));
    builder.redirectInput(
        lifetime == Lifetime.TIED
            ? ProcessBuilder.Redirect.PIPE
            : ProcessBuilder.Redirect.from(new File("/dev/null")));
    // RocksDB allocates native memory. Many arenas waste memory on few cores, and glibc would keep
    // the memory of large values; with fixed thresholds it returns it.
    builder.environment().putIfAbsent("MALLOC_ARENA_MAX", "2");
    builder.environment().putIfAbsent("MALLOC_MMAP_THRESHOLD_", "131072");
    builder.environment().putIfAbsent("MALLOC_TRIM_THRESHOLD_", "131072");
    // RocksDB unpacks its library into this folder if it finds none. In a temporary folder, a
    // killed node would leave it behind.
    builder.environment().put("ROCKSDB_SHAREDLIB_DIR", nodeFolder(node.number()).toString());
    // As a variable, because the tests of upgrades also start programs without this setting.
    node.etcdEndpoint().ifPresent(at -> builder.environment().put("PALISADE_LISTEN_ETCD", at));
    return builder.start();
  }

  private List<String> command(ClusterFile cluster, ClusterFile.Node node) throws IOException {
    List<String> command = new ArrayList<>();
    // Ctrl-C and closing a terminal signal every process in the terminal's group, but nodes must
    // only be stopped by their process id. Signals ignored here stay ignored after exec.
    command.addAll(List.of("/bin/sh", "-c", "trap '' INT HUP; exec \"$@\"", "palisade-node"));
    // A tied cluster serves a test or a demo, and many of them may run at once.
    command.addAll(
        lifetime == Lifetime.TIED
            ? ServerProgram.command()
            : ServerProgram.command(cluster.nodes().size()));
    Path settings = folder.resolve(SETTINGS).toAbsolutePath();
    if (Files.exists(settings)) {
      command.add("--config=" + settings);
    }
    command.add("--node-id=" + node.number());
    command.add("--cluster-id=" + cluster.clusterId());
    command.add("--data=" + nodeFolder(node.number()).resolve("data"));
    command.add("--members=" + members(cluster, node));
    LocalCertificates.ofNode(folder, node.number())
        .ifPresent(identity -> command.add("--tls=" + identity));
    if (!node.isFounder()) {
      command.add("--join=true");
    }
    if (node.hasLog()) {
      command.add("--expect-log=true");
    }
    if (lifetime == Lifetime.TIED) {
      command.add("--until-stdin-closes");
    }
    return command;
  }

  /** The initial members and this node; the log names all others. */
  private static String members(ClusterFile cluster, ClusterFile.Node self) {
    return cluster.nodes().stream()
        .filter(node -> node.isFounder() || node.number() == self.number())
        .map(node -> node.number() + "=" + node.peerEndpoint() + "," + node.clientEndpoint())
        .collect(Collectors.joining(";"));
  }
}
