package dev.palisade.cli.compare;

import dev.palisade.cli.driver.Operation;
import dev.palisade.cli.rig.ClusterSetup;
import dev.palisade.cli.rig.MeasuredSystem;
import dev.palisade.cli.rig.RigCluster;
import dev.palisade.cli.rig.TemporaryFolder;
import java.io.IOException;
import java.util.List;

/**
 * Palisade or etcd, as a {@link SpreadEtcdClient} sees it.
 *
 * @param store describes the same store under its own client
 */
record EtcdApiContender(ComparedSystem store, Nodes nodes) implements ComparedSystem {
  /** Prepares one cluster. */
  interface Nodes {
    ClusterSetup setup() throws IOException;
  }

  static EtcdApiContender etcd() {
    return new EtcdApiContender(new EtcdContender(), EtcdContender::setup);
  }

  static EtcdApiContender palisade() {
    return new EtcdApiContender(
        new PalisadeContender(PalisadeContender.NAME, "unary", false),
        MeasuredSystem.palisade::setup);
  }

  /** Adds Palisade, and etcd if it is installed. */
  static void addBoth(Turns<? super EtcdApiContender> turns) {
    turns.add(palisade());
    EtcdContender.unavailableReason()
        .ifPresentOrElse(why -> turns.leaveOut("etcd", why), () -> turns.add(etcd()));
  }

  RigCluster startNodes(TemporaryFolder folder) throws IOException, InterruptedException {
    return nodes.setup().withEtcdApi().startIn(folder);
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
    return Operation.OF_ETCD_API;
  }

  @Override
  public List<String> start(TemporaryFolder folder) throws IOException, InterruptedException {
    return LoadDriver.command("spread", startNodes(folder).etcdEndpoints());
  }
}
