package dev.palisade.kv.edge.session;

import dev.palisade.kv.access.Policy;
import dev.palisade.kv.edge.call.Arrival;
import dev.palisade.kv.edge.call.Reading;
import dev.palisade.kv.edge.call.Reads;
import dev.palisade.kv.edge.wire.WireErrors;
import dev.palisade.kv.state.auth.Need;
import dev.palisade.proto.kv.KeepAliveResponse;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.Result;
import java.util.List;

/** A sign of life of a session's client: only the leader measures its time to live. */
public final class KeepAlive extends Reading {
  private final SessionExpiry sessions;
  private final long session;
  private final long acknowledgedBelow;

  public KeepAlive(Operation operation, Arrival arrival, Reads reads, SessionExpiry sessions) {
    super(operation, arrival, reads);
    this.sessions = sessions;
    session = operation.getKeepAlive().getSession();
    acknowledgedBelow = operation.getKeepAlive().getAcknowledgedBelow();
  }

  @Override
  protected List<Need> needs() {
    return List.of(new Need.UseOfSession(session));
  }

  @Override
  protected void entered() {
    Policy policy = state().policy();
    sessions.heard(session, this, policy.callerOf(proof()), policy);
  }

  @Override
  protected void read() {
    boolean isOpen = state().hasSession(session);
    if (!claim()) {
      return;
    }
    if (isOpen) {

      sessions.answers().acknowledged(state(), session, acknowledgedBelow);
      acknowledge(Result.newBuilder().setKeepAlive(KeepAliveResponse.getDefaultInstance()));
    } else {
      answer(Result.newBuilder().setError(WireErrors.sessionExpired(session)));
    }
  }
}
