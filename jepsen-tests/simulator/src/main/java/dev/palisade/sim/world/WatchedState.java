package dev.palisade.sim.world;

import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.raft.Entry;
import dev.palisade.raft.EntryId;
import dev.palisade.raft.Membership;
import dev.palisade.raft.Snapshot;
import dev.palisade.raft.StateMachine;
import dev.palisade.raft.replica.Replica;
import dev.palisade.sim.oracle.Oracle;
import dev.palisade.sim.oracle.Oracles;
import dev.palisade.sim.oracle.Violation;
import java.io.IOException;
import java.util.List;

/** The state machine of a process; the oracles see everything that it applies. Not thread-safe. */
final class WatchedState implements StateMachine<Outcome> {
  private final SimNode node;
  private final SimProcess process;

  /** Checks that the process obeys the verdicts in the log. */
  private final Verdicts verdicts;

  private KvStateMachine machine;

  /**
   * @param replayedIndex the last index of the log at the start of the process
   */
  WatchedState(SimNode node, SimProcess process, KvStateMachine machine, long replayedIndex) {
    this.node = node;
    this.process = process;
    this.machine = machine;
    this.verdicts = new Verdicts(node.id(), replayedIndex);
  }

  KvStateMachine machine() {
    return machine;
  }

  @Override
  public EntryId applied() {
    return machine.applied();
  }

  @Override
  public void restore(Snapshot snapshot) throws IOException {
    EntryId before = machine.applied();
    machine = node.hardware().restoreState(snapshot, node.world().bounds());
    verdicts.forget();
    oracles().applied().restored(node.id(), before, snapshot, machine.stateHash());
    node.world().trace().note(node.id() + " restores a snapshot of " + snapshot.lastIncluded());
  }

  @Override
  public byte[] hash() {
    Hardware hardware = node.hardware();
    byte[] hash = machine.stateHash();
    // A state with a missing row may only learn of it from the other replicas.
    boolean isWrong =
        hardware.isDiverged()
            || hardware.lacksRow() && oracles().applied().isOtherHash(machine.appliedIndex(), hash);
    if (hardware.isDiverged()) {
      hash[0] ^= 1;
    }
    if (isWrong) {
      verdicts.misreported(machine.appliedIndex());
    }
    oracles().reports().reported(node.id(), machine.applied(), !isWrong);
    return hash;
  }

  /** Some wrong states do not match their own rows, others do. */
  @Override
  public byte[] recomputedHash() {
    return node.hardware().isDiverged() && verdicts.rowsFit() ? hash() : machine.recomputeHash();
  }

  @Override
  public long lastHlc() {
    return machine.lastHlc();
  }

  @Override
  public boolean needsGaps() {
    return machine.needsGaps();
  }

  @Override
  public boolean needsWallClock() {
    return machine.needsWallClock();
  }

  @Override
  public void preview(List<Entry> entries) {
    machine.preview(entries);
  }

  @Override
  public List<Outcome> apply(List<Entry> entries) {
    return apply(entries, () -> {});
  }

  @Override
  public List<Outcome> apply(List<Entry> entries, Runnable meanwhile) {
    Replica<Outcome> replica = process.replica();
    requireQuorum(entries.getLast().id(), replica.membership());
    verdicts.requireAcquitted();
    List<Outcome> outcomes =
        machine.apply(
            entries,
            () -> {
              process.payForRows();
              meanwhile.run();
            });
    List<Entry> applied = entries.subList(0, outcomes.size());
    verdicts.applied(applied, replica.membership());
    oracles()
        .trueTime()
        .applied(
            applied.getLast(),
            node.hardware().clock().trueMillis(),
            node.world().server().maxClockOffsetMillis());
    byte[] hash = node.hardware().lacksRow() ? null : machine.stateHash();
    oracles().logs().appliedIn(replica.status().term(), applied.getLast().id().index());
    oracles().applied().applied(node.id(), applied, outcomes, hash);
    node.world().revisions().reached(machine.revision());
    node.world()
        .trace()
        .note(3, machine.appliedIndex(), () -> node.id() + " applied " + machine.appliedIndex());
    process.payForRows();
    return outcomes;
  }

  /** An entry that is applied for the first time must be durable on a majority. */
  private void requireQuorum(EntryId id, Membership membership) {
    boolean isNews = id.index() > oracles().applied().lastIndex();
    if (isNews && !membership.isJoint() && !node.world().isAtMajority(membership, id)) {
      throw new Violation(
          Oracle.QUORUM_WRITES,
          "%s applies %s, which is not durable on a majority of %s"
              .formatted(node.id(), id, membership.voters()));
    }
  }

  /** A process may outlive them, if the other folders go back in time. */
  private Oracles oracles() {
    return node.world().oracles();
  }
}
