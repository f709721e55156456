package dev.palisade.kv.edge;

import dev.palisade.kv.state.auth.Need;
import dev.palisade.proto.kv.KeepAliveResponse;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.Result;
import java.util.List;

/** A sign of life of a session's client: only the leader measures its time to live. */
final class KeepAlive extends Reading {
  private final long session;
  private final long acknowledgedBelow;

  KeepAlive(Operation operation, long deadlineNanos, Reply reply, EdgeParts parts) {
    super(operation, deadlineNanos, reply, parts);
    session = operation.getKeepAlive().getSession();
    acknowledgedBelow = operation.getKeepAlive().getAcknowledgedBelow();
  }

  @Override
  List<Need> needs() {
    return List.of(new Need.UseOfSession(session));
  }

  @Override
  void read() {
    boolean isOpen = parts().state().get().hasSession(session);
    if (!claim()) {
      return;
    }
    if (isOpen) {
      parts().sessions().heard(session, parts().nowNanos());
      parts().sessions().answers().acknowledged(parts().state().get(), session, acknowledgedBelow);
      acknowledge(Result.newBuilder().setKeepAlive(KeepAliveResponse.getDefaultInstance()));
    } else {
      answer(Result.newBuilder().setError(WireErrors.sessionExpired(session)));
    }
  }
}
