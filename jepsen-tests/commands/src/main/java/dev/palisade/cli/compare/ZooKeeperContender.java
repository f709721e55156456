package dev.palisade.cli.compare;

import dev.palisade.cli.driver.Operation;
import dev.palisade.cli.rig.PeersModule;
import dev.palisade.cli.rig.TemporaryFolder;
import dev.palisade.cli.rig.TiedProcesses;
import dev.palisade.cli.rig.ZooKeeperNodes;
import java.io.IOException;
import java.util.List;

/** ZooKeeper, from its jar. */
record ZooKeeperContender(PeersModule module, Client client) implements ComparedSystem {
  /** How the driver calls ZooKeeper. */
  enum Client {
    OWN("zookeeper", "the asynchronous client, two sessions with each server"),
    RECIPE("curator", "InterProcessMutex over one session; each write checks the node of its lock"),
    /** Curator's recipe does not do this, but it saves a commit. */
    RELEASING_WRITE(
        "curator-txn",
        "InterProcessMutex over one session; each write deletes the node of its lock");

    private final String title;
    private final String settings;

    Client(String title, String settings) {
      this.title = title;
      this.settings = settings;
    }
  }

  private boolean withLocks() {
    return client != Client.OWN;
  }

  @Override
  public String title() {
    return client.title;
  }

  @Override
  public String version() {
    return (withLocks() ? module.version("curator-recipes") + " on ZooKeeper " : "")
        + module.version("zookeeper");
  }

  @Override
  public String guarantee(Operation operation) {
    return switch (operation) {
      case put, update, job, loop, queue -> "fsync on a majority (forceSync)";
      case get, list -> "local to one server, may be stale";
    };
  }

  @Override
  public String settings() {
    return "tickTime 2000, initLimit 10, syncLimit 5, forceSync yes, a heap of 1 GiB for each"
        + " server; "
        + client.settings;
  }

  @Override
  public List<Operation> operations() {
    return withLocks() ? Operation.OF_LOCKS : ComparedSystem.super.operations();
  }

  @Override
  public List<String> start(TemporaryFolder temporary) throws IOException {
    List<String> clients =
        ZooKeeperNodes.start(module, TiedProcesses.in(temporary), temporary.path());
    String driver = withLocks() ? "CuratorDriver" : "ZooKeeperDriver";
    List<String> options = List.of("-DreleasesInWrite=" + (client == Client.RELEASING_WRITE));
    return module.driver("dev.palisade.peers." + driver, options, clients);
  }
}
