package dev.palisade.cli.compare;

import dev.palisade.cli.driver.Operation;
import dev.palisade.cli.local.FreePorts;
import dev.palisade.cli.rig.TemporaryFolder;
import dev.palisade.internal.processes.JavaProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/**
 * ZooKeeper, from its jar.
 *
 * @param withLocks through Curator, and not through ZooKeeper's own client
 */
record ZooKeeperContender(PeersModule module, boolean withLocks) implements ComparedSystem {
  private static final int NODES = 3;

  @Override
  public String title() {
    return withLocks ? "curator" : "zookeeper";
  }

  @Override
  public String version() {
    return (withLocks ? module.version("curator-recipes") + " on ZooKeeper " : "")
        + module.version("zookeeper");
  }

  @Override
  public String guarantee(Operation operation) {
    return switch (operation) {
      case put, update, job, queue -> "fsync on a majority (forceSync)";
      case get, list -> "local to one server, may be stale";
    };
  }

  @Override
  public String settings() {
    return "tickTime 2000, initLimit 10, syncLimit 5, forceSync yes, a heap of 1 GiB for each"
        + " server; "
        + (withLocks
            ? "InterProcessMutex over one session; each write checks the node of its lock"
            : "the asynchronous client, two sessions with each server");
  }

  @Override
  public List<Operation> operations() {
    return withLocks ? Operation.OF_LOCKS : ComparedSystem.super.operations();
  }

  @Override
  public List<String> start(TemporaryFolder temporary) throws IOException {
    Path folder = temporary.path();
    List<Integer> ports = FreePorts.choose(3 * NODES, ThreadLocalRandom.current());
    List<String> clients = new ArrayList<>();
    List<String> servers = new ArrayList<>();
    for (int node = 1; node <= NODES; node++) {
      int at = 3 * (node - 1);
      clients.add("127.0.0.1:" + ports.get(at));
      servers.add(
          "server.%d=127.0.0.1:%d:%d".formatted(node, ports.get(at + 1), ports.get(at + 2)));
    }
    TiedProcesses processes = TiedProcesses.in(temporary);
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
    String driver = withLocks ? "CuratorDriver" : "ZooKeeperDriver";
    return module.driver("dev.palisade.peers." + driver, List.of(), clients);
  }
}
