package dev.palisade.kv.edge.write;

import dev.palisade.kv.edge.call.Arrival;
import dev.palisade.kv.edge.call.Reading;
import dev.palisade.kv.edge.call.Reads;
import dev.palisade.kv.edge.wire.WireErrors;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.auth.Need;
import dev.palisade.kv.state.auth.Needs;
import dev.palisade.kv.state.command.Outcome.Denied;
import dev.palisade.kv.state.command.Request;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.Operation;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A mutation that its caller may not do, as far as this leader has applied the roles. A new leader
 * may have committed roles that it has not applied yet. So it confirms that it leads, as for a
 * read, and checks again with everything committed until then. If the caller may do it after all,
 * the operation begins again.
 */
final class Recheck extends Reading {
  private final Request.@Nullable Once once;
  private final List<Need> needs;

  Recheck(Operation operation, Request request, Arrival arrival, Reads reads) {
    super(operation, arrival, reads);

    once = request.once();
    needs = Needs.of(request);
  }

  @Override
  protected boolean mayHaveChangedState(Error error) {
    return hidesAnswer(error, once, state());
  }

  /**
   * Whether this error is a denial that kept the caller from the answer to an earlier attempt. Only
   * the applying thread denies an admitted operation, so this may read the state.
   */
  static boolean hidesAnswer(Error error, Request.@Nullable Once once, KvStateMachine state) {
    boolean isDenial =
        error.getCode() == ErrorCode.UNKNOWN_CALLER || error.getCode() == ErrorCode.NOT_ALLOWED;
    return isDenial && once != null && state.mayHaveApplied(once);
  }

  @Override
  protected List<Need> needs() {
    return needs;
  }

  @Override
  protected void read() {
    repeatOrEnd(WireErrors.overloaded("the roles have just changed"));
  }

  /**
   * The error for a denied operation.
   *
   * @param hasSession whether the operation belongs to a session; then its outcome is unknown,
   *     because an earlier attempt may have been applied while the caller still had the right
   */
  static Error errorOf(Denied denied, boolean hasSession) {
    Error error = WireErrors.of(denied);
    return hasSession ? error.toBuilder().setOutcome(Error.Outcome.UNKNOWN).build() : error;
  }
}
