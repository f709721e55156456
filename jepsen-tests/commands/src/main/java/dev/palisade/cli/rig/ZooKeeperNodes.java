package dev.palisade.cli.rig;

import dev.palisade.cli.local.FreePorts;
import dev.palisade.internal.processes.JavaProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/** Three servers of ZooKeeper on the loopback address. */
public final class ZooKeeperNodes {
  private static final int NODES = 3;

  private ZooKeeperNodes() {}

  /** Starts them in an empty folder, and returns their addresses for clients at once. */
  public static List<String> start(PeersModule module, TiedProcesses processes, Path folder)
      throws IOException {
    List<Integer> ports = FreePorts.choose(3 * NODES, ThreadLocalRandom.current());
    List<String> clients = new ArrayList<>();
    List<String> servers = new ArrayList<>();
    for (int node = 1; node <= NODES; node++) {
      int at = 3 * (node - 1);
      clients.add("127.0.0.1:" + ports.get(at));
      servers.add(
          "server.%d=127.0.0.1:%d:%d".formatted(node, ports.get(at + 1), ports.get(at + 2)));
    }
    for (int node = 1; node <= NODES; node++) {
      Path data = Files.createDirectory(folder.resolve("data" + node));
      Files.writeString(data.resolve("myid"), Integer.toString(node));
      List<String> settings = new ArrayList<>(servers);
      settings.addAll(
          List.of(
              "dataDir=" + data,
              "clientPortAddress=127.0.0.1",
              "clientPort=" + ports.get(3 * (node - 1)),
              "tickTime=2000",
              "initLimit=10",
              "syncLimit=5",
              "forceSync=yes",
              "admin.enableServer=false"));
      Path file = Files.write(folder.resolve("node" + node + ".cfg"), settings);
      processes.start(
          "node" + node,
          List.of(
              JavaProgram.java(),
              "-Xmx1g",
              "-cp",
              module.classPath(),
              "org.apache.zookeeper.server.quorum.QuorumPeerMain",
              file.toString()));
    }
    return clients;
  }
}
