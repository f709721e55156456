package dev.palisade.kv.edge;

import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.auth.Need;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Outcome.Denied;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.Operation;
import dev.palisade.raft.replica.PendingProposal;
import dev.palisade.raft.replica.PendingRead;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The common part of lookups and keep-alives. They change nothing, so they are simply refused after
 * their deadline.
 */
abstract class Reading extends InFlight implements PendingRead {
  Reading(Operation operation, long deadlineNanos, Reply reply, EdgeParts parts) {
    super(operation.getId(), deadlineNanos, operation.getSerializedSize(), reply, parts);
  }

  /** What the caller must be allowed to do. */
  abstract List<Need> needs();

  /** The state may be read now. Runs on the applying thread. */
  abstract void read();

  /** Why the caller may not have the answer now; null if it may. Only for the applying thread. */
  final @Nullable Error denial() {
    KvStateMachine machine = parts().state().get();
    if (!machine.policy().isEnforced()) {
      return null;
    }
    Denied denied = machine.denialOf(machine.policy().callerOf(proof()), needs());
    return denied == null ? null : WireErrors.of(denied);
  }

  /** Asks the leader. */
  @Override
  void start(List<PendingProposal<Outcome>> proposals) {
    parts().replica().read(this);
  }

  @Override
  public final void ready() {
    leavePipeline();
    Error denial = denial();
    if (denial == null) {
      read();
    } else {
      end(denial);
    }
  }

  @Override
  public void confirmed(long term) {
    ledIn(term);
    counts().confirmed(ageNanos());
    times().confirmed(parts().nowNanos());
  }

  @Override
  Error late() {
    return parts().leadership().isKnown()
        ? WireErrors.deadline("the deadline passed before the read began", Error.Outcome.REFUSED)
        : WireErrors.noQuorum("no majority answered in time", Error.Outcome.REFUSED);
  }
}
