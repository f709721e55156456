package dev.palisade.cli;

import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.Connection;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.base.ParentCommand;
import dev.palisade.cli.base.Steps;
import dev.palisade.cli.local.ClusterFile;
import dev.palisade.cli.local.FolderLock;
import dev.palisade.cli.local.Lifetime;
import dev.palisade.cli.local.LocalCluster;
import dev.palisade.cli.members.Force;
import dev.palisade.cli.members.Members;
import dev.palisade.cli.nodes.LocalClusterStart;
import dev.palisade.cli.nodes.NodeView;
import dev.palisade.cli.output.Json;
import dev.palisade.cli.output.Table;
import dev.palisade.client.MembershipChange;
import dev.palisade.client.NodeStatus;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.PalisadeException;
import dev.palisade.internal.processes.ProcessIdentity.Life;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Runs a cluster of real processes on this machine. */
@Command(
    name = "cluster",
    description = {
      "Run a cluster of real processes on this machine.",
      "",
      "The nodes keep running when the command or the terminal ends; 'palisade cluster down' stops"
          + " them. Their folder (--dir) contains the data, the logs, and cluster.properties with"
          + " ports and process ids."
    })
final class ClusterCommand extends ParentCommand {
  private static final Duration CATCH_UP = Duration.ofMinutes(10);
  private static final long LEAVE_MILLIS = 5_000;

  private final GlobalOptions options;

  ClusterCommand(GlobalOptions options) {
    this.options = options;
  }

  @Command(
      name = "up",
      description = {
        "Start a cluster and wait for its leader.",
        "",
        "If the cluster exists already, this starts its stopped nodes and resumes its paused ones."
      })
  void up(
      @Option(
              names = "--nodes",
              paramLabel = "N",
              description = "Number of nodes of a new cluster: 1, 3 or 5 (default: 3).")
          @Nullable Integer nodes,
      @Option(
              names = "--secure",
              description =
                  "Make a CA and certificates for a new cluster, and use TLS on every connection."
                      + " Commands find their certificate in the folder of --dir.")
          boolean secure)
      throws IOException, InterruptedException {
    if (nodes != null && nodes != 1 && nodes != 3 && nodes != 5) {
      throw new CommandFailed(ExitCode.USAGE, "--nodes is " + nodes + "; expected 1, 3 or 5");
    }
    try (FolderLock lock = FolderLock.take(options.folder())) {
      LocalCluster cluster = findOrCreate(nodes == null ? 3 : nodes, secure);
      int size = cluster.file().there().size();
      if (nodes != null && nodes != size) {
        throw new CommandFailed(
            ExitCode.USAGE,
            "the cluster in %s has %d %s, not %d; while it runs, %s; to start anew without its data, run 'palisade cluster down --wipe'"
                .formatted(
                    options.folder(),
                    size,
                    size == 1 ? "node" : "nodes",
                    nodes,
                    nodes > size
                        ? "'palisade cluster add' adds a node"
                        : "'palisade cluster remove NODE' removes a node"));
      }
      resumePaused(cluster);
      List<Integer> started = LocalClusterStart.startAll(cluster);
      options.progress("waiting for a leader …");
      int leader = LocalClusterStart.awaitLeader(cluster, LocalClusterStart.patience(options));
      String verb =
          started.isEmpty()
              ? "is already running"
              : started.size() == size ? "is up" : "is complete again";
      options.show(
          () ->
              Json.object()
                  .put("folder", cluster.folder().toString())
                  .put("nodes", size)
                  .put("started", started)
                  .put("leader", leader)
                  .put("endpoints", cluster.file().clientEndpoints())
                  .put("etcd_endpoints", cluster.file().etcdEndpoints()),
          () ->
              "cluster of "
                  + size
                  + " "
                  + verb
                  + ", node "
                  + leader
                  + " leads\n"
                  + "endpoints "
                  + String.join(",", cluster.file().clientEndpoints())
                  + "\n"
                  + etcdLine(cluster.file()));
    }
  }

  /** Nodes that an earlier release has started get their port when they restart. */
  private static String etcdLine(ClusterFile cluster) {
    List<String> endpoints = cluster.etcdEndpoints();
    return endpoints.isEmpty() ? "" : "etcd API " + String.join(",", endpoints) + "\n";
  }

  private static void resumePaused(LocalCluster cluster) throws IOException, InterruptedException {
    for (ClusterFile.Node node : cluster.file().there()) {
      if (cluster.life(node.number()) == Life.PAUSED) {
        cluster.resume(node.number());
      }
    }
  }

