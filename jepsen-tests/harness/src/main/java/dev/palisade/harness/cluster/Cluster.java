package dev.palisade.harness.cluster;

import dev.palisade.harness.net.Address;
import dev.palisade.harness.net.CutListener;
import dev.palisade.harness.net.Net;
import dev.palisade.harness.net.Nets;
import dev.palisade.harness.net.RecordingNet;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * The nodes of one run. Whether the run is closed, interrupted or killed, no process and no network
 * is left; only files stay. Thread-safe.
 */
public final class Cluster implements AutoCloseable {
  private static final long POLL_MILLIS = 50;

  private final SystemUnderTest system;
  private final RecordingNet net;
  private final Reaper reaper;
  private final SmallDisks disks;
  private final Set<Preload> preloads;
  private final NodeSlots slots;
  private final Optional<Members> members;
  private final Map<Integer, Preloaded> preloaded = new TreeMap<>();
  private final Deque<Runnable> beforeEnd = new ArrayDeque<>();
  private final List<ClientProcess> clients = new ArrayList<>();
  private final Thread atExit = new Thread(this::end, "end-cluster");
  private boolean ended;

  private Cluster(SystemUnderTest system, ClusterShape shape, RecordingNet net, Reaper reaper) {
    this.system = system;
    this.net = net;
    this.reaper = reaper;
    this.disks = new SmallDisks(reaper);
    this.preloads = shape.preloads();
    this.members = system.membership().map(changes -> new Members(this, changes));
    List<NodePlan> plans = NodeSlots.plans(NodeSlots.count(system, shape), net, shape.directory());
    this.slots = new NodeSlots(plans, shape.nodes(), this::command, reaper);
    plans.forEach(plan -> preloaded.put(plan.number(), new Preloaded(preloads, plan, system)));
  }

  /**
   * Creates the network and starts every node. Returns at once, without waiting until they serve.
   *
   * @throws ClusterException or {@link dev.palisade.harness.net.NetException} when something is not
   *     available; nothing is left running then
   */
  public static Cluster start(SystemUnderTest system, ClusterShape shape) {
    system
        .unavailableReason()
        .ifPresent(
            why -> {
              throw new ClusterException("cannot run " + system.name() + " here: " + why);
            });
    int count = NodeSlots.count(system, shape);
    RecordingNet net =
        new RecordingNet(
            Nets.open(shape.net(), count, system.peerPorts(), new SplittableRandom(shape.seed())));
    Reaper reaper = Reaper.start(net.cleanup());
    Cluster cluster = new Cluster(system, shape, net, reaper);
    Runtime.getRuntime().addShutdownHook(cluster.atExit);
    boolean started = false;
    try {
      cluster.preloaded.values().forEach(Preloaded::prepare);
      if (shape.diskMib() > 0) {
        cluster.nodes().forEach(node -> cluster.disks.mount(cluster.plan(node), shape.diskMib()));
      }
      cluster.nodes().forEach(cluster::start);
      started = true;
      return cluster;
    } finally {
      if (!started) {
        cluster.close();
      }
    }
  }

  private List<String> command(NodePlan plan, List<NodePlan> all) {
    List<String> line = ofItsOwn("node-" + plan.number());
    line.add("env");
    system.environment(plan).forEach((name, value) -> line.add(name + "=" + value));
    preloaded(plan.number()).environment().forEach((name, value) -> line.add(name + "=" + value));
    line.addAll(system.command(plan, all));
    return net.inside(plan.number(), line);
  }

  /**
   * Ctrl-C and closing a terminal signal every process in the terminal's group, but nodes must only
   * be stopped by their process id. Signals ignored here stay ignored after exec.
   */
  private static List<String> ofItsOwn(String name) {
    return new ArrayList<>(List.of("/bin/sh", "-c", "trap '' INT HUP; exec \"$@\"", name));
  }

  /**
   * Starts a client in a separate process. It is killed before the nodes stop.
   *
   * @param name for messages
   * @param command must exit when its standard input is closed
   * @param errors receives its standard error
   * @throws ClusterException if it cannot be started, or the cluster is being closed
   */
  public synchronized ClientProcess startClient(String name, List<String> command, Path errors) {
    if (ended) {
      throw new ClusterException("could not start " + name + ": the cluster is closing");
    }
    List<String> line = ofItsOwn(name);
    line.addAll(command);
    ClientProcess client = ClientProcess.start(name, line, errors, reaper);
    clients.add(client);
    return client;
  }

  /** The system under test. */
  public SystemUnderTest system() {
    return system;
  }

  /** The network between the nodes. */
  public Net net() {
    return net;
  }

  /** Sets the listener for cut links, replacing any earlier one. */
  public void setCutListener(CutListener listener) {
    net.setListener(listener);
  }

  /** The libraries that its nodes were started with. */
  public Set<Preload> preloads() {
    return preloads;
  }

  /** Numbers of the nodes that are members or are about to be, ascending. */
  public List<Integer> nodes() {
    return slots.members();
  }

  /** Numbers of all nodes that can ever be members, ascending from 1. */
  public List<Integer> slots() {
    return slots.all();
  }

  /** Changes the membership; empty if this system does not support that. */
  public Optional<Members> members() {
    return members;
  }

  /** Makes a node a member; it is down and has no files. */
  void addMember(int node) {
    slots.addMember(node, system.membership().orElseThrow());
  }

