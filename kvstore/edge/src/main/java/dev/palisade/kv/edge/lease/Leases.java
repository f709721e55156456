package dev.palisade.kv.edge.lease;

import dev.palisade.kv.edge.call.Arrival;
import dev.palisade.kv.edge.call.Reading;
import dev.palisade.kv.edge.call.Reads;
import dev.palisade.kv.edge.node.InternalCommand;
import dev.palisade.kv.edge.node.Leadership;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.lock.Ownership;
import dev.palisade.proto.kv.Operation;
import dev.palisade.raft.replica.PendingProposal;
import dev.palisade.raft.replica.Replica;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * The leader's part in leases: it keeps their time in a {@link LeaseClock}, and proposes the
 * entries that end them. Only the applying thread may call the methods, unless one says otherwise.
 */
public final class Leases {
  /** An entry that was not proposed in this time is decided again. */
  private static final long DEADLINE_NANOS = 1_000_000_000;

  private final LeaseClock clock = new LeaseClock();
  private final UnansweredRenewals unanswered = new UnansweredRenewals();
  private final Reads reads;
  private final Replica<Outcome> replica;
  private final Supplier<KvStateMachine> state;
  private final Leadership leadership;

  public Leases(
      Reads reads,
      Replica<Outcome> replica,
      Supplier<KvStateMachine> state,
      Leadership leadership) {
    this.reads = reads;
    this.replica = replica;
    this.state = state;
    this.leadership = leadership;
  }

  /**
   * The operation that renews leases. Any thread.
   *
   * @throws IllegalArgumentException if it names too many
   */
  public Reading renewal(Operation operation, Arrival arrival) {
    return new Renewal(operation, arrival, reads, clock, unanswered, replica);
  }

  /** The operation that reads one lease, or lists them. Any thread. */
  public Reading lookup(Operation operation, Arrival arrival) {
    return new LeaseLookup(operation, arrival, reads, clock);
  }

  /** A lease was granted: its time begins now. */
  public void granted(long nowNanos) {
    clock.granted(state.get().ownership(), leadership.leadingTerm(), nowNanos);
  }

  /** A write took this long from its begin to its outcome. */
  public void writeTook(long nanos, long nowNanos) {
    clock.writeTook(nanos, nowNanos);
  }

  /** Call it every few milliseconds, in every role. Any thread. */
  public void tick() {
    unanswered.prune(leadership.isHere() && !state.get().ownership().hasNoLeases());
  }

  /** Whether {@link #proposeWhatIsDue} has something to do. Any thread. */
  public boolean isDue(long leadingTerm, long nowNanos) {
    Ownership ownership = state.get().ownership();
    return !ownership.hasNoLeases()
        && (unanswered.hasFailed() || clock.isDue(leadingTerm, nowNanos, ownership));
  }

  /**
   * Proposes to end the leases that were not renewed, which passes their locks on, and checkpoints.
   *
   * @param leadingTerm the term in which this node led when this turn was requested
   */
  public void proposeWhatIsDue(long leadingTerm, long nowNanos) {
    unanswered.holdLeases(nowNanos);
    List<PendingProposal<Outcome>> proposals = new ArrayList<>(2);
    for (Command command : clock.decide(state.get().ownership(), leadingTerm, nowNanos)) {
      proposals.add(new InternalCommand(command, nowNanos + DEADLINE_NANOS, clock::ended));
    }
    if (!proposals.isEmpty()) {
      replica.propose(proposals);
    }
  }
}
