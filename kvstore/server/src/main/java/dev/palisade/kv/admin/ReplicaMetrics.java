package dev.palisade.kv.admin;

import dev.palisade.raft.core.Effect.RoleName;
import dev.palisade.raft.core.Status;
import dev.palisade.raft.jobs.JobFigures;
import dev.palisade.raft.jobs.LoopFigures;
import dev.palisade.raft.replica.ReplicaFigures;
import java.util.stream.Stream;

/** The metrics of the replica: elections, log, replication, queues and threads. */
final class ReplicaMetrics {
  private static final String STAGE = "palisade_stage_duration_seconds";
  private static final String STAGE_HELP =
      "Duration of a stage. admit: an operation from its arrival until the replica gets it."
          + " propose: a mutation from its arrival until the leader gives it a place"
          + " in the log. durable, commit: from then until the leader's disk, or the disks of a"
          + " majority, have it. apply: one batch in the state machine."
          + " confirm: a read from its arrival until a majority confirms the leader. read: from then"
          + " until the state was read. answer: from the result until the connection has it.";

  private ReplicaMetrics() {}

  static void add(NodeReadings node, Exposition into) {
    elections(node, into);
    log(node, into);
    stages(node, into);
    peers(node, into);
    queue("commands", node.replica().waitingCalls(), into);
    queue("peer_messages", node.replica().waitingMessages(), into);
    threads(node, into);
  }

  private static void elections(NodeReadings node, Exposition into) {
    Status status = node.status();
    into.gauge("palisade_raft_term", "The newest term that this node knows.", status.term());
    into.gauge(
        "palisade_raft_has_leader",
        "1 while this node knows the leader, otherwise 0.",
        status.leader() != null);
    into.gauge(
        "palisade_raft_is_leader",
        "1 while this node leads, otherwise 0.",
        status.role() == RoleName.LEADER);
  }

  private static void log(NodeReadings node, Exposition into) {
    Status status = node.status();
    into.gauge("palisade_log_last_index", "Index of the last log entry.", status.lastIndex());
    into.gauge(
        "palisade_log_durable_index",
        "The last log entry that is durable on this node.",
        status.durableIndex());
    into.gauge(
        "palisade_log_unsynced_bytes",
        "Bytes of the log that are not yet synced to disk.",
        node.node().unsyncedLogBytes());
    into.gauge(
        "palisade_raft_commit_index",
        "The commit index, as far as this node knows.",
        node.node().clusterCommitIndex());
    into.gauge(
        "palisade_raft_applied_index", "The applied index of this node.", node.appliedIndex());
    into.gauge(
        "palisade_raft_repairing",
        "1 while this node fetches data that its disk lost, otherwise 0.",
        node.isRepairing());
  }

  private static void stages(NodeReadings node, Exposition into) {
    into.histogram(
        "palisade_log_sync_duration_seconds",
        "How long the disk takes to make writes to the log durable.",
        node.node().logSyncs());
    into.histogram(STAGE, STAGE_HELP, node.operations().untilAdmitted(), "stage", "admit");
    into.histogram(STAGE, STAGE_HELP, node.operations().untilProposed(), "stage", "propose");
    into.histogram(STAGE, STAGE_HELP, node.replica().toDurable(), "stage", "durable");
    into.histogram(STAGE, STAGE_HELP, node.replica().toCommitted(), "stage", "commit");
    into.histogram(STAGE, STAGE_HELP, node.replica().applied(), "stage", "apply");
    into.histogram(STAGE, STAGE_HELP, node.operations().untilConfirmed(), "stage", "confirm");
    into.histogram(STAGE, STAGE_HELP, node.operations().untilRead(), "stage", "read");
    into.histogram(STAGE, STAGE_HELP, node.operations().untilAnswered(), "stage", "answer");
  }

  private static void peers(NodeReadings node, Exposition into) {
    node.node()
        .peers()
        .forEach(
            (peer, figures) -> {
              into.histogram(
                  "palisade_peer_round_trip_seconds",
                  "Time from a heartbeat of this leader until the peer's answer.",
                  figures.roundTrips(),
                  "peer",
                  peer.toString());
              into.counter(
                  "palisade_peer_dropped_messages_total",
                  "Messages to a peer that were not sent, because there was no connection or too"
                      + " many waited.",
                  figures.dropped(),
                  "peer",
                  peer.toString());
            });
    for (Status.Peer peer : node.status().peers()) {
      into.gauge(
          "palisade_peer_entries_behind",
          "Entries of this leader's log that the peer's disk does not have yet.",
          Math.max(0, node.status().lastIndex() - peer.matchIndex()),
          "peer",
          peer.node().toString());
    }
  }

  private static void queue(String name, ReplicaFigures.Queue queue, Exposition into) {
    ClientMetrics.queue(name, queue.bytes(), queue.limitBytes(), into);
  }

  private static void threads(NodeReadings node, Exposition into) {
    into.counter(
        "palisade_job_failures_total",
        "Exceptions of background jobs after which the node served on; health names the jobs.",
        node.jobs().stream().mapToLong(JobFigures::failures).sum());
    for (LoopFigures loop : node.node().loops()) {
      into.counter(
          "palisade_thread_busy_seconds_total",
          "How long a thread was busy, including waits for the disk.",
          loop.busyNanos() / 1e9,
          "thread",
          loop.name());
    }
    Stream.concat(node.node().loops().stream(), node.clientLoops().stream())
        .forEach(
            loop ->
                into.gauge(
                    "palisade_thread_turn_seconds",
                    "How long the current turn of a thread has taken; 0 while it waits for work.",
                    loop.turnNanos() / 1e9,
                    "thread",
                    loop.name()));
  }
}
