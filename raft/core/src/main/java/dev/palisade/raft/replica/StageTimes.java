package dev.palisade.raft.replica;

import dev.palisade.raft.DurationCounts;
import dev.palisade.raft.EntryId;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.clock.TimeSource;
import dev.palisade.raft.core.Event;
import dev.palisade.raft.core.Status;
import dev.palisade.raft.replica.spi.TracedEntry;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Predicate;

/**
 * Notes when the proposals of a leader reach their stages, for those who ask where the time of a
 * call went. It decides nothing. Only the replica's turn calls it; any thread may read the counts.
 */
final class StageTimes {
  private final NodeId self;
  private final TimeSource time;
  private final AppendTimes appends;
  private final TracedEntries traced;
  private final DurationCounts toDurable = new DurationCounts();
  private final DurationCounts toCommitted = new DurationCounts();

  // Ascending by index. The calls that wait for them are limited, and so are these.
  private final ArrayDeque<ProposalStages> notDurable = new ArrayDeque<>();
  private final ArrayDeque<ProposalStages> notCommitted = new ArrayDeque<>();

  private final WorkTimes work = new WorkTimes();
  private long syncs;

  StageTimes(NodeId self, TimeSource time, AppendTimes appends, TracedEntries traced) {
    this.self = self;
    this.time = time;
    this.appends = appends;
    this.traced = traced;
  }

  /** From the proposal of a command until the leader's own log has it on disk. */
  DurationCounts toDurable() {
    return toDurable;
  }

  /** From the proposal of a command until a majority has it on disk. */
  DurationCounts toCommitted() {
    return toCommitted;
  }

  /** How long the replica's own work takes, for the failure detectors. Any thread may read it. */
  WorkTimes work() {
    return work;
  }

  /** At the end of its turn, the replica has this status. */
  void turnEnded(Status now) {
    work.turnEnded(now, time.monotonicNanos());
  }

  /** This many commands are the entries from {@code firstIndex} on. */
  ProposalStages proposed(long firstIndex, int commands) {
    ProposalStages stages = new ProposalStages(firstIndex, commands, time.monotonicNanos());
    notDurable.add(stages);
    notCommitted.add(stages);
    return stages;
  }

  /** These calls are the entries from this one on. The followers take part in their traces. */
  ProposalStages accepted(
      EntryId first, List<? extends PendingProposal<?>> calls, List<NodeId> members) {
    traced.proposed(first, calls, members);
    return proposed(first.index(), calls.size());
  }

  /** A leader's traced entry is on its way to this replica. */
  void follow(TracedEntry entry) {
    traced.received(entry, time.monotonicNanos());
  }

  /** Whether a proposal or a traced entry has not reached all stages. */
  boolean isWaiting() {
    return !notDurable.isEmpty() || !notCommitted.isEmpty() || !traced.isEmpty();
  }

  /**
   * After this event, everything up to these indexes is durable here, and at a majority. Call it
   * before the effects of the event, which may end calls.
   */
  void stepped(Event event, long durableIndex, long commitIndex, Predicate<EntryId> isInLog) {
    if (!traced.isEmpty()) {
      traced.durable(durableIndex, isInLog, time.monotonicNanos());
    }
    if (isReached(notDurable, durableIndex)) {
      long now = time.monotonicNanos();
      syncs++;
      while (isReached(notDurable, durableIndex)) {
        ProposalStages each = notDurable.remove();
        each.durable(syncs, appends.of(each), now);
        toDurable.record(now - each.proposedNanos(), each.commands());
      }
    }
    if (isReached(notCommitted, commitIndex)) {
      long now = time.monotonicNanos();
      NodeId last = event instanceof Event.Received(var from, _) ? from : self;
      while (isReached(notCommitted, commitIndex)) {
        ProposalStages each = notCommitted.remove();
        each.committed(last, now);
        toCommitted.record(now - each.proposedNanos(), each.commands());
      }
    }
  }

  private static boolean isReached(ArrayDeque<ProposalStages> waiting, long index) {
    return !waiting.isEmpty() && waiting.getFirst().lastIndex() <= index;
  }

  /** Another leader decides about the rest. */
  void leadershipLost() {
    notDurable.clear();
    notCommitted.clear();
  }
}
