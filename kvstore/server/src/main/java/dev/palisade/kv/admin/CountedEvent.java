package dev.palisade.kv.admin;

/** The events of a node that have a counter. {@link EventCounts#add} counts one. */
public enum CountedEvent {
  LEADER_CHANGE("palisade_raft_leader_changes_total", "New leaders that this node has seen."),
  ELECTION(
      "palisade_raft_elections_total",
      "Elections that this node began because it heard no leader."),
  MESSAGE_REFUSED(
      "palisade_raft_refused_messages_total", "Messages of peers that no correct node sends."),
  CLOCK_REFUSED(
      "palisade_clock_refusals_total",
      "Timestamps of peers that were too far ahead of this node's clock."),
  LOSS_DETECTED(
      "palisade_log_losses_total", "How often this node lost entries that it had acknowledged."),
  TRACE_DROPPED(
      "palisade_traces_dropped_total", "Traced calls whose spans did not reach the collector."),
  EVACUATION(
      "palisade_evacuations_total",
      "Times that this node led, failed partially, and asked another one to lead."),
  STATES_DIFFERED(
      "palisade_state_differences_total",
      "Comparisons in which this leader found members with different states."),
  SNAPSHOT_INSTALLED(
      "palisade_snapshots_installed_total",
      "Snapshots of other nodes that replaced this node's state.");

  final String metric;
  final String help;

  CountedEvent(String metric, String help) {
    this.metric = metric;
    this.help = help;
  }
}
