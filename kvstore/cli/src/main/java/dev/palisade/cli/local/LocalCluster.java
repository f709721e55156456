package dev.palisade.cli.local;

import dev.palisade.internal.processes.ExitReason;
import dev.palisade.internal.processes.ProcessIdentity;
import dev.palisade.internal.processes.ProcessIdentity.Life;
import dev.palisade.internal.processes.Signal;
import dev.palisade.kv.rocks.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/**
 * The nodes of one cluster as processes on this machine. Methods return when the operating system
 * is done; the caller checks whether a node serves requests. Thread-safe within a process; {@link
 * FolderLock} keeps several commands apart.
 */
public final class LocalCluster {
  private final Path folder;
  private final NodeLaunch launch;
  private ClusterFile file;

  /** Keeps the pipes of tied nodes open: garbage collection of a pipe would stop its node. */
  private final Map<Integer, Process> children = new HashMap<>();

  /** The offset in its log at which each node that was started here began to write. */
  private final Map<Integer, Long> logStarts = new HashMap<>();

  private LocalCluster(Path folder, Lifetime lifetime, ClusterFile file) {
    this.folder = folder;
    this.launch = new NodeLaunch(folder, lifetime);
    this.file = file;
  }

  /**
   * Creates a new cluster in a folder, which may exist: chooses ports and an id and records them.
   * Starts no node.
   *
   * @param nodes at least 1
   * @throws IOException if the folder has a cluster or cannot be written
   */
  public static LocalCluster create(Path folder, int nodes, Lifetime lifetime) throws IOException {
    if (ClusterFile.read(folder).isPresent()) {
      throw new IOException("there is already a cluster in " + folder);
    }
    Files.createDirectories(folder);
    ThreadLocalRandom random = ThreadLocalRandom.current();
    List<Integer> ports = FreePorts.choose(3 * nodes, random);
    List<ClusterFile.Node> members = new ArrayList<>();
    for (int n = 1; n <= nodes; n++) {
      members.add(
          ClusterFile.Node.unstarted(
              n, ports.get(2 * n - 2), ports.get(2 * n - 1), ports.get(2 * nodes + n - 1), true));
    }
    ClusterFile file = new ClusterFile(random.nextLong(1, Long.MAX_VALUE), members);
    file.write(folder);
    return new LocalCluster(folder.toAbsolutePath().normalize(), lifetime, file);
  }

  /**
   * Adds one node: chooses its ports and records them. Does not start it, and does not change the
   * membership of the cluster.
   *
   * @param used ids that the cluster knows, including nodes outside this folder: no id is used
   *     twice
   * @return its number
   */
  public synchronized int add(Set<Integer> used) throws IOException {
    List<Integer> ports = unusedPorts(3);
    int number = file.nodes().getLast().number() + 1;
    while (used.contains(number)) {
      number++;
    }
    file =
        file.adding(
            ClusterFile.Node.unstarted(number, ports.get(0), ports.get(1), ports.get(2), false));
    file.write(folder);
    return number;
  }

  /** At least this many. The ports of a node that is down or has just started look free. */
  private List<Integer> unusedPorts(int count) throws IOException {
    List<Integer> taken =
        file.nodes().stream()
            .flatMap(node -> Stream.of(node.clientPort(), node.peerPort(), node.etcdPort()))
            .toList();
    return FreePorts.choose(count + taken.size(), ThreadLocalRandom.current()).stream()
        .filter(port -> !taken.contains(port))
        .toList();
  }

  /** Records that a node was removed, so that it does not start again. */
  public synchronized void removed(int node) throws IOException {
    file = file.with(file.node(node).removed());
    file.write(folder);
  }

  /** Deletes the files of a node, whose process must have ended. */
  public synchronized void delete(int node) throws IOException {
    if (life(node) != Life.GONE) {
      throw new IOException("node " + node + " is still running; stop it first");
    }
    DurableFiles.delete(launch.nodeFolder(node));
  }

  /** Waits until a node's process ends by itself; false if it does not in time. */
  public boolean awaitEnd(int node, long millis) throws InterruptedException {
    Optional<ProcessIdentity> process = processOf(node);
    return process.isEmpty() || process.get().await(Life.GONE, millis);
  }

  /** The cluster in a folder; empty if there is none. */
  public static Optional<LocalCluster> find(Path folder, Lifetime lifetime) throws IOException {
    Path absolute = folder.toAbsolutePath().normalize();
    return ClusterFile.read(absolute).map(file -> new LocalCluster(absolute, lifetime, file));
  }

  /**
   * Makes certificates, with which the nodes will start.
   *
   * @throws IOException if there are some, or they cannot be written
   */
  public void secure() throws IOException {
    LocalCertificates.create(folder, file().clusterId());
  }

  /** The identity to show to the nodes; empty if they work without TLS. */
  public Optional<Path> tls() {
    return LocalCertificates.ofClient(folder);
  }

  /** Its current record. */
  public synchronized ClusterFile file() {
    return file;
  }

  /** Its folder, absolute. */
  public Path folder() {
    return folder;
  }

