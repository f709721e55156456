package dev.palisade.kv.edge.write;

import dev.palisade.kv.edge.node.InternalCommand;
import dev.palisade.kv.edge.node.ObserverRead;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.auth.Needs;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Request;
import dev.palisade.raft.FeatureLevel;
import dev.palisade.raft.Invariant;
import dev.palisade.raft.replica.Replica;
import java.util.List;
import java.util.function.Supplier;

/**
 * Splits a client's compaction into steps. Each drops a few revisions, so that later writes wait
 * for some milliseconds and not until everything is dropped. It takes no step for a command that
 * the state would refuse. If the command fails after a step, its outcome is unknown.
 *
 * <p>From {@link FeatureLevel#SWEEP_IN_STEPS} on it only finds the revision; see {@link
 * SweepSteps}.
 */
final class CompactionInSteps {
  private final Replica<Outcome> replica;
  private final Supplier<KvStateMachine> state;
  private final Request request;
  private final long keep;
  private final Mutation last;

  /** The oldest revision that stays; 0 until the first step has read the state. */
  private volatile long revision;

  private volatile boolean hasBegun;

  /** The compacted revision that the previous step found. Used by the applying thread only. */
  private long reached = -1;

  /**
   * Compacts as this request asks.
   *
   * @param keep how many of the newest revisions stay; 0 to use the revision of the request
   * @param last the client's own command. It is proposed in any case, even if this node cannot
   *     continue: its answer then tells the client why
   */
  CompactionInSteps(
      Replica<Outcome> replica,
      Supplier<KvStateMachine> state,
      Request request,
      long keep,
      Mutation last) {
    this.replica = replica;
    this.state = state;
    this.request = request;
    this.keep = keep;
    this.last = last;
    revision = keep == 0 && request.command() instanceof Command.Compact(var at) ? at : 0;
  }

  void run() {
    replica.readForObserver(new ObserverRead(last.deadlineNanos(), this::step, this::finish));
  }

  /** Whether a step was proposed. Any thread. */
  boolean hasBegun() {
    return hasBegun;
  }

  private void step() {
    KvStateMachine machine = state.get();
    if (revision == 0) { // Revisions that a restore skipped do not count.
      revision = machine.revisionOf(Math.max(1, machine.ordinalOf(machine.revision()) - keep + 1));
    }
    long compacted = machine.compactedRevision();
    long from = machine.ordinalOf(compacted);
    Invariant.check(
        compacted >= reached,
        "the compacted revision never falls: %d after %d",
        compacted,
        reached);
    boolean isStuck = compacted == reached;
    reached = compacted;
    if (machine.featureLevel() >= FeatureLevel.SWEEP_IN_STEPS
        || isStuck
        || wouldNotRun(machine)
        || machine.ordinalOf(revision) - from <= HistoryCompaction.MOST_AT_ONCE) {
      finish();
      return;
    }
    hasBegun = true;
    Command next = new Command.Compact(machine.revisionOf(from + HistoryCompaction.MOST_AT_ONCE));
    replica.propose(
        List.of(new InternalCommand(next, request.caller(), last.deadlineNanos(), this::run)));
  }

  private boolean wouldNotRun(KvStateMachine machine) {
    Request.Once once = request.once();
    return revision > machine.revision()
        || machine.revisionOf(machine.ordinalOf(revision)) != revision
        || machine.denialOf(request.caller(), Needs.of(request)) != null
        || (once != null && machine.mayHaveApplied(once)); // Or its session has ended.
  }

  private void finish() {
    if (revision == 0) {
      last.expired(); // The state could not be read.
    } else {
      last.proposeAs(
          new Request(request.once(), new Command.Compact(revision)).by(request.caller()));
    }
  }
}
