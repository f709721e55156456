package dev.palisade.cli.compare;

import dev.palisade.cli.driver.Operation;
import dev.palisade.cli.local.FreePorts;
import dev.palisade.cli.rig.ClusterSetup;
import dev.palisade.cli.rig.TemporaryFolder;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * Palisade or etcd, as a {@link SpreadEtcdClient} sees it.
 *
 * @param store describes the same store under its own client
 */
record EtcdApiContender(ComparedSystem store, Nodes nodes) implements ComparedSystem {
  /** Starts three nodes, and returns the addresses of their etcd API. */
  interface Nodes {
    List<String> startIn(TemporaryFolder folder) throws IOException, InterruptedException;
  }

  static EtcdApiContender etcd() {
    return new EtcdApiContender(new EtcdContender(), EtcdContender::startNodes);
  }

  static EtcdApiContender palisade() {
    return new EtcdApiContender(
        new PalisadeContender(PalisadeContender.NAME, "unary", false),
        folder -> {
          List<String> addresses =
              FreePorts.choose(3, new Random()).stream().map(port -> "127.0.0.1:" + port).toList();
          ClusterSetup.palisade(Map.of())
              .flags(node -> List.of("--listen-etcd=" + addresses.get(node.number() - 1)))
              .startIn(folder);
          return addresses;
        });
  }

  @Override
  public String title() {
    return store.title();
  }

  @Override
  public String version() {
    return store.version();
  }

  @Override
  public String guarantee(Operation operation) {
    return store.guarantee(operation);
  }

  @Override
  public String settings() {
    return store.settings().split(";", 2)[0] + "; etcd's gRPC API, on each of the nodes in turn";
  }

  @Override
  public List<Operation> operations() {
    return List.of(Operation.values());
  }

  @Override
  public List<String> start(TemporaryFolder folder) throws IOException, InterruptedException {
    return LoadDriver.command("spread", nodes.startIn(folder));
  }
}