  /** The data folders of the nodes that have run and were not removed. */
  public synchronized List<Path> dataFolders() throws IOException {
    List<Path> folders = new ArrayList<>();
    for (ClusterFile.Node node : file.there()) {
      if (launch.hasLog(node.number())) {
        folders.add(launch.nodeFolder(node.number()).resolve("data"));
      }
    }
    return folders;
  }

  /** Makes another folder, which has the data of the nodes, that of this cluster. */
  public synchronized void copyRecordTo(Path other) throws IOException {
    if (Files.exists(folder.resolve(NodeLaunch.SETTINGS))) {
      Files.copy(folder.resolve(NodeLaunch.SETTINGS), other.resolve(NodeLaunch.SETTINGS));
    }
    file.write(other);
  }

  /** The file that a node's process writes its output to. */
  public Path logFile(int node) {
    return launch.logFile(node);
  }

  /** Why the last process of a node ended, as its log says. */
  public synchronized String exitReason(int node) {
    return ExitReason.of(logFile(node), logStarts.getOrDefault(node, 0L));
  }

  /** The state of a node's process. */
  public synchronized Life life(int node) {
    return file.node(node).process().map(ProcessIdentity::life).orElse(Life.GONE);
  }

  /**
   * Starts a node, unless it runs or is paused.
   *
   * @return whether it was started
   */
  public synchronized boolean start(int node) throws IOException {
    if (life(node) != Life.GONE) {
      return false;
    }
    noteLog(node);
    ClusterFile.Node member = file.node(node);
    if (member.etcdPort() == 0) {
      member = member.withEtcdPort(unusedPorts(1).getFirst());
    }
    logStarts.put(node, logFile(node).toFile().length());
    Process process = launch.start(file, member);
    children.put(node, process);
    // Recorded at once: no node may run without a record of its process id.
    file = file.with(member.with(ProcessIdentity.ofRunning(process.pid())));
    file.write(folder);
    return true;
  }

  /**
   * Records that a node has a log, if it has one. From then on it does not start without a log,
   * because it could vote twice.
   */
  public synchronized void noteLog(int node) throws IOException {
    ClusterFile.Node member = file.node(node);
    if (!member.hasLog() && launch.hasLog(node)) {
      file = file.with(member.withLog());
      file.write(folder);
    }
  }

  /** Kills a node with SIGKILL and waits until it has ended; false if it was not running. */
  public boolean kill(int node) throws IOException, InterruptedException {
    noteLog(node);
    Optional<ProcessIdentity> process = processOf(node);
    return process.isPresent() && process.get().kill();
  }

  /**
   * Stops a node with SIGTERM, waits until it has ended, and kills it after ten seconds; false if
   * it was not running.
   */
  public boolean stop(int node) throws IOException, InterruptedException {
    noteLog(node);
    Optional<ProcessIdentity> process = processOf(node);
    return process.isPresent() && process.get().stop();
  }

  /** Freezes a node with SIGSTOP and waits until it has stopped; false if it is not running. */
  public boolean pause(int node) throws IOException, InterruptedException {
    Optional<ProcessIdentity> process = processOf(node);
    return process.isPresent() && process.get().pause();
  }

  /** Resumes a frozen node with SIGCONT; false if it is not running. */
  public boolean resume(int node) throws IOException, InterruptedException {
    Optional<ProcessIdentity> process = processOf(node);
    return process.isPresent() && process.get().resume();
  }

  /** Stops all nodes at the same time. */
  public void stopAll() throws IOException, InterruptedException {
    for (ClusterFile.Node node : file().nodes()) {
      if (life(node.number()) == Life.RUNNING) {
        node.process().ifPresent(process -> process.signal(Signal.TERM));
      }
    }
    for (ClusterFile.Node node : file().nodes()) {
      stop(node.number());
    }
  }

  /** Kills all nodes. */
  public void killAll() throws IOException, InterruptedException {
    for (ClusterFile.Node node : file().nodes()) {
      node.process().ifPresent(process -> process.signal(Signal.KILL));
    }
    for (ClusterFile.Node node : file().nodes()) {
      if (node.process().isPresent()) {
        node.process().get().kill();
      }
    }
  }

  /**
   * Deletes the files of the cluster, and its folder if nothing else is in it.
   *
   * @throws IOException if a node is still running, or a file cannot be deleted
   */
  public synchronized void wipe() throws IOException {
    for (ClusterFile.Node node : file.nodes()) {
      if (life(node.number()) != Life.GONE) {
        throw new IOException("node " + node.number() + " is still running; stop it first");
      }
    }
    for (ClusterFile.Node node : file.nodes()) {
      DurableFiles.delete(launch.nodeFolder(node.number()));
    }
    DurableFiles.delete(LocalCertificates.folder(folder));
    Files.deleteIfExists(folder.resolve(ClusterFile.NAME));
    Files.deleteIfExists(folder.resolve(FolderLock.NAME));
    try (Stream<Path> left = Files.list(folder)) {
      if (left.findAny().isPresent()) {
        return;
      }
    }
    Files.delete(folder);
  }

  private synchronized Optional<ProcessIdentity> processOf(int node) {
    return file.node(node).process();
  }
}
