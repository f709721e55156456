package dev.palisade.kv.edge.call;

import dev.palisade.kv.edge.wire.WireErrors;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.auth.Need;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Outcome.Denied;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.Operation;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.replica.PendingProposal;
import dev.palisade.raft.replica.PendingRead;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An operation that reads the state. It changes nothing, so it is simply refused after its
 * deadline.
 */
public abstract class Reading extends InFlight implements PendingRead {
  private final Reads reads;
  private final Routing routing;
  private final boolean acceptsFollower;
  private volatile boolean hasAskedLeader;

  protected Reading(Operation operation, Arrival arrival, Reads reads) {
    super(operation, operation.getSerializedSize(), arrival, reads.calls());
    this.reads = reads;
    routing = reads.calls().routing();
    acceptsFollower = isServedAnywhere() && !Routing.readsAtLeader(operation);
  }

  /** What the caller must be allowed to do. */
  protected abstract List<Need> needs();

  /** The state may be read now. Runs on the applying thread. */
  protected abstract void read();

  /** The current state machine, which a snapshot may replace. */
  protected final KvStateMachine state() {
    return reads.state();
  }

  /** Why the caller may not have the answer now; null if it may. Only for the applying thread. */
  public final @Nullable Error denial() {
    KvStateMachine machine = state();
    if (!machine.policy().isEnforced()) {
      return null;
    }
    Denied denied = machine.denialOf(machine.policy().callerOf(proof()), needs());
    return denied == null ? null : WireErrors.of(denied);
  }

  /** Whether a leader should first see if its own state {@link #suffices}. */
  protected boolean triesOwnState() {
    return false;
  }

  /**
   * Whether the state is new enough for the caller, although no majority has confirmed it. Runs on
   * the applying thread.
   */
  protected boolean suffices() {
    return false;
  }

  @Override
  protected void start(List<PendingProposal<Outcome>> proposals) {
    if (triesOwnState() && routing.leadership().isHere()) {
      startLocally();
    } else {
      askLeader();
    }
  }

  private void askLeader() {
    hasAskedLeader = true;
    if (acceptsFollower && !routing.leadership().isHere()) {
      waitOutsidePipeline(); // The wait for another node is no work of this replica.
    }
    routing.replica().read(this);
  }

  @Override
  public final boolean acceptsFollower() {
    return acceptsFollower;
  }

  @Override
  protected final @Nullable Error withoutQuorum(Error refusal) {
    return acceptsFollower && hasAskedLeader ? refusal : null;
  }

  /** Instead of {@link #start}: reads what this node has applied, whether it leads or not. */
  protected final void startLocally() {
    routing.replica().readLocal(this);
  }

  @Override
  public final void ready() {
    if (!hasAskedLeader && triesOwnState() && !suffices()) {
      askLeader();
      return;
    }
    leavePipeline();
    Error denial = denial();
    if (denial == null) {
      read();
    } else {
      end(denial);
    }
  }

  @Override
  public void confirmed(NodeId leader, long term) {
    ledBy(leader, term);
    counts().untilConfirmed().record(ageNanos());
    times().confirmed(nowNanos());
  }

  @Override
  protected Error late() {
    return routing.leadership().isKnown()
        ? WireErrors.deadline("the deadline passed before the read began", Error.Outcome.REFUSED)
        : WireErrors.noQuorum("no majority answered in time", Error.Outcome.REFUSED);
  }
}
