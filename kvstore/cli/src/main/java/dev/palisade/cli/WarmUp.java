package dev.palisade.cli;

import dev.palisade.cli.base.CommandEnvironment;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.local.FreePorts;
import dev.palisade.cli.local.LocalCertificates;
import dev.palisade.client.PalisadeClient;
import dev.palisade.internal.tls.Tls;
import dev.palisade.internal.tls.issue.CertificateFolder;
import dev.palisade.kv.rocks.DurableFiles;
import dev.palisade.kv.server.NodeSupervisor;
import dev.palisade.kv.server.config.ServerConfig;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.rocksdb.RocksDB;
import org.rocksdb.util.Environment;

/**
 * Runs after the build, to make later starts faster. Unpacks the native library of RocksDB, which
 * otherwise every node would do. Then runs three nodes within this process, some commands and a
 * short load, so that the JVM records which classes and compiled methods they need. Later starts
 * use this record (JEP 483, 514 and 515).
 */
public final class WarmUp {
  private static final int NODES = 3;
  private static final String HOST = "127.0.0.1";

  private WarmUp() {}

  /**
   * Unpacks, then runs a node and some commands.
   *
   * @param args the folder that the build fills
   */
  public static void main(String[] args) throws Exception {
    // The threads of a node would keep a failed run alive.
    Thread.currentThread()
        .setUncaughtExceptionHandler(
            (_, failure) -> {
              failure.printStackTrace();
              System.exit(ExitCode.ERROR);
            });
    Path home = Path.of(args[0]);
    unpackNativeLibrary(home.resolve("native"));
    Path folder = home.resolve("warm-up");
    DurableFiles.delete(folder);
    Files.createDirectories(folder);
    run(folder);
    new FoundingWarmUp(folder).run();
    DurableFiles.delete(folder); // If it stays, the launcher warns.
  }

  private static void unpackNativeLibrary(Path folder) throws IOException {
    String name = Environment.getJniLibraryFileName("rocksdb");
    Path library = folder.resolve(name);
    Files.createDirectories(folder);
    try (InputStream packed = RocksDB.class.getClassLoader().getResourceAsStream(name)) {
      if (packed == null) {
        return; // RocksDB has another way for this platform.
      }
      // In one step: a node that starts meanwhile sees the old library or the new one.
      DurableFiles.replace(library, folder.resolve(name + ".new"), packed::transferTo);
    }
  }

  private static void run(Path folder) throws Exception {
    List<Integer> ports = FreePorts.choose(4 * NODES, ThreadLocalRandom.current());
    List<String> all = ports.stream().map(port -> HOST + ":" + port).toList();
    List<String> clients = all.subList(NODES, 2 * NODES);
    List<String> plain = all.subList(2 * NODES, 3 * NODES);
    List<String> secure = all.subList(3 * NODES, 4 * NODES);
    String members =
        IntStream.range(0, NODES)
            .mapToObj(i -> (i + 1) + "=" + all.get(i) + "," + clients.get(i))
            .collect(Collectors.joining(";"));
    CertificateFolder certificates = LocalCertificates.in(folder, LocalCertificates.LIFE);
    certificates.create(1);
    Path identity = certificates.issueClient("warm-up");
    List<NodeSupervisor> running = new ArrayList<>();
    try (Tls tls = Tls.openForClient(identity)) {
      for (int i = 0; i < NODES; i++) {
        Map<String, String> settings = new HashMap<>();
        settings.put("node-id", Integer.toString(i + 1));
        settings.put("cluster-id", "1");
        settings.put("members", members);
        settings.put("data", folder.resolve("node-" + (i + 1)).toString());
        settings.put("listen-etcd", "http://" + plain.get(i) + ",https://" + secure.get(i));
        settings.put("tls", certificates.issueNode(i + 1, List.of(HOST)).toString());
        start(settings, running);
      }

      Map<String, String> variables =
          Map.of(
              "PALISADE_ENDPOINTS", String.join(",", clients), "PALISADE_TLS", identity.toString());
      CommandWarmUp.record(folder.resolveSibling("commands.aot"), variables);
      commands(folder, variables);
      try (PalisadeClient client =
          PalisadeClient.builder()
              .endpoints(clients.toArray(String[]::new))
              .tls(identity)
              .build()) {
        new LockWarmUp(client).run();
      }
      new EtcdWarmUp(15_000, 96).run(plain, secure, tls);
    } finally {
      running.forEach(NodeSupervisor::stop);
    }
  }

  /** Starts a node as {@code palisade server} does. */
  private static void start(Map<String, String> settings, List<NodeSupervisor> running)
      throws IOException {
    NodeProcess process = new NodeProcess(Map.of());
    ServerConfig config = ServerConfig.load(settings, Map.of(), Optional.empty(), process.memory());
    if (running.isEmpty()) {
      process.begin(config, List.of());
    }
    running.add(process.start(config));
  }

  private static void commands(Path folder, Map<String, String> variables) {
    PrintStream nothing =
        new PrintStream(OutputStream.nullOutputStream(), true, StandardCharsets.UTF_8);
    CommandEnvironment environment =
        new CommandEnvironment(
            new ByteArrayInputStream(new byte[0]), nothing, nothing, false, variables, folder);
    Palisade.run(environment, "--help");
    Palisade.run(environment, "server", "--help");
    Palisade.run(environment, "etcd", "--dry-run");
    CommandWarmUp.run(environment);
    Palisade.run(environment, "fence", "grant", "f");
    Palisade.run(environment, "put", "a", "1", "--fence", "f:1");
    Palisade.run(environment, "fence", "list");
    Palisade.run(environment, "status");
    Palisade.run(environment, "cluster", "status", "--dir", folder.toString());
    for (String operation : List.of("put", "get")) {
      load(environment, operation, "--in-flight=64,256");
    }
  }

  /** A second of load at each level: long enough for the JVM to see which methods are hot. */
  private static void load(CommandEnvironment environment, String operation, String... options) {
    List<String> words =
        new ArrayList<>(List.of("bench", operation, "--seconds=1", "--warm-up=0", "--keys=20000"));
    words.addAll(List.of(options));
    Palisade.run(environment, words.toArray(String[]::new));
  }
}