  /**
   * @param nodes of a new cluster
   */
  private LocalCluster findOrCreate(int nodes, boolean secure) throws IOException {
    Optional<LocalCluster> existing = LocalCluster.find(options.folder(), Lifetime.DETACHED);
    if (existing.isEmpty()) {
      LocalCluster created = LocalCluster.create(options.folder(), nodes, Lifetime.DETACHED);
      if (secure) {
        created.secure();
      }
      return created;
    }
    if (secure && existing.get().tls().isEmpty()) {
      throw new CommandFailed(
          ExitCode.USAGE,
          "the cluster in "
              + options.folder()
              + " works without TLS; remove it first with 'palisade cluster down --wipe'");
    }
    return existing.get();
  }

  @Command(name = "down", description = "Stop all nodes. Keeps their data unless you give --wipe.")
  void down(
      @Option(names = "--wipe", description = "Also delete all data of the cluster.") boolean wipe)
      throws IOException, InterruptedException {
    try (FolderLock lock = FolderLock.take(existingFolder())) {
      LocalCluster cluster = open();
      cluster.stopAll();
      if (wipe) {
        cluster.wipe();
      }
      String text = wipe ? "stopped and removed" : "stopped; its data is in " + cluster.folder();
      options.show(
          () -> Json.object().put("folder", cluster.folder().toString()).put("wiped", wipe),
          () -> "cluster " + text + "\n");
    }
  }

  @Command(
      name = "status",
      description = {
        "Show the nodes' processes and roles.",
        "",
        "Exits with 5 if a node is not running or there is no leader."
      })
  void status() throws IOException, InterruptedException {
    LocalCluster cluster = open();
    List<NodeView> views;
    List<String> endpoints = cluster.file().clientEndpoints();
    try (PalisadeClient client =
        Connection.builder(endpoints, Duration.ofSeconds(1), cluster.tls()).build()) {
      views = NodeView.ask(client, endpoints);
    }
    Table table = new Table("NODE", "PROCESS", "PID", "ROLE", "TERM", "CLIENTS", "PEERS", "ETCD");
    List<Json> json = new ArrayList<>();
    List<ClusterFile.Node> there = cluster.file().there();
    for (int i = 0; i < there.size(); i++) {
      ClusterFile.Node node = there.get(i);
      Life life = cluster.life(node.number());
      String process = life == Life.GONE ? "stopped" : life.name().toLowerCase(Locale.ROOT);
      String pid = life == Life.GONE ? "-" : Long.toString(node.process().orElseThrow().pid());
      Optional<NodeStatus> answer = views.get(i).status();
      String role = answer.map(NodeStatus::role).orElse("-");
      String term = answer.map(status -> Long.toString(status.term())).orElse("-");
      table.row(
          node.number(),
          process,
          pid,
          role,
          term,
          node.clientEndpoint(),
          node.peerEndpoint(),
          node.etcdEndpoint().orElse("-"));
      json.add(
          Json.object()
              .put("node", node.number())
              .put("process", process)
              .put("pid", life == Life.GONE ? null : node.process().orElseThrow().pid())
              .put("role", answer.map(NodeStatus::role).orElse(null))
              .put("term", answer.map(NodeStatus::term).orElse(null))
              .put("client_endpoint", node.clientEndpoint())
              .put("peer_endpoint", node.peerEndpoint())
              .put("etcd_endpoint", node.etcdEndpoint().orElse(null))
              .put("log", cluster.logFile(node.number()).toString()));
    }
    Optional<String> problem = NodeView.problem(views);
    options.show(
        () -> Json.object().put("healthy", problem.isEmpty()).put("nodes", json), table::toString);
    problem.ifPresent(
        text -> {
          throw new CommandFailed(ExitCode.UNHEALTHY, text);
        });
  }

  @Command(name = "kill", description = "Kill a node with SIGKILL, as a crash would.")
  void kill(@Parameters(paramLabel = "NODE", description = "Number of the node.") int node)
      throws IOException, InterruptedException {
    try (FolderLock lock = FolderLock.take(existingFolder())) {
      act(node, open().kill(node), "killed");
    }
  }

  @Command(name = "pause", description = "Freeze a node with SIGSTOP, as a long pause would.")
  void pause(@Parameters(paramLabel = "NODE", description = "Number of the node.") int node)
      throws IOException, InterruptedException {
    try (FolderLock lock = FolderLock.take(existingFolder())) {
      act(node, open().pause(node), "paused");
    }
  }

  @Command(name = "resume", description = "Resume a paused node.")
  void resume(@Parameters(paramLabel = "NODE", description = "Number of the node.") int node)
      throws IOException, InterruptedException {
    try (FolderLock lock = FolderLock.take(existingFolder())) {
      act(node, open().resume(node), "resumed");
    }
  }

