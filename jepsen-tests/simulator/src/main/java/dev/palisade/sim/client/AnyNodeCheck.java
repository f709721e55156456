package dev.palisade.sim.client;

import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.OperationBatch;
import dev.palisade.proto.kv.Result;
import dev.palisade.sim.oracle.Oracle;
import dev.palisade.sim.oracle.Violation;
import dev.palisade.sim.world.SimNode;
import java.util.TreeSet;

/** Keeps {@link Oracle#ANY_NODE} for one stream, at the moments when its node acts. */
final class AnyNodeCheck {
  private final SimNode node;

  /** The ids of the unanswered operations that must not get a redirect. */
  private final TreeSet<Long> open = new TreeSet<>();

  AnyNodeCheck(SimNode node) {
    this.node = node;
  }

  void takes(OperationBatch batch) {
    if (!batch.getRedirect()) {
      batch.getOperationsList().forEach(operation -> open.add(operation.getId()));
    }
  }

  void sends(Result result) {
    KvStateMachine machine = node.machine();
    if (!open.remove(result.getId()) || machine == null) {
      return;
    }
    Error error = result.getError();
    if (error.getCode() == ErrorCode.NOT_LEADER && error.getOutcome() == Error.Outcome.REFUSED) {
      throw new Violation(
          Oracle.ANY_NODE, node.id() + " redirects a client that wants its answer from any node");
    }
    long revision =
        Math.max(
            result.getPut().getRevision(),
            Math.max(result.getDelete().getRevision(), result.getTxn().getRevision()));
    if (revision > machine.revision()) {
      throw new Violation(
          Oracle.ANY_NODE,
          "%s acknowledges revision %d, but has applied only %d"
              .formatted(node.id(), revision, machine.revision()));
    }
  }
}
