package dev.palisade.kv.edge.call;

import dev.palisade.kv.access.Policy;
import dev.palisade.kv.access.Proof;
import dev.palisade.kv.edge.node.Leadership;
import dev.palisade.kv.edge.wire.WireErrors;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.auth.Authorizer;
import dev.palisade.kv.state.auth.Need;
import dev.palisade.kv.state.command.Outcome.Denied;
import dev.palisade.proto.kv.Operation;
import java.util.List;
import java.util.function.Supplier;

/**
 * Admits the operations that read, and asks the replica for the moment at which they may read the
 * state. Thread-safe.
 */
public final class Reads {
  private final Calls calls;

  private final Supplier<KvStateMachine> state;
  private final Leadership leadership;

  public Reads(Calls calls, Supplier<KvStateMachine> state) {
    this.calls = calls;

    this.state = state;
    leadership = calls.routing().leadership();
  }

  /** It is answered once a majority has confirmed the leader. */
  public void take(Operation operation, Reading reading, Arrival arrival) {
    if (isEnforcingRoles() && isBarred(operation, reading.needs(), false, arrival.reply())) {
      return;
    }
    calls.admitAndSubmit(operation, reading, arrival);
  }

  /** Whether {@link #isBarred} can refuse anybody. */
  public boolean isEnforcingRoles() {
    return state.get().policy().isEnforced();
  }

  /** Refuses a read at once if it is certain that the caller gets nothing from this node. */
  public boolean isBarred(Operation operation, List<Need> needs, boolean isStale, Reply reply) {
    Policy policy = state.get().policy();
    Denied denied = Authorizer.judge(policy, policy.callerOf(reply.proof()), needs);
    if (denied == null) {
      return false;
    }
    if (reply.proof() instanceof Proof.Nothing) {
      calls.refuse(operation, WireErrors.of(denied), reply);
      return true;
    }
    if (!isStale && !leadership.isHere() && !calls.routing().servesAnywhere(reply)) {
      calls.refuse(operation, leadership.refusalWithoutLeader(), reply);
      return true;
    }
    return false; // It is judged again when the answer is read.
  }

  // For the reads themselves.

  Calls calls() {
    return calls;
  }

  public KvStateMachine state() {
    return state.get();
  }
}
