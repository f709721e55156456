package dev.palisade.kv.edge.write;

import com.google.protobuf.ByteString;
import dev.palisade.kv.access.Caller;
import dev.palisade.kv.access.Policy;
import dev.palisade.kv.access.Proof;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.TxnDelete;
import dev.palisade.proto.kv.TxnRequest;
import java.util.stream.Stream;

/** Decides under whose name a write enters the log. */
final class WriteCaller {
  private WriteCaller() {}

  /** The removal of a waiter's key is the cluster's own work, like the end of its lease. */
  static Caller of(Operation operation, Proof proof, Policy policy) {
    boolean isRemoval =
        proof instanceof Proof.WaiterKey(var key)
            && operation.hasTxn()
            && hasOnly(
                operation.getTxn(),
                TxnDelete.newBuilder().setKey(ByteString.copyFrom(key)).build());
    return isRemoval ? Caller.NODE : policy.callerOf(proof);
  }

  private static boolean hasOnly(TxnRequest txn, TxnDelete deletion) {
    return Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
        .allMatch(
            step ->
                step.hasTxn()
                    ? hasOnly(step.getTxn(), deletion)
                    : step.hasDelete() && step.getDelete().equals(deletion));
  }
}
