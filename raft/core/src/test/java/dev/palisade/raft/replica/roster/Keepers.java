package dev.palisade.raft.replica.roster;

import dev.palisade.raft.FeatureLevel;
import dev.palisade.raft.HardState;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.clock.TimeSource;
import dev.palisade.raft.log.FaultDisk;
import dev.palisade.raft.log.RosterFile;
import dev.palisade.raft.replica.spi.ReplicaListener;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/** The roster keepers of a cluster, with disks in memory and a clock that the test moves. */
final class Keepers implements TimeSource {
  private static final long STEP_NANOS = 10_000_000;

  private final TreeMap<Integer, FaultDisk> disks = new TreeMap<>();
  private final TreeMap<Integer, RosterKeeper> running = new TreeMap<>();
  private final TreeSet<Integer> refused = new TreeSet<>();
  private final TreeMap<Integer, Integer> programs = new TreeMap<>();
  private final TreeMap<Integer, Integer> foundingLevels = new TreeMap<>();
  private final Set<List<Integer>> cut = new HashSet<>();
  private Membership membership;
  private long nowNanos;
  private long starts;

  Keepers(int... voters) {
    membership = ofVoters(voters);
  }

  static Membership ofVoters(int... voters) {
    return Membership.ofVoters(Arrays.stream(voters).mapToObj(NodeId::new).toList());
  }

  /** Changes the configuration of all nodes that were started without one of their own. */
  void change(Membership now) {
    membership = now;
  }

  /** Starts these nodes with logs that have no term. */
  void start(int... nodes) throws IOException {
    for (int node : nodes) {
      startWithLog(node, HardState.INITIAL);
    }
  }

  void startWithLog(int node, HardState log) throws IOException {
    launch(node, log, () -> membership);
  }

  /** Starts a node that knows only the members of its settings. */
  void startWithSettings(int node, Membership settings) throws IOException {
    launch(node, HardState.INITIAL, () -> settings);
  }

  private void launch(int node, HardState log, Supplier<Membership> known) throws IOException {
    RosterKeeper.Ports ports =
        new RosterKeeper.Ports(
            known,
            level -> foundingLevels.put(node, level),
            (to, message) -> carry(node, to, message),
            this,
            () -> {},
            new ReplicaListener() {});
    RosterFile file = RosterFile.open(disk(node));
    refused.remove(node);
    running.put(
        node,
        new RosterKeeper(
            new NodeId(node),
            programs.getOrDefault(node, FeatureLevel.newest()),
            log,
            file,
            ++starts << 8,
            ports));
  }

  private void carry(int from, NodeId to, RosterMessage message) {
    RosterKeeper receiver = running.get(to.value());
    if (receiver != null && !cut.contains(List.of(from, to.value()))) {
      receiver.received(new NodeId(from), keeper(from).folder(), message);
    }
  }

  /** From now on, the messages in this direction are lost. */
  void cut(int from, int to) {
    cut.add(List.of(from, to));
  }

  void heal() {
    cut.clear();
  }

  /** From its next start on, the node's program supports only this feature level. */
  void install(int node, int level) {
    programs.put(node, level);
  }

  /** What the keeper has last told its replica. */
  int foundingLevel(int node) {
    return Objects.requireNonNull(foundingLevels.get(node));
  }

  void stop(int... nodes) {
    Arrays.stream(nodes).forEach(running::remove);
  }

  /** Stops the node, and gives it this disk. */
  void mount(int node, FaultDisk disk) {
    stop(node);
    disks.put(node, disk);
  }

  void wipe(int... nodes) {
    Arrays.stream(nodes).forEach(node -> mount(node, new FaultDisk()));
  }

  FaultDisk disk(int node) {
    return disks.computeIfAbsent(node, _ -> new FaultDisk());
  }

  RosterKeeper keeper(int node) {
    return Objects.requireNonNull(running.get(node), "it does not run");
  }

  void runMillis(long millis) {
    for (long end = nowNanos + millis * 1_000_000; nowNanos < end; nowNanos += STEP_NANOS) {
      for (int node : List.copyOf(running.keySet())) {
        try {
          keeper(node).runOnce();
        } catch (IdHasRunException e) {
          stop(node);
          refused.add(node);
        }
      }
    }
  }

  List<Integer> takingPart() {
    return running.keySet().stream().filter(node -> keeper(node).takesPart()).toList();
  }

  List<Integer> refused() {
    return List.copyOf(refused);
  }

  @Override
  public long monotonicNanos() {
    return nowNanos;
  }

  @Override
  public long wallMillis() {
    return nowNanos / 1_000_000;
  }
}