  @Command(
      name = "restart",
      description = "Stop a node if it runs, start it, and wait until it follows a leader.")
  void restart(@Parameters(paramLabel = "NODE", description = "Number of the node.") int node)
      throws IOException, InterruptedException {
    try (FolderLock lock = FolderLock.take(existingFolder())) {
      LocalCluster cluster = open();
      cluster.stop(node);
      boolean started = cluster.start(node);
      if (hasQuorum(cluster)) {
        LocalClusterStart.awaitLeader(cluster, LocalClusterStart.patience(options));
      }
      act(node, started, "restarted");
    }
  }

  @Command(
      name = "add",
      description = {
        "Start a new node and add it to the cluster as a voter.",
        "",
        "It gets the next unused number. With --learner it receives the log but does not vote."
      })
  void add(@Option(names = "--learner", description = "Add it as a learner.") boolean learner)
      throws IOException, InterruptedException {
    try (FolderLock lock = FolderLock.take(existingFolder())) {
      LocalCluster cluster = open();
      try (Members members = membersOf(cluster)) {
        // Fail before anything is created if there is no leader that could add the node.
        int number = cluster.add(members.usedIds());
        cluster.start(number);
        ClusterFile.Node node = cluster.file().node(number);
        Steps steps = new Steps();
        steps.took("node " + number + " runs", () -> discard(cluster, number));
        options.progress("adding node " + number + " …");
        try {
          members.change(
              MembershipChange.none().add(number, node.peerEndpoint(), node.clientEndpoint()));
          steps.took("it was added as a learner");
          if (!learner) {
            members.promote(
                MembershipChange.none().promote(number), number, CATCH_UP, options::progress);
          }
        } catch (PalisadeException | CommandFailed failure) {
          throw steps.failed(failure, "'palisade cluster remove " + number + "' removes it");
        }
        options.show(
            () ->
                Json.object()
                    .put("node", number)
                    .put("voter", !learner)
                    .put("client_endpoint", node.clientEndpoint())
                    .put("peer_endpoint", node.peerEndpoint())
                    .put("etcd_endpoint", node.etcdEndpoint().orElse(null)),
            () -> "node " + number + " added as a " + (learner ? "learner\n" : "voter\n"));
      }
    }
  }

  @Command(
      name = "remove",
      description = {
        "Remove a node from the cluster permanently, and stop it.",
        "",
        "Keeps its data, which the cluster no longer needs, unless you give --delete."
      })
  void remove(
      @Parameters(paramLabel = "NODE", description = "Number of the node.") int node,
      @Option(names = "--delete", description = "Delete its data and its log file.") boolean delete,
      @Mixin Force force)
      throws IOException, InterruptedException {
    try (FolderLock lock = FolderLock.take(existingFolder())) {
      LocalCluster cluster = open();
      if (!cluster.file().node(node).isThere()) {
        throw new CommandFailed(ExitCode.ERROR, "node " + node + " was already removed");
      }
      try (Members members = membersOf(cluster)) {
        boolean isMember =
            members.leader().members().stream().anyMatch(member -> member.node() == node);
        if (isMember) {
          members.change(force.apply(MembershipChange.none().remove(node)));
        }
      }
      cluster.removed(node);
      // It stops by itself when it learns that it was removed, unless it is cut off or paused.
      if (!cluster.awaitEnd(node, LEAVE_MILLIS)) {
        cluster.stop(node);
      }
      if (delete) {
        cluster.delete(node);
      }
      act(node, true, delete ? "removed and deleted" : "removed");
    }
  }

  private static void discard(LocalCluster cluster, int node)
      throws IOException, InterruptedException {
    cluster.stop(node);
    cluster.removed(node);
    cluster.delete(node);
  }

  private Members membersOf(LocalCluster cluster) {
    return new Members(cluster.file().clientEndpoints(), options.timeout(), cluster.tls());
  }

  private static boolean hasQuorum(LocalCluster cluster) {
    List<ClusterFile.Node> nodes = cluster.file().there();
    long running =
        nodes.stream().filter(node -> cluster.life(node.number()) == Life.RUNNING).count();
    return running > nodes.size() / 2;
  }

  private void act(int node, boolean done, String verb) {
    if (!done) {
      throw new CommandFailed(
          ExitCode.ERROR, "node " + node + " is not running; start it with 'palisade cluster up'");
    }
    options.show(
        () -> Json.object().put("node", node).put("done", verb),
        () -> "node " + node + " " + verb + "\n");
  }

  private Path existingFolder() {
    if (!Files.isDirectory(options.folder())) {
      throw none();
    }
    return options.folder();
  }

  private LocalCluster open() throws IOException {
    return LocalCluster.find(options.folder(), Lifetime.DETACHED).orElseThrow(this::none);
  }

  private CommandFailed none() {
    return new CommandFailed(
        ExitCode.ERROR,
        "there is no cluster in " + options.folder() + "; start one with 'palisade cluster up'");
  }
}
