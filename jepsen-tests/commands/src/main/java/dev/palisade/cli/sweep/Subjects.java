package dev.palisade.cli.sweep;

import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.rig.ClusterSetup;
import dev.palisade.cli.rig.PeersModule;
import dev.palisade.cli.rig.RigCluster;
import dev.palisade.cli.rig.TemporaryFolder;
import dev.palisade.cli.rig.TiedProcesses;
import dev.palisade.cli.rig.ZooKeeperNodes;
import dev.palisade.cli.sweep.Subject.Cluster;
import dev.palisade.cli.sweep.Subject.Interface;
import dev.palisade.harness.internal.programs.Programs;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Starts the systems of a sweep, which all run until this is closed. */
final class Subjects implements AutoCloseable {
  private final GlobalOptions options;
  private final List<Subject> all = new ArrayList<>();
  private final List<TemporaryFolder> folders = new ArrayList<>();

  Subjects(GlobalOptions options) {
    this.options = options;
  }

  List<Subject> all() {
    return List.copyOf(all);
  }

  void startPalisade() throws IOException, InterruptedException {
    options.progress("starting Palisade …");
    RigCluster nodes = ClusterSetup.palisade(Map.of()).withEtcdApi().startIn(newFolder());
    Store java = new JavaStore(nodes.client(Sweep.PATIENCE));
    Cluster cluster = new Cluster(Subject.PALISADE, nodes::processes, java);
    add(cluster, Interface.JAVA, java);
    add(cluster, Interface.GRPC, new EtcdApiStore(new GrpcCalls(nodes.etcdEndpoints())));
    add(cluster, Interface.JSON, new EtcdApiStore(new JsonCalls(nodes.etcdEndpoints())));
    add(cluster, Interface.COMMAND, new PalisadeCommands(nodes.endpoints()));
  }

  void startEtcd() throws IOException, InterruptedException {
    if (Programs.find("etcd").isEmpty() || Programs.find("etcdctl").isEmpty()) {
      options.note("etcd is left out: etcd or etcdctl is not on the PATH");
      return;
    }
    options.progress("starting etcd …");
    RigCluster nodes = ClusterSetup.etcd().startIn(newFolder());
    Store grpc = new EtcdApiStore(new GrpcCalls(nodes.endpoints()));
    Cluster cluster = new Cluster("etcd", nodes::processes, grpc);
    add(cluster, Interface.GRPC, grpc);
    add(cluster, Interface.JSON, new EtcdApiStore(new JsonCalls(nodes.endpoints())));
    add(cluster, Interface.COMMAND, new EtcdCommands(nodes.endpoints()));
  }

  void startCurator() throws IOException, InterruptedException {
    Optional<PeersModule> module = PeersModule.find();
    Optional<String> problem = PeersModule.whyUnusable(module, options);
    if (problem.isPresent()) {
      options.note("Curator is left out: " + problem.get());
      return;
    }
    options.progress("starting ZooKeeper …");
    TemporaryFolder folder = newFolder();
    TiedProcesses nodes = TiedProcesses.in(folder);
    List<String> endpoints = ZooKeeperNodes.start(module.orElseThrow(), nodes, folder.path());
    Store curator =
        module.orElseThrow().connect("dev.palisade.peers.CuratorStore", Store.class, endpoints);
    add(new Cluster("curator", nodes::servers, curator), Interface.JAVA, curator);
  }

  private TemporaryFolder newFolder() throws IOException {
    folders.add(TemporaryFolder.create());
    return folders.getLast();
  }

  /** The client closes before its nodes end. */
  private void add(Cluster cluster, Interface through, Store store) {
    folders.getLast().beforeRemoval(store::close);
    all.add(new Subject(cluster, through, store));
  }

  @Override
  public void close() {
    folders.forEach(TemporaryFolder::close);
  }
}
