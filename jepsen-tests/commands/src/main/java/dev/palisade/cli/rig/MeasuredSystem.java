package dev.palisade.cli.rig;

import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.bench.Workload;
import dev.palisade.cli.load.ClientWorkload;
import dev.palisade.harness.cluster.Cluster;
import dev.palisade.harness.cluster.ClusterException;
import dev.palisade.harness.cluster.Preloaded.Disk;
import dev.palisade.harness.fault.DelayedSyncs;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** A system that the rig can start, call and disturb. The names are those of the command line. */
public enum MeasuredSystem {
  palisade,
  /** The etcd on the PATH. */
  etcd;

  /** Three nodes with default settings. */
  public ClusterSetup setup() throws IOException {
    return this == palisade ? ClusterSetup.palisade(Map.of()) : ClusterSetup.etcd();
  }

  /** The flags for an election timeout, with five heartbeats in it: the fewest that etcd allows. */
  public List<String> timingFlags(int electionMillis) {
    int heartbeatMillis = electionMillis / 5;
    return this == palisade
        ? List.of(
            "--election-timeout-millis=" + electionMillis, "--heartbeat-millis=" + heartbeatMillis)
        : List.of(
            "--election-timeout=" + electionMillis, "--heartbeat-interval=" + heartbeatMillis);
  }

  /** Its plain gRPC calls. */
  public Protocol protocol() {
    return this == palisade ? new PalisadeProtocol() : new EtcdProtocol();
  }

  /** A client that finds its way among the nodes as the system's own does. */
  public Workload connect(List<String> endpoints, Duration timeout) {
    return this == palisade
        ? new ClientWorkload(endpoints, timeout)
        : new EtcdWorkload(endpoints, timeout);
  }

  /**
   * Makes a node's disk slow or stalled.
   *
   * @return heals it
   */
  public Runnable failDisk(Cluster cluster, int node, Disk how) throws InterruptedException {
    if (this == etcd) {
      Duration delay = how == Disk.STALLED ? Duration.ofMinutes(10) : Duration.ofMillis(100);
      try {
        return DelayedSyncs.of(cluster, node, delay)::close;
      } catch (ClusterException e) {
        throw new CommandFailed(ExitCode.ERROR, String.valueOf(e.getMessage()));
      }
    }
    cluster.preloaded(node).setDisk(how);
    return () -> cluster.preloaded(node).setDisk(Disk.FINE);
  }

  /** Whether the node has met the fault of {@link #failDisk}. Ask before it is healed. */
  public boolean hasMetDiskFault(Cluster cluster, int node) {
    // For etcd, failDisk has waited until strace traces its syncs.
    return this == etcd || cluster.preloaded(node).touched() > 0;
  }
}