  /** Removes a node from the members; its process may keep running for a while. */
  void removeMember(int node) {
    slots.removeMember(node);
  }

  /** The size of a majority. */
  public int majority() {
    return nodes().size() / 2 + 1;
  }

  /** Paths and addresses of a node. */
  public NodePlan plan(int node) {
    return process(node).plan();
  }

  /** The address on which a node serves clients. */
  public Address clientAddress(int node) {
    return plan(node).client();
  }

  /** How clients connect to the nodes. */
  public ClientTls clientTls() {
    return system.clientTls(plan(1));
  }

  /** The log file with a node's output. */
  public Path log(int node) {
    return process(node).log();
  }

  /** The state of a node's process. */
  public Life life(int node) {
    return process(node).life();
  }

  /** The process id of a node; empty while it is down. */
  public OptionalLong pid(int node) {
    return process(node).pid();
  }

  /**
   * Starts a node and returns true, unless it is already running, is not a member, or the cluster
   * is closing.
   */
  public boolean start(int node) {
    return nodes().contains(node) && process(node).start();
  }

  /** Kills a node by SIGKILL and waits until it has exited; false if it was not running. */
  public boolean kill(int node) {
    return process(node).kill();
  }

  /** Stops a node by SIGTERM, and kills it after ten seconds; false if it was not running. */
  public boolean stop(int node) {
    return process(node).stop();
  }

  /** Freezes a node and returns once it has stopped; false if it is not running. */
  public boolean pause(int node) {
    return process(node).pause();
  }

  /** Resumes a frozen node; false if it is not frozen. */
  public boolean resume(int node) {
    return process(node).resume();
  }

  /** Waits until a node's process exits by itself; false if it does not in time. */
  public boolean awaitEnd(int node, Duration atMost) {
    return process(node).awaitEnd(atMost.toMillis());
  }

  /** Controls a node's clock and disk, as far as the libraries it was started with allow. */
  public Preloaded preloaded(int node) {
    Preloaded files = preloaded.get(node);
    if (files == null) {
      throw new ClusterException("unknown node " + node);
    }
    return files;
  }

  /**
   * Fills a node's {@linkplain SmallDisks own disk} until this much is free, as another program
   * would.
   *
   * @return the file that takes the room
   * @throws ClusterException if the node uses the machine's disk
   */
  public Path fillDisk(int node, long freeBytes) throws IOException {
    return disks.fill(node, freeBytes);
  }

  /** A node's own view of itself; a node that is not running is not asked. */
  public NodeView observe(int node) {
    return life(node) == Life.UP ? system.observe(plan(node)) : NodeView.unreachable();
  }

  /** The leader: of the nodes that claim to lead, the one with the highest term. */
  public Optional<Integer> leader() {
    Optional<Integer> leader = Optional.empty();
    long term = -1;
    for (int node : nodes()) {
      NodeView view = observe(node);
      if (view.leads() && view.term() > term) {
        leader = Optional.of(node);
        term = view.term();
      }
    }
    return leader;
  }

  /** Whether all nodes are running and serving, and the membership is as requested. */
  public boolean isReady() {
    return members.map(Members::isSettled).orElse(true)
        && nodes().stream().allMatch(n -> life(n) == Life.UP && system.ready(plan(n)));
  }

  /**
   * Waits until all nodes are running and serving.
   *
   * @return false when they do not in time
   */
  public boolean awaitReady(Duration atMost) throws InterruptedException {
    long deadline = System.nanoTime() + atMost.toNanos();
    while (!isReady()) {
      if (System.nanoTime() - deadline > 0) {
        return false;
      }
      Thread.sleep(POLL_MILLIS);
    }
    return true;
  }

  /** Nodes whose process exited without being asked to, with exit code and reason. */
  public List<String> unexpectedExits() {
    List<String> ended = new ArrayList<>();
    for (NodeProcess node : nodes().stream().map(this::process).toList()) {
      if (node.isEndingOfItself()) {
        ended.add(
            "n%d exited with code %d: %s"
                .formatted(node.plan().number(), node.exitCode(), node.exitReason()));
      }
    }
    return ended;
  }

  /** Starts every node that is down and resumes every paused one; returns those nodes. */
  public List<Integer> revive() {
    return nodes().stream().filter(node -> start(node) || resume(node)).toList();
  }

  /**
   * Registers an action to run before the nodes are stopped, also when this process is interrupted.
   * The last one registered runs first. If the cluster is closing or closed, the action runs at
   * once.
   */
  public void beforeEnd(Runnable action) {
    synchronized (this) {
      if (!ended) {
        beforeEnd.push(action);
        return;
      }
    }
    action.run();
  }

  /** Kills all nodes and removes the network. Idempotent. */
  @Override
  public void close() {
    end();
    try {
      Runtime.getRuntime().removeShutdownHook(atExit);
    } catch (IllegalStateException exiting) {
      return; // The hook finds nothing to do.
    }
  }

  private void end() {
    List<Runnable> actions;
    synchronized (this) {
      if (ended) {
        return;
      }
      ended = true;
      actions = List.copyOf(beforeEnd);
    }
    try {
      actions.forEach(Runnable::run);
      clients.forEach(ClientProcess::close);
    } finally {
      members.ifPresent(Members::stop);
      slots.end();
      net.close();
      disks.close();
      reaper.close();
    }
  }

  private NodeProcess process(int node) {
    return slots.process(node);
  }
}
