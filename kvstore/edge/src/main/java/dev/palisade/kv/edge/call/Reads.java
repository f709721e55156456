package dev.palisade.kv.edge.call;

import dev.palisade.kv.access.Policy;
import dev.palisade.kv.access.Proof;
import dev.palisade.kv.edge.node.Leadership;
import dev.palisade.kv.edge.wire.WireErrors;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.auth.Authorizer;
import dev.palisade.kv.state.auth.Need;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Outcome.Denied;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.Operation;
import dev.palisade.raft.replica.Replica;
import java.util.List;
import java.util.function.Supplier;

/**
 * Admits the operations that read, and asks the replica for the moment at which they may read the
 * state. Thread-safe.
 */
public final class Reads {
  private final Calls calls;
  private final Replica<Outcome> replica;
  private final Supplier<KvStateMachine> state;
  private final Leadership leadership;

  public Reads(
      Calls calls,
      Replica<Outcome> replica,
      Supplier<KvStateMachine> state,
      Leadership leadership) {
    this.calls = calls;
    this.replica = replica;
    this.state = state;
    this.leadership = leadership;
  }

  /** It is answered once a majority has confirmed the leader. */
  public void take(Operation operation, Reading reading, Arrival arrival) {
    if (isEnforcingRoles() && isBarred(operation, reading.needs(), false, arrival.reply())) {
      return;
    }
    if (calls.admit(operation, operation.getSerializedSize(), arrival.reply())) {
      reading.admitted(operation, arrival.nowNanos());
      calls.submit(reading, arrival);
    }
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

  /** Makes it ready once a majority has confirmed the leader. */
  void confirm(Reading reading) {
    replica.read(reading);
  }

  /** Makes it ready without asking another node. */
  void readLocal(Reading reading) {
    replica.readLocal(reading);
  }

  boolean leads() {
    return leadership.isHere();
  }

  KvStateMachine state() {
    return state.get();
  }

  /** The error for a read whose deadline has passed. */
  Error late() {
    return leadership.isKnown()
        ? WireErrors.deadline("the deadline passed before the read began", Error.Outcome.REFUSED)
        : WireErrors.noQuorum("no majority answered in time", Error.Outcome.REFUSED);
  }
}
