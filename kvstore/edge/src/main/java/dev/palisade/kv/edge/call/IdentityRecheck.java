package dev.palisade.kv.edge.call;

import dev.palisade.kv.edge.wire.WireErrors;
import dev.palisade.kv.state.auth.Need;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.Operation;
import java.util.List;

/**
 * An operation that names a cluster, at a node that knows no identity. Either this cluster has none
 * yet, and is another one, or the node has not applied that far, as after a restart. So the node
 * confirms that it leads, as for a read, and checks again with everything committed until then. If
 * it is the named cluster after all, the caller sends the operation again.
 */
public final class IdentityRecheck extends Reading {
  private final Operation operation;

  public IdentityRecheck(Operation operation, Arrival arrival, Reads reads) {
    super(operation, arrival, reads);

    this.operation = operation;
  }

  @Override
  protected List<Need> needs() {
    return List.of();
  }

  /** A denial keeps the caller from the answer to an earlier attempt. */
  @Override
  protected boolean mayHaveChangedState(Error error) {
    return operation.hasOnce() && error.getCode() == ErrorCode.UNKNOWN_CALLER;
  }

  @Override
  protected void read() {
    Error refusal = IdentityCheck.refusalOf(operation, state().lineage());
    end(refusal != null ? refusal : WireErrors.overloaded("this node has just caught up"));
  }
}
