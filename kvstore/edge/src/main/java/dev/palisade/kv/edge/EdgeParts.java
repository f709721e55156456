package dev.palisade.kv.edge;

import dev.palisade.kv.access.Policy;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.command.Command.Guard;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.lock.Ownership;
import dev.palisade.kv.state.store.Lineage;
import dev.palisade.proto.kv.Error;
import dev.palisade.raft.replica.Replica;
import java.util.function.Supplier;

/**
 * The objects that all operations of a node share.
 *
 * @param state the current state machine, which a snapshot may replace
 * @param unshownCounts take the operations that are no traffic; nobody reads them
 */
record EdgeParts(
    Replica<Outcome> replica,
    Supplier<KvStateMachine> state,
    Leadership leadership,
    Admission admission,
    Admission renewals,
    AdmissionQueue queue,
    InFlightOperations inFlight,
    Space space,
    AnswerMemory answers,
    SessionExpiry sessions,
    OperationCounts counts,
    OperationCounts unshownCounts,
    LeaseClock leases,
    LongPolls held,
    NotableCalls notable,
    RefusedReads refusedReads,
    Ports ports,
    long maxClockOffsetMillis) {
  /** The roles and principals that this node has applied. Any thread. */
  Policy policy() {
    return state.get().policy();
  }

  /** The identity of the cluster, as far as this node has applied the log. Any thread. */
  Lineage lineage() {
    return state.get().lineage();
  }

  /** The room for operations of this class. */
  Admission admission(WorkClass kind) {
    return kind == WorkClass.RENEW ? renewals : admission;
  }

  /** Where the operations of this caller are counted. */
  OperationCounts countsOf(Reply reply) {
    return reply.isTraffic() ? counts : unshownCounts;
  }

  /** The leases and locks of the current state. */
  Ownership ownership() {
    return state.get().ownership();
  }

  /** The error for a read or a watch with this token; a leader records the refusal. */
  Error refused(Outcome.Fenced refusal) {
    if (leadership.isHere()) {
      refusedReads.add(new Guard(refusal.state().fence(), refusal.presentedToken()));
    }
    return WireErrors.of(refusal);
  }

  long nowNanos() {
    return ports.time().monotonicNanos();
  }
}
