package dev.palisade.kv.admin;

import dev.palisade.kv.etcd.cluster.EtcdVersion;
import dev.palisade.kv.rocks.RocksFigures;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.raft.core.Effect.RoleName;

/**
 * The metrics that etcd's dashboards and alerts read, with their names, types and labels, so that
 * these work for Palisade. Where the two differ, the help text says what Palisade measures.
 */
final class EtcdMetrics {
  private EtcdMetrics() {}

  static void add(NodeReadings node, Exposition into) {
    server(node, into);
    peers(node, into);
    into.histogram(
        "etcd_disk_wal_fsync_duration_seconds",
        "How long the disk takes to make writes to the log durable.",
        node.node().logSyncs());
    into.histogram(
        "etcd_disk_backend_commit_duration_seconds",
        "How long the state machine takes to apply one batch; it does not wait for the disk.",
        node.replica().applied());
    into.counter(
        "etcd_network_client_grpc_received_bytes_total",
        "Bytes received from clients.",
        node.traffic().receivedBytes());
    into.counter(
        "etcd_network_client_grpc_sent_bytes_total",
        "Bytes sent to clients.",
        node.traffic().sentBytes());
  }

  static void addSize(StateReadings state, Exposition into) {
    RocksFigures rocks = state.rocks();
    if (rocks != null) {
      size(rocks, state.disk(), into);
    }
    if (state.counts() instanceof StateReadings.Counts counts) {
      keys(counts, into);
    }
  }

  private static void keys(StateReadings.Counts counts, Exposition into) {
    into.counter("etcd_mvcc_put_total", "Puts that this node has applied.", counts.puts());
    into.counter(
        "etcd_mvcc_delete_total",
        "Keys that this node has deleted; each key of a range counts.",
        counts.deletions());
    if (counts.keys().isPresent()) {
      into.gauge(
          "etcd_debugging_mvcc_keys_total",
          "Keys that exist. The first scrape has them counted, and may lack this.",
          counts.keys().getAsLong());
    }
  }

  private static void server(NodeReadings node, Exposition into) {
    into.gauge(
        "etcd_server_version",
        "1, with the release of etcd that this node claims to be.",
        1,
        "server_version",
        EtcdVersion.OF_NODE);
    into.gauge(
        "etcd_cluster_version",
        "1, with the release of etcd that the cluster claims to be.",
        1,
        "cluster_version",
        EtcdVersion.MINOR);
    into.gauge(
        "etcd_server_has_leader",
        "1 while this node knows the leader, otherwise 0.",
        node.status().leader() != null);
    into.gauge(
        "etcd_server_is_leader",
        "1 while this node leads, otherwise 0.",
        node.status().role() == RoleName.LEADER);
    into.counter(
        "etcd_server_leader_changes_seen_total",
        "New leaders that this node has seen.",
        node.events().of(CountedEvent.LEADER_CHANGE));
    into.counter(
        "etcd_server_proposals_committed_total",
        "The commit index, as far as this node knows.",
        node.node().clusterCommitIndex());
    into.counter(
        "etcd_server_proposals_applied_total",
        "The applied index of this node.",
        node.appliedIndex());
    into.gauge(
        "etcd_server_proposals_pending",
        "Operations of clients that are not answered yet, including reads.",
        node.edge().operations().used());
    into.counter(
        "etcd_server_proposals_failed_total",
        "Operations that ended without a quorum.",
        node.operations().failedWith(ErrorCode.NO_QUORUM));
  }

  private static void peers(NodeReadings node, Exposition into) {
    node.node()
        .peers()
        .forEach(
            (peer, figures) -> {
              String to = String.valueOf(peer.value());
              into.histogram(
                  "etcd_network_peer_round_trip_time_seconds",
                  "Time from a heartbeat of this leader until the peer's answer.",
                  figures.roundTrips(),
                  "To",
                  to);
              into.counter(
                  "etcd_network_peer_sent_failures_total",
                  "Messages to a peer that were not sent.",
                  figures.dropped(),
                  "To",
                  to);
              into.counter(
                  "etcd_network_peer_sent_bytes_total",
                  "Bytes of messages to a peer.",
                  figures.sentBytes(),
                  "To",
                  to);
              into.counter(
                  "etcd_network_peer_received_bytes_total",
                  "Bytes of messages from a peer.",
                  figures.receivedBytes(),
                  "From",
                  to);
            });
  }

  private static void size(RocksFigures rocks, StateReadings.Disk disk, Exposition into) {

    into.gauge(
        "etcd_mvcc_db_total_size_in_bytes",
        "Size of the state, in files and in memory; with etcd-quota, without its indexes.",
        disk.stateBytes());
    into.gauge(
        "etcd_mvcc_db_total_size_in_use_in_bytes",
        "Estimate of the bytes that the newest data takes in the files.",
        Math.min(rocks.liveBytes(), disk.stateBytes()));
    into.gauge(
        "etcd_server_quota_backend_bytes",
        "How large the state can get: max-state-bytes, or less if its disk lacks the room.",
        disk.quotaBytes());
  }
}
